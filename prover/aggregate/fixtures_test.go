package aggregate

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

const testChain = 7

var (
	cpu     = device.NewCPU(2)
	onCPU   = stark.Options{Device: cpu, Plan: shard.DefaultPlan()}
	forcing = stark.Options{Device: cpu, Plan: shard.DefaultPlan(), Force: true}
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// world is a small scheme. Its machine and its programs are those of the release, but its proofs have
// two queries, so that a node takes a tenth of the time. The first edition has no lift for pruning.
// The second edition also lists a program that states any record, to make children that honest leaves
// cannot produce.
type world struct {
	set    *Set
	prover *Prover
	// segments are the three segments of one block, and lifts are their lifts.
	segments []*container.File
	lifts    []*File
	// earlier returns the lift of the first segment under the earlier set.
	earlier func() *File
}

const (
	segmentLift = "lift/state/segment-4"
	anyRecord   = "any-record"
)

// statesAnything compiles a program that checks nothing, and states the record of its first child.
func statesAnything() *program.Program {
	c, record := compiler{program.NewBuilder()}, make([]program.Cell, recordBlocks)
	for i := range record {
		record[i] = c.take(func(in *input) Digest { return in.children[0].record[i] })
	}
	return c.publish(record)
}

var smallScheme = sync.OnceValue(func() *scheme {
	profile := soundness.Profile{Name: "test", Degree: 5, LogBlowup: 1, NumQueries: 2, QueryPoWBits: 8, MaxLogArity: 3}
	return &scheme{leafProfile: profile, inner: newLayer(profile, merkle.Poseidon2, 12), sealed: map[merkle.Kind]*layer{
		merkle.Poseidon2: newLayer(profile, merkle.Poseidon2, 11), merkle.Keccak: newLayer(profile, merkle.Keccak, 11),
	}}
})

var smallWorld = sync.OnceValue(func() *world {
	sc, w := smallScheme(), &world{prover: new(Prover)}
	keep := func(name string, made *loaded) {
		must(w.prover.programs.get(name, func() (*loaded, error) { return made, nil }))
	}
	var programs []listing
	for _, l := range programsFor(func(v *circuit.Variant) bool { return v.Name == "segment-4" || v.Name == "block-16" }) {
		l, made := describe(sc, l)
		programs = append(programs, l)
		keep(l.Name, made)
	}
	anything := must(sc.inner.commit(statesAnything(), cpu))
	keep(anyRecord, anything)
	extra := listing{Name: anyRecord, Commitment: anything.key.Sys.PrepCap[0].Bytes()}
	w.set = newSet(sc, []edition{{programs[:len(programs)-1]}, {append(programs, extra)}}, testChain)
	w.prover.set = w.set
	w.segments = leaves(w.set, "state", "segment-4", 3)
	for _, f := range w.segments {
		w.lifts = append(w.lifts, must(w.prover.Prove(Witness{Kind: Lift}, [][]byte{f.Encode()}, onCPU)))
	}
	w.earlier = sync.OnceValue(func() *File {
		p := NewProver(w.set.earlier[0])
		defer p.Release()
		return must(p.Prove(Witness{Kind: Lift}, [][]byte{w.segments[0].Encode()}, onCPU))
	})
	return w
})

// samples returns n witnesses that follow each other.
func samples(family, variant string, chain uint64, n int) []circuit.Witness {
	return must(must(circuit.ByName(family)).SampleChain(circuit.SampleOptions{Variant: variant, Size: 4, Seed: 1, Chain: &chain}, n))
}

// leaves proves n statements that follow each other.
func leaves(s *Set, family, variant string, n int) (files []*container.File) {
	for _, w := range samples(family, variant, s.chainID, n) {
		files = append(files, proveLeaf(s, family, w, nil))
	}
	return files
}

// proveLeaf proves a witness on the set's chain. If change is not nil, it may corrupt the traces.
func proveLeaf(s *Set, family string, w circuit.Witness, change func([]matrix.Matrix)) *container.File {
	l := s.named("lift/" + family + "/" + w.Variant())
	k := must(s.scheme.leafKey(l))
	sys := *k.system
	sys.Seed = s.seed(l.Leaf)
	pk := stark.NewKey(&sys, cpu)
	defer pk.Release()
	traces, publics, err := w.Traces()
	if err != nil {
		panic(err)
	}
	o := forcing
	if o.Consume = true; change != nil {
		change(traces)
	}
	proof := must(stark.Prove(pk, &stark.Witness{Traces: traces, Publics: publics}, o))
	return &container.File{
		Family: family, Variant: w.Variant(), Profile: s.scheme.leafProfile.Name, Hash: merkle.Poseidon2.String(), Field: base.Name(),
		ChainID: s.chainID, Fingerprint: k.fingerprint, LogHeights: k.heights, Publics: publics, Proof: sys.Codec().Encode(nil, proof),
	}
}

func inputsOf(files ...*container.File) (inputs []Input) {
	for _, f := range files {
		inputs = append(inputs, Input{Leaf: f})
	}
	return inputs
}

// run makes the root of a plan.
func run(p *Prover, plan *Plan, inputs []Input) ([]byte, error) {
	return p.Run(plan, func(i int) ([]byte, error) {
		if inputs[i].Leaf != nil {
			return inputs[i].Leaf.Encode(), nil
		}
		return inputs[i].Aggregate.Encode(), nil
	}, onCPU, nil)
}

// damaged returns a copy of a proof with one changed value.
func damaged(proof []byte) []byte {
	proof = slices.Clone(proof)
	proof[len(proof)/2] ^= 1
	return proof
}

// wantChild demands an error that blames a child and wraps want, unless that is nil.
func wantChild(t *testing.T, what string, err error, child int, want error) {
	t.Helper()
	bad, ok := errors.AsType[*bundle.ChildError](err)
	if !ok || bad.Child != child || want != nil && !errors.Is(err, want) {
		t.Errorf("%s: %v, want an error for child %d that wraps %v", what, err, child, want)
	}
}
