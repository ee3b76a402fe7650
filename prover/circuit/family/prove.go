package family

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/system/verifier"
)

// Make proves what a spec asks for, from the witness that the spec names. If the options have a group, this process
// coordinates, and the helpers call Help. See engine.Job.Prove for the choice of the plan.
func Make(k *Keys, s *spec.Spec, witness []byte, o engine.Options) (*engine.Made, error) {
	p, err := prepareFor(k, s, witness, o)
	if err != nil {
		return nil, err
	}
	return p.run(p.job(k, s.ChainID, o), k, s.Publics, o)
}

// Help takes part in the proof for which the other end of the stream calls Make. The options must have a group.
func Help(stream io.ReadWriteCloser, k *Keys, s *spec.Spec, witness []byte, o engine.Options) error {
	p, err := prepareFor(k, s, witness, o)
	if err != nil {
		return err
	}
	return p.job(k, s.ChainID, o).Help(stream, o)
}

// Prove is Make for the witness on a chain, whatever its public values are. The helpers, if there are any, call Serve.
// They learn the witness, and take the place of o.Group.
func (p *Prepared) Prove(k *Keys, chainID uint64, o engine.Options, helpers ...*split.Peer) (*engine.Made, error) {
	p, err := p.For(k.VK)
	if err != nil {
		return nil, err
	}
	job := p.job(k, chainID, o)
	if len(helpers) > 0 {
		o.Group = &engine.Group{State: new(engine.StateHolder), Helpers: helpers}
		defer o.Group.State.Release()
		job.Invitation.Witness = p.Witness.Binary()
	}
	return p.run(job, k, nil, o)
}

// prepareFor checks a spec against the keys and a witness against the spec. It returns the witness in the keys' version.
func prepareFor(k *Keys, s *spec.Spec, witness []byte, o engine.Options) (*Prepared, error) {
	if err := CheckSpec(k.VK, s); err != nil {
		return nil, err
	}
	if d := blake3.Sum256(witness); d != s.Witness {
		return nil, fmt.Errorf("%w: %x, want %x", engine.ErrDigest, d, s.Witness)
	}
	p, err := PrepareOn(o.CPU().For, s.Family, witness)
	if err != nil {
		return nil, err
	}
	if p.Variant.Name != s.Variant {
		return nil, &engine.InvalidWitness{Err: fmt.Errorf("witness: it is for %s/%s, but the spec is for %s", s.Family, p.Variant.Name, s.Variant)}
	}
	return p.For(k.VK)
}

// job describes the proof of a witness that is in the keys' version.
func (p *Prepared) job(k *Keys, chainID uint64, o engine.Options) *engine.Job {
	s := k.PK.Sys
	expand := func(m engine.Mode) (*stark.Witness, error) {
		deferring := m.GPU && !m.Split && shard.FillsPermutations(o.Accelerator, s.Ext.Base)
		return p.expand(k, o.CPU(), deferring)
	}
	return &engine.Job{
		Key: &engine.Key{Key: k.PK}, Policy: engine.BuiltIn,
		Statement:  &verifier.Statement{LogHeights: tallest(p.Variant.Heights)},
		Traces:     engine.GeneratedTraces(expand),
		Invitation: split.Invitation{Fingerprint: k.VK.Fingerprint(), ChainID: chainID},
		Explain:    func() error { return p.diagnose(s.Circuit) },
	}
}

// run makes the proof file of the witness's job. The witness must have the public values, unless they are nil.
func (p *Prepared) run(job *engine.Job, k *Keys, publics [][]field.Elem, o engine.Options) (*engine.Made, error) {
	if o.Frugal && o.Accelerator != nil {
		return nil, errors.New("family: Frugal cannot be combined with an Accelerator")
	}
	vk := k.VK
	f := &container.File{
		Family: vk.Family, Variant: vk.Variant, Profile: vk.Profile.Name, Hash: vk.Hash.String(), Field: vk.Field,
		ChainID: job.Invitation.ChainID, Fingerprint: job.Invitation.Fingerprint,
	}
	made := &engine.Made{File: f}
	job.CheckWitness = func(w *stark.Witness) error {
		if f.LogHeights != nil { // A second attempt has the same statement.
			return nil
		}
		if publics != nil && !slices.EqualFunc(w.Publics, publics, slices.Equal) {
			if err := job.Explain(); err != nil {
				return err
			}
			return &engine.InvalidWitness{Err: errors.New("witness: its public values differ from those in the spec")}
		}
		return p.describe(made, k, w)
	}
	proof, err := job.Prove(o)
	if err != nil {
		return nil, err
	}
	f.Proof = proof
	return made, nil
}

// describe checks the statement and the security of the expanded witness, and records both in made.
func (p *Prepared) describe(made *engine.Made, k *Keys, w *stark.Witness) (err error) {
	f := made.File
	if err := p.Variant.CheckPublics(w.Publics, f.ChainID); err != nil {
		return &engine.InvalidWitness{Err: fmt.Errorf("witness: %w", err)}
	}
	f.LogHeights, f.Publics = engine.LogHeights(w.Traces), w.Publics
	for _, t := range w.Traces {
		made.Cells += uint64(len(t.Values))
	}
	made.Report, err = acceptable(k.VK, k.PK.Sys, f.LogHeights, k.Floor)
	if err == nil && k.Checked != nil {
		k.Checked(made.Report)
	}
	return err
}
