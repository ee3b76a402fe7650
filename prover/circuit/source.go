package circuit

import (
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/plaintext"
)

// source is what a family's package gives: V is its type of variants, W that of its
// witnesses. From it the registry makes the family, the same way for all.
type source[V any, W encoded] struct {
	name     string
	standard string // the default variant
	size     int    // of a sample, by default, in unit
	unit     string
	version  uint32 // of variants; raised whenever the constraints change
	format   string // what a JSON witness calls itself
	magic    string // the first bytes of a binary witness

	variants      []V
	former        []edition[V]
	variantName   func(V) string
	variantByName func(string) (V, error)
	heights       func(V) [][]int
	circuit       func(V) *air.Circuit

	decode      func([]byte) (W, error)
	variantFor  func(size int) (V, error) // of a sample of that size
	capacity    func(V) int
	sample      func(v V, size int, seed uint64, chain *uint64) (W, error)
	sampleChain func(v V, size, count int, seed uint64, chain *uint64) ([]W, error)
	variantOf   func(W) string
	summary     func(W) string
	publics     func(V, W) ([][]field.Elem, error)
	take        func(V, W) (W, error) // gives a witness the form that V asks for; nil if all ask for the same
	publicTable int                   // the only one with public values
	// statement reads its values, and returns the chain that they name, if they name one.
	statement func(V, []field.Elem) (*uint64, error)
	values    func(V, []field.Elem) ([]Value, error) // names the public values
	traces    func(V, W) ([]matrix.Matrix, [][]field.Elem, error)
}

// edition is the variants of an earlier version.
type edition[V any] struct {
	version  uint32
	variants []V
	weakness string // why a later version replaced this one
}

// encoded is what the witnesses of all families can do.
type encoded interface {
	AppendJSON([]byte) []byte
	AppendBinary([]byte) []byte
}

// eitherForm makes one decoder of those for JSON and for the binary form.
func eitherForm[W any](json, binary func([]byte) (W, error)) func([]byte) (W, error) {
	return func(b []byte) (W, error) {
		if plaintext.IsJSON(b) {
			return json(b)
		}
		return binary(b)
	}
}

func (s *source[V, W]) family() Family {
	wrap := func(w W, err error) (Witness, error) {
		if err != nil {
			return nil, err
		}
		v, err := s.variantByName(s.variantOf(w))
		if err != nil {
			return nil, err
		}
		return sourced[V, W]{s, v, w}, nil
	}
	f := Family{
		Name: s.name, Default: s.standard, DefaultSize: s.size, SizeUnit: s.unit, format: s.format, magic: s.magic,
		Decode: func(b []byte) (Witness, error) { return wrap(s.decode(b)) },
		Sample: func(size int, seed uint64) (Witness, error) {
			return wrap(s.sampleOf(SampleOptions{Size: size, Seed: seed}))
		},
		SampleOf: func(o SampleOptions) (Witness, error) { return wrap(s.sampleOf(o)) },
	}
	if s.sampleChain != nil {
		f.SampleChain = s.chainOf
	}
	for _, v := range s.variants {
		f.Variants = append(f.Variants, s.variant(v, s.version))
	}
	for _, e := range s.former {
		for _, v := range e.variants {
			former := s.variant(v, e.version)
			former.Weakness = e.weakness
			f.Former = append(f.Former, former)
		}
	}
	return f
}

func (s *source[V, W]) sampled(o SampleOptions) (V, error) {
	if o.Variant == "" {
		return s.variantFor(o.Size)
	}
	return s.variantByName(o.Variant)
}

func (s *source[V, W]) sampleOf(o SampleOptions) (w W, err error) {
	v, err := s.sampled(o)
	if err != nil {
		return w, err
	}
	return s.sample(v, o.Size, o.Seed, o.Chain)
}

func (s *source[V, W]) chainOf(o SampleOptions, count int) (all []Witness, err error) {
	v, err := s.sampled(o)
	if err != nil || count < 1 {
		return nil, err
	}
	list, err := s.sampleChain(v, o.Size, count, o.Seed, o.Chain)
	for _, w := range list {
		all = append(all, sourced[V, W]{s, v, w})
	}
	return all, err
}

func (s *source[V, W]) variant(v V, version uint32) Variant {
	return Variant{
		Family: s.name, Name: s.variantName(v), Version: version, Heights: s.heights(v), Capacity: s.capacity(v),
		build:  func() *air.Circuit { return s.circuit(v) },
		values: func(values []field.Elem) ([]Value, error) { return s.values(v, values) },
		take: func(w Witness) (Witness, error) {
			own, ok := w.(sourced[V, W])
			if !ok || own.Variant() != s.variantName(v) {
				return nil, fmt.Errorf("%w: the witness is for %q, not for %s/%s", ErrUnknown, w.Variant(), s.name, s.variantName(v))
			}
			own.v = v
			if s.take == nil {
				return own, nil
			}
			var err error
			own.w, err = s.take(v, own.w)
			return own, err
		},
		statement: func(publics [][]field.Elem) (*uint64, error) {
			values, err := only(publics, s.publicTable, len(s.heights(v)[0]))
			if err != nil {
				return nil, err
			}
			return s.statement(v, values)
		},
	}
}

// sourced is a witness of a variant, with the functions of its package.
type sourced[V any, W encoded] struct {
	s *source[V, W]
	v V
	w W
}

func (w sourced[V, W]) Variant() string { return w.s.variantOf(w.w) }
func (w sourced[V, W]) JSON() []byte    { return w.w.AppendJSON(nil) }
func (w sourced[V, W]) Binary() []byte  { return w.w.AppendBinary(nil) }
func (w sourced[V, W]) Summary() string { return w.s.summary(w.w) }

func (w sourced[V, W]) Publics() ([][]field.Elem, error) { return w.s.publics(w.v, w.w) }

func (w sourced[V, W]) Traces() ([]matrix.Matrix, [][]field.Elem, error) {
	return w.s.traces(w.v, w.w)
}
