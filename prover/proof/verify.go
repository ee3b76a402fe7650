package proof

import (
	"errors"
	"fmt"

	"rpp-node/prover/bundle"
	"rpp-node/prover/circuit"
	"rpp-node/prover/container"
	"rpp-node/prover/field"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/proving"
	"rpp-node/prover/soundness"
)

// ErrRejected is wrapped by every error that is about the file: it proves nothing.
var ErrRejected = errors.New("the proof is rejected")

// Proof is what a file proves.
type Proof struct {
	Family  string
	Variant string
	Profile string
	Chain   uint64
	// Publics are the public values by table, each below the field's modulus. Package
	// prover/circuit/FAMILY reads them as a statement, with its variant's DecodePublics.
	Publics [][]uint32
	// Bits of security that are proved of the profile.
	Bits float64
	// Version is that of the circuit.
	Version uint32
	// Weakness is not empty if that version is superseded. It says what the proof does not guarantee.
	Weakness string
	// Statement has the public values by name, in the order in which the family declares them.
	Statement []circuit.Value
}

// Verifier verifies proof files. The zero value wants 100 proven bits.
type Verifier struct {
	// Floor is how many proven bits a proof must have, 100 if it is zero. Development
	// profiles have fewer.
	Floor float64
	// MinVersion refuses proofs of superseded circuit versions below it, also in bundles; the
	// error wraps circuit.ErrMinVersion. Families that have no later version are not affected.
	// Set it to 2 unless you must accept stored version 1 proofs.
	MinVersion uint32

	keys derive.Keeper
}

var standard Verifier

// Verify says what a file proves on a chain. Errors about the file wrap ErrRejected.
func Verify(file []byte, chain uint64) (*Proof, error) { return standard.Verify(file, chain) }

// Verify says what a file proves on a chain. Errors about the file wrap ErrRejected.
func (v *Verifier) Verify(file []byte, chain uint64) (*Proof, error) {
	p, err := v.verify(file, chain)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRejected, err)
	}
	return p, nil
}

func (v *Verifier) verify(file []byte, chain uint64) (*Proof, error) {
	f, err := container.Decode(file)
	if err == nil {
		err = bundle.Alone(bundle.Of(f))
	}
	if err != nil {
		return nil, err
	}
	return v.judge(f, chain)
}

func (v *Verifier) judge(f *container.File, chain uint64) (*Proof, error) {
	if f.ChainID != chain {
		return nil, fmt.Errorf("it is bound to chain %d, not %d", f.ChainID, chain)
	}
	vk, err := v.keys.Named(f.Family, f.Variant, f.Profile, f.Hash, f.Fingerprint)
	if err != nil {
		return nil, err
	}
	if f.Field != vk.Field {
		return nil, fmt.Errorf("it says field %.20q, its key %s", f.Field, vk.Field)
	}
	variant, err := circuit.Find(vk.Family, vk.Variant, vk.Version)
	if err != nil {
		return nil, err
	}
	if err := variant.CheckMinVersion(v.MinVersion); err != nil {
		return nil, err
	}
	floor := v.Floor
	if floor == 0 {
		floor = soundness.DefaultFloor
	}
	j, err := proving.Begin(vk, chain, f.LogHeights, floor)
	if err != nil {
		return nil, err
	}
	if err := j.Verify(f.Publics, f.Proof); err != nil {
		return nil, err
	}
	p := &Proof{Family: f.Family, Variant: f.Variant, Profile: f.Profile, Chain: chain, Version: vk.Version, Bits: j.Report.Proven().Bits(), Weakness: variant.Weakness}
	if p.Statement, err = variant.Values(f.Publics); err != nil {
		return nil, err
	}
	base := field.ByName(f.Field)
	for _, table := range f.Publics {
		values := make([]uint32, len(table))
		for i, x := range table {
			values[i] = base.Uint(x)
		}
		p.Publics = append(p.Publics, values)
	}
	return p, nil
}
