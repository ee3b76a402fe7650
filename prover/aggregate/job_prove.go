package aggregate

import (
	"cmp"
	"errors"
	"fmt"

	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/internal/required"
)

// Key is the proving key of one program. A device of a cluster holds such keys one by one, so that it
// can evict them like the keys of the families.
type Key struct {
	prover  *Prover
	listing *listing
	loaded  *loaded
}

// LoadKey compiles a program of the set and commits to it. Before that, it tells admit how many bytes a
// node of the program needs on the device in normal mode, and stops if admit returns an error. The caller
// releases the key. Both dev and admit may be nil.
func (s *Set) LoadKey(name string, dev *device.CPU, admit func(peakBytes int64) error) (*Key, error) {
	if admit == nil {
		admit = func(int64) error { return nil }
	}
	l := s.named(name)
	if l == nil {
		return nil, fmt.Errorf("%w: the set has no program %q", engine.ErrKey, name)
	}
	if err := admit(s.scheme.layerOf(l).peakBytes(dev.Workers())); err != nil {
		return nil, err
	}
	p := NewProver(s)
	made, err := p.load(l, dev)
	if err != nil {
		p.Release()
		return nil, fmt.Errorf("%w: %s: %w", ErrProgram, name, err)
	}
	return &Key{prover: p, listing: l, loaded: made}, nil
}

// Release gives back what the key holds outside the Go heap. The key must not be used again.
func (k *Key) Release() { k.prover.Release() }

// Bytes is about the memory that the key holds.
func (k *Key) Bytes() int64 { return k.loaded.bytes() }

// Cells is the work of one node, as Set.Cost counts it.
func (k *Key) Cells() uint64 { return k.prover.set.scheme.layerOf(k.listing).cells() }

// Make returns the file of a node job, given the files of its children. The options must have no
// group. It chooses frugal mode if only that fits their memory limit. If the children are not valid, do not
// give the spec's record, or are refused by the program, the error is a *engine.InvalidWitness.
func (k *Key) Make(sp *spec.Spec, children [][]byte, o engine.Options) ([]byte, error) {
	if err := cmp.Or(required.NonZero("proving key", k), required.NonNil("spec", sp)); err != nil {
		return nil, err
	}
	s := k.prover.set
	want, err := statedBy(sp)
	if err != nil {
		return nil, err
	}
	if sp.Variant != k.listing.Name || sp.ChainID != s.chainID || want.Set != s.Root() {
		return nil, fmt.Errorf("%w: the key is for %s of set %s on chain %d", engine.ErrKey, k.listing.Name, s.Root(), s.chainID)
	}
	t, err := s.prepare(s.witnessOf(k.listing, sp.Loose), children)
	if err == nil && (t.program != k.listing || t.record != want.Record) {
		err = errors.New("the children give another record than the spec has")
	}
	var run *program.Run
	if err == nil {
		run, err = k.loaded.run(t)
	}
	if err != nil {
		return nil, &engine.InvalidWitness{Err: err}
	}
	want.Proof, err = k.loaded.job(run, o.CPU()).Prove(o)
	if errors.Is(err, engine.ErrFault) || errors.Is(err, shard.ErrWrong) {
		return nil, fmt.Errorf("%s accepts its children, but the proof is not valid: %w", k.listing.Name, err)
	}
	if err != nil {
		return nil, err
	}
	return want.Encode(), nil
}

// witnessOf returns the witness of a program's nodes.
func (s *Set) witnessOf(l *listing, loose bool) Witness {
	for hash := range s.scheme.sealed {
		if l.Name == sealName(hash) {
			return Witness{Kind: Seal, Hash: hash}
		}
	}
	switch l.Name {
	case Join.String():
		return Witness{Kind: Join}
	case Adopt.String():
		return Witness{Kind: Adopt}
	}
	return Witness{Kind: Lift, Loose: loose}
}
