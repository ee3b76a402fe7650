package family

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/container"
	"rpp-node/prover/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/shard"
	"rpp-node/prover/soundness"
	"rpp-node/prover/spec"
	"rpp-node/prover/stark"
	"rpp-node/prover/verifier"
)

// Order asks for the proof of a family's witness.
type Order struct {
	// Group is nil unless the proof is split.
	Group *driver.Group
	// Floor is the fewest proven bits that are acceptable.
	Floor float64
	// Checked, if set, gets the bits that the proof will have, before it is made.
	Checked func(soundness.Report)

	keys    *Keys
	witness *Prepared // in the version of the keys
	chainID uint64
	publics [][]field.Elem // that the witness must have, unless they are nil
}

// NewOrder returns the order to prove a witness on a chain, whatever its public values are.
func NewOrder(k *Keys, p *Prepared, chainID uint64) (*Order, error) {
	if err := checkKeys(k); err != nil {
		return nil, err
	}
	p, err := p.For(k.VK)
	if err != nil {
		return nil, err
	}
	return &Order{keys: k, witness: p, chainID: chainID}, nil
}

// OrderOf returns the order to prove what a spec asks for, from the witness that the spec names.
func OrderOf(k *Keys, s *spec.Spec, witness []byte, dev *device.CPU) (*Order, error) {
	if err := checkKeys(k); err != nil {
		return nil, err
	}
	if err := CheckSpec(k.VK, s); err != nil {
		return nil, err
	}
	if d := blake3.Sum256(witness); d != s.Witness {
		return nil, fmt.Errorf("%w: %x, want %x", engine.ErrDigest, d, s.Witness)
	}
	p, err := Prepare(dev.For, s.Family, witness, nil)
	if err != nil {
		return nil, err
	}
	if p.Variant.Name != s.Variant {
		return nil, &engine.InvalidWitness{Err: fmt.Errorf("witness: it is for %s/%s, but the spec is for %s", s.Family, p.Variant.Name, s.Variant)}
	}
	r, err := NewOrder(k, p, s.ChainID)
	if err != nil {
		return nil, err
	}
	r.publics = s.Publics
	return r, nil
}

// Witness returns the witness in its binary form, for helpers that lack it.
func (r *Order) Witness() []byte { return r.witness.Witness.Binary() }

// Make returns the proof. See engine.Order.Make for the choice of its plan.
func (r *Order) Make(o engine.Options) (*engine.Made, error) {
	if o.Frugal && o.Accelerator != nil {
		return nil, errors.New("proving: Frugal cannot be combined with an Accelerator")
	}
	vk := r.keys.VK
	f := &container.File{
		Family: vk.Family, Variant: vk.Variant, Profile: vk.Profile.Name, Hash: vk.Hash.String(), Field: vk.Field,
		ChainID: r.chainID, Fingerprint: vk.Fingerprint(),
	}
	made := &engine.Made{File: f}
	order := r.forEngine(o)
	order.CheckWitness = func(w *stark.Witness) error {
		if f.LogHeights != nil { // A second attempt has the same statement.
			return nil
		}
		return r.describe(made, w)
	}
	proof, err := order.Make(o)
	if err != nil {
		return nil, err
	}
	f.Proof = proof
	return made, nil
}

// Help takes part in the proof for which the other end of the stream runs Make. The order must have a group.
func (r *Order) Help(stream io.ReadWriteCloser, o engine.Options) error {
	return r.forEngine(o).Help(stream, o)
}

func (r *Order) forEngine(o engine.Options) *engine.Order {
	p, s := r.witness, r.keys.PK.Sys
	expand := func(m driver.Mode) (*stark.Witness, error) {
		deferring := m.GPU && !m.Split && shard.FillsPermutations(o.Accelerator, s.Ext.Base)
		return p.expand(r.keys, o.Device, deferring)
	}
	return &engine.Order{
		Key: &engine.Key{Key: r.keys.PK}, BuiltIn: true, Group: r.Group,
		Statement: &verifier.Statement{LogHeights: tallest(p.Variant.Heights)},
		Traces:    driver.GeneratedTraces(expand),
		Explain:   func() error { return p.diagnose(s.Circuit) },
	}
}

// describe checks the statement and the security of the expanded witness, and records both in made.
func (r *Order) describe(made *engine.Made, w *stark.Witness) (err error) {
	p, s := r.witness, r.keys.PK.Sys
	if r.publics != nil && !slices.EqualFunc(w.Publics, r.publics, slices.Equal) {
		if err := p.diagnose(s.Circuit); err != nil {
			return err
		}
		return &engine.InvalidWitness{Err: errors.New("witness: its public values differ from those in the spec")}
	}
	f := made.File
	if err := p.Variant.CheckPublics(w.Publics, f.ChainID); err != nil {
		return &engine.InvalidWitness{Err: fmt.Errorf("witness: %w", err)}
	}
	f.LogHeights, f.Publics = driver.LogHeights(w.Traces), w.Publics
	for _, t := range w.Traces {
		made.Cells += uint64(len(t.Values))
	}
	made.Report, err = acceptable(r.keys.VK, s, f.LogHeights, r.Floor)
	if err == nil && r.Checked != nil {
		r.Checked(made.Report)
	}
	return err
}
