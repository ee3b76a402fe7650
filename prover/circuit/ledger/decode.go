package ledger

import (
	"fmt"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/witness"
	"rpp-node/prover/platform/plaintext"
)

// DecodeReadOnly reads a witness in either form, for a caller who never changes it. It keeps what
// checking it has found, so that its statement and its traces do not verify and apply the list again.
func (f *Family) DecodeReadOnly(data []byte) (*Witness, error) { return f.DecodeReadOnlyOn(nil, data) }

// DecodeReadOnlyOn is DecodeReadOnly, which runs its tasks in the given loop.
func (f *Family) DecodeReadOnlyOn(loop gadget.Loop, data []byte) (*Witness, error) {
	if plaintext.IsJSON(data) {
		return f.decodeJSON(data, loop)
	}
	return f.decodeBinary(data, loop)
}

// changeable has a witness forget what a change would make false.
func changeable(w *Witness, err error) (*Witness, error) {
	if err == nil {
		w.applied = nil
	}
	return w, err
}

// checked completes what the encodings leave out, and returns w if it can be proven.
func (w *Witness) checked(loop gadget.Loop) (*Witness, error) {
	v, err := w.Family.Variant(w.Variant)
	if err != nil {
		return nil, fmt.Errorf("%w: variant: %w", ErrWitness, err)
	}
	for i := range w.Transfers {
		t := &w.Transfers[i]
		t.Chain, t.Leaf = w.Chain, t.Signature.Leaf
	}
	if !w.showsFree() && !v.Segment {
		v.Version = 1 // which the witness has all for
	}
	if w.applied, err = w.apply(v, loop); err != nil {
		return nil, witness.False(err)
	}
	return w, nil
}
