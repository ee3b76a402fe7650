package circuit

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/rules"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/plaintext"
)

// Variant is one size of a family's circuit in one version, with keys of its own.
type Variant struct {
	Family  string
	Name    string
	Version uint32 // raised whenever the constraints change
	Heights [][]int
	// Capacity is the size of the largest sample, in the family's SizeUnit.
	Capacity int
	build    func() *air.Circuit
	take     func(Witness) (Witness, error)
	// statement reads public values, and returns the chain that they name, if they name one.
	statement func(publics [][]field.Elem) (chain *uint64, err error)
	values    func([]field.Elem) ([]Value, error)
	describe  func([]field.Elem) (string, error)
	rules     func() rules.Rules

	// Weakness says why a later version has superseded this one. It is empty for the newest version.
	Weakness string
	// LogVersion is the version of the cluster's replicated log that introduced this version of
	// the circuit. A cluster accepts jobs for the circuit only once that log version is in force.
	LogVersion uint32
}

// Circuit builds the variant's circuit.
func (v *Variant) Circuit() *air.Circuit { return v.build() }

// Rules describes what is checked about the variant's public values outside a proof.
func (v *Variant) Rules() rules.Rules { return v.rules() }

// Linked reports whether the family's statements form chains, so that its proofs can be bundled.
func (f *Family) Linked() bool { return f.Variants[0].Rules().Link != nil }

// Cells is how many the variant's traces have at most.
func (v *Variant) Cells() uint64 {
	var most uint64
	tables := v.Circuit().Tables
	for _, heights := range v.Heights {
		var cells uint64
		for i := range tables {
			cells += uint64(tables[i].Width) << heights[i]
		}
		most = max(most, cells)
	}
	return most
}

// Witness is what a proof of a family is made from.
type Witness interface {
	// Variant is the name of the variant that the witness is for.
	Variant() string
	// JSON and Binary are the two forms of a witness file.
	JSON() []byte
	Binary() []byte
	// Publics are the public values alone, by table, made without a trace.
	Publics() ([][]field.Elem, error)
	// Traces makes the traces and the public values, both by table. Large traces lie outside
	// the Go heap: whoever is done with one puts it back (matrix.Put).
	Traces() ([]matrix.Matrix, [][]field.Elem, error)
	// Summary says in a few words what it is a witness of.
	Summary() string
}

// TracesOn is w.Traces, made as the tracer says. A witness that does not come from a Family, or that
// is wrapped in another type, ignores the tracer.
func TracesOn(w Witness, t gadget.Tracer) ([]matrix.Matrix, [][]field.Elem, error) {
	if own, ok := w.(interface {
		tracesOn(gadget.Tracer) ([]matrix.Matrix, [][]field.Elem, error)
	}); ok {
		return own.tracesOn(t)
	}
	return w.Traces()
}

// Family is a circuit family.
type Family struct {
	// Name identifies the family in commands, keys and proofs. It is also the family's label in metrics.
	Name string
	// Priority is the priority class of the family's jobs in a cluster.
	Priority Priority
	// HashDomain is the value of gadget.Domain.Family in all hashes that the family defines.
	// No two families have the same value.
	HashDomain uint32

	Default     string // variant
	DefaultSize int    // of a sample, in SizeUnit
	SizeUnit    string
	Variants    []Variant // each in its newest version
	// Former are the variants in earlier versions: nothing proves them, and their stored proofs
	// verify only under an explicit minimum version.
	Former []Variant
	// Decode reads a witness in either form.
	Decode func(b []byte) (Witness, error)
	// DecodeOn is Decode, which runs its tasks in the given loop.
	DecodeOn func(loop gadget.Loop, b []byte) (Witness, error)
	// Sample makes a realistic witness from a seed.
	Sample func(size int, seed uint64) (Witness, error)
	// SampleOf makes one as the options say.
	SampleOf func(o SampleOptions) (Witness, error)
	// SampleChain makes so many, for a bundle; nil if the family has none.
	SampleChain func(o SampleOptions, count int) ([]Witness, error)

	format, magic string // how the two forms of a witness file name the family
}

// Priority names a priority class of the cluster's scheduler.
type Priority string

// The priority classes, most urgent first. Each is named after the first family that used it.
const (
	PriorityConsensus   Priority = "consensus"
	PriorityState       Priority = "state"
	PriorityPruning     Priority = "pruning"
	PriorityTransaction Priority = "transaction"
)

// SampleOptions say what a sample is to be. Equal options give equal witnesses.
type SampleOptions struct {
	// Variant is the one to use; without it, the smallest that takes the size.
	Variant string
	Size    int
	Seed    uint64
	// Chain is the chain that the statement is of, where it names one; nil for any.
	Chain *uint64
}

// SampleSize is the size of a sample for which none is asked for: the family's default, or as
// much as the variant takes, if one is named.
func (f *Family) SampleSize(variant string) (int, error) {
	if variant == "" {
		return f.DefaultSize, nil
	}
	v, err := f.Variant(variant)
	if err != nil {
		return 0, err
	}
	return min(f.DefaultSize, v.Capacity), nil
}

// MaxWitnessBytes bounds a witness file.
const MaxWitnessBytes = 64 << 20

// ErrUnknown is wrapped where a name is no family's or variant's.
var ErrUnknown = errors.New("no such circuit")

// builtFamilies builds the families once, because a voter looks one up for every job that it describes.
var builtFamilies = sync.OnceValue(func() []Family {
	families := make([]Family, len(registry))
	for i, e := range registry {
		families[i] = e.family()
	}
	return families
})

// clone returns a copy with its own lists of variants. The variants still share their Heights.
func (f Family) clone() Family {
	f.Variants = slices.Clone(f.Variants)
	f.Former = slices.Clone(f.Former)
	return f
}

// Families lists the families, in the order in which they are shown.
func Families() []Family {
	families := make([]Family, len(registry))
	for i, f := range builtFamilies() {
		families[i] = f.clone()
	}
	return families
}

// ByName returns the family of that name.
func ByName(name string) (*Family, error) {
	families := builtFamilies()
	if i := slices.IndexFunc(families, func(f Family) bool { return f.Name == name }); i >= 0 {
		return new(families[i].clone()), nil
	}
	names := make([]string, len(families))
	for i := range families {
		names[i] = families[i].Name
	}
	return nil, fmt.Errorf("%w: family %s; available: %s", ErrUnknown, plaintext.Quote(name), strings.Join(names, ", "))
}

// Variant returns the family's variant of that name, in its newest version.
func (f *Family) Variant(name string) (*Variant, error) {
	var names []string
	for i := range f.Variants {
		if f.Variants[i].Name == name {
			return &f.Variants[i], nil
		}
		names = append(names, f.Variants[i].Name)
	}
	return nil, fmt.Errorf("%w: %s has no variant %s; available: %s", ErrUnknown, f.Name, plaintext.Quote(name), strings.Join(names, ", "))
}
