package challenger

import (
	"fmt"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/hash/bytehash"
	"rpp-node/prover/poseidon2"
)

// byteHashes are the hashes of the challengers over bytes.
var byteHashes = map[Kind]bytehash.Hash{Keccak256: bytehash.Keccak256, SHA256: bytehash.SHA256, BLAKE3: bytehash.BLAKE3}

// capacity is the part of a duplex challenger's state that input never overwrites. It has the size of a digest.
const capacity = poseidon2.DigestLen

// Config describes a challenger.
type Config struct {
	Kind Kind
	// Perm is the permutation of a duplex challenger. If it is nil, the default constants are used.
	Perm *poseidon2.Perm
	// SqueezeBeforeGrinding makes a challenger over bytes drop one sampled byte before it observes a
	// proof-of-work witness, as format 0.8 demands.
	SqueezeBeforeGrinding bool
}

// State is a challenger at the moment when a proof begins. The zero value is a challenger that has
// observed nothing.
type State struct {
	// Sponge is the state of a duplex challenger's permutation. It is empty for a state of zeros.
	Sponge []field.Elem
	// Input has been observed but not absorbed. Samples are taken from the end of Output. For a
	// duplex challenger, both hold elements as field.AppendWord encodes them.
	Input, Output []byte
}

// Start begins a transcript for challenges in x from the given state.
func (c Config) Start(x *field.Ext, from *State) (*Live, error) {
	s := c.newSource(x.Base)
	if err := s.start(from); err != nil {
		return nil, err
	}
	return &Live{f: x.Base, degree: drawnDegree(x), s: s, squeezes: c.SqueezeBeforeGrinding}, nil
}

// State returns the state from which Config.Start continues this transcript.
func (t *Live) State() State { return t.s.state() }

func (s *serial) state() State {
	return State{Input: slices.Clone(s.in), Output: slices.Clone(s.out[:s.left])}
}

func (d *duplex) state() (s State) {
	s.Sponge = slices.Clone(d.sponge[:d.perm.Width()])
	for _, e := range d.in[:d.inLen] {
		s.Input = field.AppendWord(s.Input, e)
	}
	for _, e := range d.out[:d.outLeft] {
		s.Output = field.AppendWord(s.Output, e)
	}
	return s
}

func (c Config) newSource(f *field.Field) source {
	if hash, ok := byteHashes[c.Kind]; ok {
		return &serial{f: f, hash: hash}
	}
	perm := c.Perm
	if perm == nil {
		perm = poseidon2.New(f, c.Kind.Width())
	}
	return &duplex{perm: perm, rate: perm.Width() - capacity}
}

func (s *serial) start(from *State) error {
	if len(from.Sponge) > 0 || len(from.Output) > len(s.out) {
		return fmt.Errorf("%w: a challenger over bytes has no sponge state and at most %d bytes of output", ErrState, len(s.out))
	}
	s.in = slices.Clone(from.Input)
	s.left = copy(s.out[:], from.Output)
	return nil
}

func (d *duplex) start(from *State) error {
	const size = field.WordBytes
	switch width := d.perm.Width(); {
	case len(from.Sponge) != 0 && len(from.Sponge) != width:
		return fmt.Errorf("%w: the sponge state has %d elements, want %d or none", ErrState, len(from.Sponge), width)
	case len(from.Input)%size != 0 || len(from.Input) >= size*d.rate:
		return fmt.Errorf("%w: the input buffer has %d bytes, want fewer than %d elements of %d bytes", ErrState, len(from.Input), d.rate, size)
	case len(from.Output)%size != 0 || len(from.Output) > size*d.rate:
		return fmt.Errorf("%w: the output buffer has %d bytes, want at most %d elements of %d bytes", ErrState, len(from.Output), d.rate, size)
	}
	copy(d.sponge[:], from.Sponge)
	d.inLen, d.outLeft = len(from.Input)/size, len(from.Output)/size
	copy(field.Bytes(d.in[:]), from.Input)
	copy(field.Bytes(d.out[:]), from.Output)
	if !d.perm.Field().Reduced(slices.Concat(d.sponge[:], d.in[:], d.out[:])) {
		return fmt.Errorf("%w: an element is not below the modulus", ErrState)
	}
	return nil
}
