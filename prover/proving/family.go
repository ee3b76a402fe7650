package proving

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"rpp-node/prover/container"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/shard"
	"rpp-node/prover/soundness"
	"rpp-node/prover/stark"
)

// familyOrder asks for the proof of a built-in family's witness, as engine.Order does for a user's circuit.
type familyOrder struct {
	keys    *Keys
	witness *Prepared     // in the version of the keys
	group   *driver.Group // nil unless the proof is split

	// A helper does not need the remaining fields.
	chainID uint64
	publics [][]field.Elem // that the witness must have, unless they are nil
	floor   float64
	checked func(soundness.Report)
}

func (r *familyOrder) make(o engine.Options) (*Made, error) {
	mode := driver.Mode{Frugal: o.Frugal, GPU: o.Accelerator != nil, Split: r.group != nil}
	if err := fitsAny(r.keys.PK, r.witness.Variant.Heights, mode, o); err != nil {
		return nil, err
	}
	if mode.Frugal && mode.GPU {
		return nil, errors.New("proving: Frugal cannot be combined with an Accelerator")
	}
	vk := r.keys.VK
	f := &container.File{
		Family: vk.Family, Variant: vk.Variant, Profile: vk.Profile.Name, Hash: vk.Hash.String(), Field: vk.Field,
		ChainID: r.chainID, Fingerprint: vk.Fingerprint(),
	}
	made, job := &Made{File: f}, r.job(o)
	admit := job.AdmitWitness
	job.AdmitWitness = func(m driver.Mode, w *stark.Witness) (driver.Tidy, error) {
		if f.LogHeights == nil { // a second attempt has the same statement
			if err := r.describe(made, w); err != nil {
				return nil, err
			}
		}
		return admit(m, w)
	}
	proof, err := engine.Prove(job, o)
	if err != nil {
		return nil, err
	}
	f.Proof = proof
	return made, nil
}

func (r *familyOrder) help(stream io.ReadWriteCloser, o engine.Options) error {
	if err := fitsAny(r.keys.PK, r.witness.Variant.Heights, driver.Mode{Split: true}, o); err != nil {
		return err
	}
	return engine.Help(r.job(o), stream, o)
}

// job describes the proof to the driver. The heights, and so the memory, are known only from the traces.
func (r *familyOrder) job(o engine.Options) *driver.Job {
	p, s := r.witness, r.keys.PK.Sys
	return &driver.Job{
		Key: r.keys.PK, Policy: driver.BuiltIn, Group: r.group,
		SeatSize: func(logShards int) driver.SeatSize {
			return seatSize(s, p.Variant.Heights, o.Device.Workers(), logShards)
		},
		Traces: driver.Generated(func(m driver.Mode) (*stark.Witness, error) {
			return p.expand(r.keys, o.Device, m.GPU && !m.Split && shard.FillsPermutations(o.Accelerator, s.Ext.Base))
		}),
		AdmitWitness: func(m driver.Mode, w *stark.Witness) (driver.Tidy, error) {
			return engine.Admit(driver.BuiltInFootprint(s, driver.LogHeights(w.Traces), o.Device.Workers(), m), o.MemoryLimit, o.KeepMemory)
		},
		Diagnose: func() error { return p.diagnose(s.Circuit) },
	}
}

// describe checks the statement and the security of the expanded witness, and records both in made.
func (r *familyOrder) describe(made *Made, w *stark.Witness) (err error) {
	p, s := r.witness, r.keys.PK.Sys
	if r.publics != nil && !slices.EqualFunc(w.Publics, r.publics, slices.Equal) {
		if err := p.diagnose(s.Circuit); err != nil {
			return err
		}
		return &InvalidWitness{Err: errors.New("witness: its public values differ from those in the spec")}
	}
	f := made.File
	if err := p.Variant.CheckPublics(w.Publics, f.ChainID); err != nil {
		return &InvalidWitness{Err: fmt.Errorf("witness: %w", err)}
	}
	f.LogHeights, f.Publics = driver.LogHeights(w.Traces), w.Publics
	for _, t := range w.Traces {
		made.Cells += uint64(len(t.Values))
	}
	made.Report, err = acceptable(r.keys.VK, s, f.LogHeights, r.floor)
	if err == nil && r.checked != nil {
		r.checked(made.Report)
	}
	return err
}
