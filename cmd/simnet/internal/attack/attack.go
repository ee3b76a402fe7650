package attack

import (
	"errors"
	"fmt"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/consensus/consensustest"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/soundness"
)

// Attacker forges proofs of one variant on one chain, and is also who holds its keys.
type Attacker struct {
	Keys  family.Keys
	Judge *family.Verifier
	Bits  soundness.Report // of every proof under the keys
	chain uint64
	cpu   *device.CPU
}

// New derives the keys. Proofs with fewer proven bits than floor are refused.
func New(variant string, chain uint64, floor float64, cpu *device.CPU) (*Attacker, error) {
	f, err := circuit.ByName(consensus.Family)
	if err != nil {
		return nil, err
	}
	v, err := f.Variant(variant)
	if err != nil {
		return nil, err
	}
	profile, err := soundness.ProfileByName("production")
	if err != nil {
		return nil, err
	}
	a := &Attacker{Judge: family.NewVerifier(floor), chain: chain, cpu: cpu}
	if a.Keys.VK, err = derive.Verifying(v, profile, merkle.Poseidon2, cpu); err != nil {
		return nil, err
	}
	if a.Keys.PK, err = derive.Proving(a.Keys.VK, v.Circuit(), chain, cpu); err != nil {
		return nil, err
	}
	a.Keys.PK.Programs.Compile()
	j, err := family.Begin(a.Keys.VK, chain, v.Heights[0], floor)
	if err != nil {
		return nil, err
	}
	a.Bits = j.Report
	return a, nil
}

// Close gives the keys' memory back.
func (a *Attacker) Close() { a.Keys.Release() }

// Outcome is what became of a forgery.
type Outcome struct {
	Lie      string
	Accepted bool
	Why      string // why it was refused, or as what it was accepted
}

// Try forges a proof of an honest witness's quorum and has it judged: as a proof of what the
// liar claims, and as one of what the honest witness shows. honest is the spec of the latter.
func (a *Attacker) Try(lie *consensustest.Forgery, w *consensus.Witness, honest *spec.Spec) (*Outcome, error) {
	c, err := lie.Tell(w)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", lie.Name(), err)
	}
	proof, err := stark.Prove(a.Keys.PK, &stark.Witness{Traces: c.Traces, Publics: c.Publics}, stark.Options{
		Device: a.cpu, Plan: shard.DefaultPlan(), Consume: true, Force: true,
	})
	if err != nil {
		return nil, fmt.Errorf("%s: the prover refused to continue: %w", lie.Name(), err)
	}
	vk := a.Keys.VK
	file := container.File{
		Family: vk.Family, Variant: vk.Variant, Profile: vk.Profile.Name, Hash: vk.Hash.String(), Field: vk.Field,
		ChainID: a.chain, Fingerprint: vk.Fingerprint(), LogHeights: vk.Heights[0],
		Proof: codec.Format{Ext: a.Keys.PK.Sys.Ext, Hash: a.Keys.PK.Sys.Hash}.Encode(nil, proof),
	}
	o := &Outcome{Lie: lie.Name()}
	for _, claim := range []struct {
		what    string
		publics [][]field.Elem
	}{{"the forged statement", c.Publics}, {"the honest statement", honest.Publics}} {
		asked := *honest
		asked.Publics, file.Publics = claim.publics, claim.publics
		err := a.Judge.Judge(vk, &asked, file.Encode())
		var refused *engine.Rejection
		switch {
		case err == nil:
			o.Accepted, o.Why = true, "accepted as a proof of "+claim.what
			return o, nil
		case !errors.As(err, &refused):
			return nil, fmt.Errorf("%s: verification gave no verdict: %w", lie.Name(), err)
		case o.Why == "":
			o.Why = string(refused.Code)
		}
	}
	return o, nil
}
