package proof

import (
	"errors"
	"fmt"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/field"
	"rpp-node/prover/system/soundness"
)

// ErrRejected is wrapped by every verification error. A rejected file must not be trusted.
var ErrRejected = errors.New("the proof is rejected")

// Proof describes a verified proof file and the statement that it proves.
type Proof struct {
	Family  string // the circuit family, such as "transaction"
	Variant string // the size of the family's circuit
	Profile string // the named set of proof parameters
	Chain   uint64 // the ID of the chain to which the proof is bound
	// Publics holds the public values of each table. Every value is below the field's modulus.
	// To get a typed statement, use DecodePublics in the family's package below prover/circuit.
	Publics [][]uint32
	// Bits is the proven security level of the proof, in bits.
	Bits float64
	// Version is the version of the circuit.
	Version uint32
	// Weakness is empty unless the circuit version is superseded. It then describes what the proof
	// does not guarantee.
	Weakness string
	// Statement lists the public values by name, in the order in which the family declares them.
	Statement []circuit.Value
}

// Verifier verifies proof files, and caches the verifying keys that it derives. The zero value is
// ready to use, and requires 100 proven bits of security.
type Verifier struct {
	// Floor is the minimum number of proven bits of security. Zero means the default, 100.
	// Proofs made with a development profile have fewer bits, and need a lower Floor.
	Floor float64
	// MinVersion is the minimum circuit version. A proof of a superseded version below it is
	// rejected, also in a bundle, with an error that wraps [circuit.ErrMinVersion]. Families that
	// have no later version are not affected. Zero rejects every superseded version, because such
	// a version can prove a false statement. Set it to 1 only for stored proofs whose prover you trust.
	MinVersion uint32
	// AcceptUnseenLeaves lets VerifyAggregate accept an aggregate whose items files do not show every leaf.
	// The prover chose the unseen values, so the last roots may be made up.
	AcceptUnseenLeaves bool
	// MemoryLimit is the most bytes that VerifyCircuit may use to extend the preprocessed values of a
	// definition. Zero means the default, 4 GiB.
	MemoryLimit int64
	// AcceptWeaknesses has the names of the weaknesses that VerifyCircuit accepts, such as "unbound-periodic".
	// docs/reference/circuit-checks.md lists the names.
	AcceptWeaknesses []string

	keys derive.Keeper
}

var standard Verifier

// Verify verifies a proof file with the default settings. See [Verifier.Verify].
func Verify(file []byte, chain uint64) (*Proof, error) { return standard.Verify(file, chain) }

// Verify checks that file is a valid proof for the given chain ID, and returns what it proves. The
// caller must still check that the family and the statement are the expected ones. Every error wraps
// [ErrRejected].
func (v *Verifier) Verify(file []byte, chain uint64) (*Proof, error) {
	p, err := v.verify(file, chain)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRejected, err)
	}
	return p, nil
}

func (v *Verifier) verify(file []byte, chain uint64) (*Proof, error) {
	f, err := container.Decode(file)
	if err == nil && f.IsRegistered() {
		err = fmt.Errorf("%w: the file is a proof of the user's circuit %x; verify it with VerifyCircuit", circuit.ErrUnknown, f.Fingerprint)
	}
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
		return nil, fmt.Errorf("the proof is bound to chain %d, not %d", f.ChainID, chain)
	}
	vk, err := v.keys.Named(f.Family, f.Variant, f.Profile, f.Hash, f.Fingerprint)
	if err != nil {
		return nil, err
	}
	if f.Field != vk.Field {
		return nil, fmt.Errorf("the proof names field %.20q, but its key has field %s", f.Field, vk.Field)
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
	j, err := family.Begin(vk, chain, f.LogHeights, floor)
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
	p.Publics = make([][]uint32, len(f.Publics))
	for i, values := range f.Publics {
		p.Publics[i] = make([]uint32, len(values))
		for k, x := range values {
			p.Publics[i][k] = base.Uint(x)
		}
	}
	return p, nil
}
