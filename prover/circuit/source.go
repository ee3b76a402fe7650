package circuit

import (
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/rules"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/plaintext"
)

// entry is an element of the registry. Its only implementation is source, whose type
// parameters differ from family to family.
type entry interface{ family() Family }

// source declares a family. V is the family's type of variants and W is its type of witnesses.
// Every field is required unless its comment says that it is optional.
type source[V any, W encoded] struct {
	name       string // also the label in metrics
	priority   Priority
	hashDomain uint32 // see Family.HashDomain
	version    uint32 // the circuit version of variants; raise it whenever the constraints change
	logVersion uint32 // the version of the cluster's log that introduced that circuit version

	variants      []V
	former        []edition[V] // optional: the earlier circuit versions
	standard      string       // the name of the default variant
	variantName   func(V) string
	variantByName func(string) (V, error)
	heights       func(V) [][]int // the allowed sets of table heights, as logarithms
	circuit       func(V) *air.Circuit

	format    string // the value of "format" in a JSON witness
	magic     string // the first bytes of a binary witness
	decode    func(gadget.Loop, []byte) (W, error)
	variantOf func(W) string
	summary   func(W) string
	take      func(V, W) (W, error) // optional: converts a witness to the form that V's version needs
	publics   func(V, W) ([][]field.Elem, error)
	traces    func(V, W, gadget.Tracer) ([]matrix.Matrix, [][]field.Elem, error)

	size        int    // the default size of a sample
	unit        string // what the size of a sample counts
	capacity    func(V) int
	variantFor  func(size int) (V, error) // the smallest variant for a sample of that size
	sample      func(v V, size int, seed uint64, chain *uint64) (W, error)
	sampleChain func(v V, size, count int, seed uint64, chain *uint64) ([]W, error) // only if the rules have a link

	publicTable int // the index of the only table that has public values
	// statement checks the public values and returns the chain that they name, or nil.
	statement func(V, []field.Elem) (*uint64, error)
	values    func(V, []field.Elem) ([]Value, error) // names the public values
	describe  func(V, []field.Elem) (string, error)  // one sentence, which the console shows
	// rules describes the checks of statement as data. Proofs can be bundled if the rules have a link.
	rules func(V) rules.Rules
}

// edition is the variants of an earlier version.
type edition[V any] struct {
	version    uint32
	logVersion uint32
	variants   []V
	weakness   string // why a later version replaced this one
}

// encoded is what the witnesses of all families can do.
type encoded interface {
	AppendJSON([]byte) []byte
	AppendBinary([]byte) []byte
}

// eitherForm makes one decoder of those for JSON and for the binary form, which run no parallel loop.
func eitherForm[W any](json, binary func([]byte) (W, error)) func(gadget.Loop, []byte) (W, error) {
	return func(_ gadget.Loop, b []byte) (W, error) {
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
		Priority: s.priority, HashDomain: s.hashDomain,
		Decode:   func(b []byte) (Witness, error) { return wrap(s.decode(nil, b)) },
		DecodeOn: func(loop gadget.Loop, b []byte) (Witness, error) { return wrap(s.decode(loop, b)) },
		Sample: func(size int, seed uint64) (Witness, error) {
			return wrap(s.sampleOf(SampleOptions{Size: size, Seed: seed}))
		},
		SampleOf: func(o SampleOptions) (Witness, error) { return wrap(s.sampleOf(o)) },
	}
	if s.sampleChain != nil {
		f.SampleChain = s.chainOf
	}
	for _, v := range s.variants {
		f.Variants = append(f.Variants, s.variant(v, s.version, s.logVersion))
	}
	for _, e := range s.former {
		for _, v := range e.variants {
			former := s.variant(v, e.version, e.logVersion)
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

func (s *source[V, W]) variant(v V, version, logVersion uint32) Variant {
	return Variant{
		Family: s.name, Name: s.variantName(v), Version: version, LogVersion: logVersion, Heights: s.heights(v), Capacity: s.capacity(v),
		rules:    func() rules.Rules { return s.rules(v) },
		build:    func() *air.Circuit { return s.circuit(v) },
		values:   func(values []field.Elem) ([]Value, error) { return s.values(v, values) },
		describe: func(values []field.Elem) (string, error) { return s.describe(v, values) },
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
	return w.tracesOn(gadget.Tracer{})
}

func (w sourced[V, W]) tracesOn(t gadget.Tracer) ([]matrix.Matrix, [][]field.Elem, error) {
	return w.s.traces(w.v, w.w, t)
}
