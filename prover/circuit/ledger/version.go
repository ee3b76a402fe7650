package ledger

import (
	"cmp"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/internal/required"
)

// showsFree says that the witness has the account in the slot before the first new one, if
// there is a new one. Version 2 of the circuits asks for it; witnesses for version 1 have it
// only if the list touches it.
func (w *Witness) showsFree() bool {
	n := len(w.Accounts)
	return w.Free == 0 || n > 0 && w.Accounts[n-1].Slot == w.Free-1
}

// Take returns w if it has all that the version of v asks for.
func (v Variant) Take(w *Witness) (*Witness, error) {
	if err := cmp.Or(required.NonZero("variant", &v), required.NonNil("witness", w)); err != nil {
		return nil, err
	}
	if v.appends() && !w.showsFree() {
		return nil, w.unshown()
	}
	return w, nil
}

// unshown is the error about a witness that can't be proved with version 2.
func (w *Witness) unshown() error {
	return bad("accounts: the account in slot %d is missing, but is needed to show that slot %d is the next free slot; "+
		"add that account and its siblings", w.Free-1, w.Free)
}

// receivers are those whom the list names, the proposer of a block too.
func (w *Witness) receivers() []gadget.Digest {
	var all []gadget.Digest
	for i := range w.Transfers {
		all = append(all, w.Transfers[i].To)
	}
	if w.pays() {
		all = append(all, w.Proposer)
	}
	return all
}
