package proving

import (
	"cmp"
	"fmt"

	"github.com/zeebo/blake3"

	"rpp-node/prover/device"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/key"
	"rpp-node/prover/spec"
	"rpp-node/prover/stark"
)

// Keys are a variant's two keys; PK is for the chain of the proofs to make.
type Keys struct {
	VK *key.Verifying
	PK *stark.Key
}

// Release gives back what the keys hold outside the Go heap.
func (k *Keys) Release() { k.PK.Release() }

// check refuses a pair that lacks a key.
func (k *Keys) check() error {
	if err := required.NonNil("pair of keys", k); err != nil {
		return err
	}
	return cmp.Or(required.NonNil("verifying key", k.VK), required.NonZero("proving key", k.PK))
}

// Made is a finished proof.
type Made = engine.Made

// Make proves what a spec asks for, from the witness that it names.
func Make(k *Keys, s *spec.Spec, witness []byte, o Options) (*Made, error) {
	how := o.forEngine()
	p, err := prepareFor(k, s, witness, how.Device)
	if err != nil {
		return nil, err
	}
	if how.Group == nil {
		return p.prove(k, s.ChainID, s.Publics, o)
	}
	order := familyOrder{keys: k, witness: p, group: engine.TakeSeat(how.Group, s), chainID: s.ChainID, publics: s.Publics}
	return order.make(how)
}

// prepareFor reads the witness that a spec names.
func prepareFor(k *Keys, s *spec.Spec, witness []byte, dev *device.CPU) (*Prepared, error) {
	if err := k.check(); err != nil {
		return nil, err
	}
	if err := CheckSpec(k.VK, s); err != nil {
		return nil, err
	}
	if d := blake3.Sum256(witness); d != s.Witness {
		return nil, fmt.Errorf("%w: %x, want %x", ErrDigest, d, s.Witness)
	}
	p, err := PrepareOn(dev, s.Family, witness)
	if err != nil {
		return nil, err
	}
	if p.Variant.Name != s.Variant {
		return nil, &InvalidWitness{Err: fmt.Errorf("witness: it is for %s/%s, but the spec is for %s", s.Family, p.Variant.Name, s.Variant)}
	}
	return p.For(k.VK)
}

// Prove proves the witness on a chain, whatever its public values are.
func (p *Prepared) Prove(k *Keys, chainID uint64, o Options) (*Made, error) {
	if err := k.check(); err != nil {
		return nil, err
	}
	return p.prove(k, chainID, nil, o)
}

// prove proves the witness. want are the public values that it must have, if any are given.
func (p *Prepared) prove(k *Keys, chainID uint64, want [][]field.Elem, o Options) (*Made, error) {
	p, err := p.For(k.VK)
	if err != nil {
		return nil, err
	}
	group, release := o.group(k.VK.Fingerprint(), chainID)
	defer release()
	if group != nil && !o.HelpersHaveWitness {
		group.Invitation.Witness = p.Witness.Binary()
	}
	order := familyOrder{keys: k, witness: p, group: group, chainID: chainID, publics: want, floor: o.Floor, checked: o.Checked}
	return order.make(o.forEngine())
}
