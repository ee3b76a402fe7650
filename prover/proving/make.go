package proving

import (
	"errors"
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/container"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/matrix"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/soundness"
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

// Options say how a proof is made; none changes it.
type Options struct {
	Device *device.CPU
	Plan   shard.Plan
	// Accelerator, if set, does this process's steps, and the proof is verified. An error that wraps
	// shard.ErrWrong says that it is not to be trusted. Not with Frugal.
	Accelerator shard.Accelerator
	// Floor is the fewest proven bits that are acceptable.
	Floor float64
	// MemoryLimit refuses a proof that would take more bytes than this, and has the
	// collector keep the process below it. 0 for none.
	MemoryLimit int64
	// KeepMemory says that the process will go on making proofs: it keeps, within
	// MemoryLimit, what the next one can use.
	KeepMemory bool
	// Frugal takes less memory and more time: see stark.Options.
	Frugal bool
	// Helpers share the work. One that fails costs its shards only; the proof is verified, and a
	// helper's false result that spoils it is an ErrFault. Not with Frugal.
	Helpers []*Helper
	// HelpersHaveWitness says that they run Seat.Help, not Help.
	HelpersHaveWitness bool
	// Clock, if set, has shards taken from participants who are late. A helper who still is when the
	// proof ends is dropped.
	Clock *Clock
	// Seat, if set, has the proof cut even without Helpers, and keeps its journal. It is empty or of
	// this very proof, and stays the caller's.
	Seat *Seat
	// Checked, if set, is told the bits that the proof will have, before it is made.
	Checked func(soundness.Report)
	// Begin, if set, is told when a stage begins.
	Begin func(stark.Stage)
}

// Made is a proof just made.
type Made struct {
	File   *container.File
	Report soundness.Report
	Cells  uint64 // of the traces
}

// Make proves what a spec asks for, from the witness that it names.
func Make(k *Keys, s *spec.Spec, witness []byte, o Options) (*Made, error) {
	p, err := prepareFor(k, s, witness, o.Device)
	if err != nil {
		return nil, err
	}
	return p.prove(k, s.ChainID, s.Publics, o)
}

// prepareFor reads the witness that a spec names.
func prepareFor(k *Keys, s *spec.Spec, witness []byte, dev *device.CPU) (*Prepared, error) {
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
	return p.prove(k, chainID, nil, o)
}

// prove proves the witness. want are the public values that it must have, if any are given.
func (p *Prepared) prove(k *Keys, chainID uint64, want [][]field.Elem, o Options) (*Made, error) {
	p, err := p.For(k.VK)
	if err != nil {
		return nil, err
	}
	if o.Seat == nil && len(o.Helpers) > 0 {
		o.Seat = new(Seat)
		defer o.Seat.Release()
	}
	if err := fitsAny(k.PK, p.Variant.Heights, &o); err != nil {
		return nil, err
	}
	if o.Seat != nil {
		return p.share(k, chainID, want, o)
	}
	if o.Accelerator != nil {
		return p.accelerate(k, chainID, want, o)
	}
	return p.whole(k, chainID, want, o)
}

// whole proves the witness with one participant.
func (p *Prepared) whole(k *Keys, chainID uint64, want [][]field.Elem, o Options) (*Made, error) {
	w, err := p.expand(k, o.Device, shard.FillsPermutations(o.Accelerator, k.PK.Sys.Ext.Base))
	if err != nil {
		return nil, err
	}
	defer putGiven(w.Deferred)
	return p.conduct(k, chainID, w, want, o, stark.Options{Consume: true, Accelerator: o.Accelerator})
}

// conduct proves the expanded witness. how says whose the traces are, and who runs the steps.
func (p *Prepared) conduct(k *Keys, chainID uint64, w *stark.Witness, want [][]field.Elem, o Options, how stark.Options) (*Made, error) {
	traces, publics, ours := w.Traces, w.Publics, how.Consume
	defer func() {
		if ours {
			putAll(traces)
		}
	}()
	if want != nil && !slices.EqualFunc(publics, want, slices.Equal) {
		for table, d := range w.Deferred {
			d.Complete(traces[table], o.Device.For)
		}
		if err := k.PK.Sys.Circuit.Check(traces, publics); err != nil {
			return nil, &InvalidWitness{Broken: true, Err: err}
		}
		return nil, &InvalidWitness{Err: fmt.Errorf("witness: its public values differ from those in the spec")}
	}
	if err := p.Variant.CheckPublics(publics, chainID); err != nil {
		return nil, &InvalidWitness{Err: fmt.Errorf("witness: %w", err)}
	}
	heights := heightsOf(traces)
	report, err := acceptable(k.VK, k.PK.Sys, heights, o.Floor)
	if err != nil {
		return nil, err
	}
	if o.Checked != nil {
		o.Checked(report)
	}
	keep, err := o.admit(k.PK, heights)
	if err != nil {
		return nil, err
	}
	cells := uint64(0)
	for _, t := range traces {
		cells += uint64(len(t.Values))
	}
	ours = false
	how.Device, how.Plan, how.Frugal = o.Device, o.Plan, o.Frugal
	how.Begin = func(s stark.Stage) {
		keep(s)
		if o.Begin != nil {
			o.Begin(s)
		}
	}
	proof, err := stark.Prove(k.PK, w, how)
	if errors.Is(err, stark.ErrContradiction) {
		return nil, p.broken(k.PK.Sys.Circuit, err)
	}
	if err != nil {
		return nil, err
	}
	return &Made{
		File: &container.File{
			Family: k.VK.Family, Variant: k.VK.Variant, Profile: k.VK.Profile.Name, Hash: k.VK.Hash.String(), Field: k.VK.Field,
			ChainID: chainID, Fingerprint: k.VK.Fingerprint(), LogHeights: heights, Publics: publics,
			Proof: k.PK.Sys.Codec().Encode(nil, proof),
		},
		Report: report, Cells: cells,
	}, nil
}

func heightsOf(traces []matrix.Matrix) []int {
	heights := make([]int, len(traces))
	for i, t := range traces {
		heights[i] = ntt.Log(t.Height())
	}
	return heights
}
