package aggregate

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
)

// These tests are mistakes that recursive verifiers have had. A run that fails shows nothing about the
// constraints, so each test forces the bad run into a proof and has the native verifier judge it. The
// mistakes in the verification of a child are in forgeries_test.go.

// cheat changes the advice of a run.
type cheat func(section string, advice []Digest)

// judge proves a run, whether or not it has failed, and returns the verifier's verdict.
func judge(l *loaded, r *program.Run) error {
	st := &verifier.Statement{LogHeights: []int{l.logRows}, Publics: [][]field.Elem{r.Public[:]}}
	return verifier.VerifyBytes(l.key.Sys, st, must(engine.ProveUnchecked(l.key, l.witness(r, cpu), forcing)), codec.MaxProofBytes)
}

// Sections of the programs, in which bad runs fail.
const (
	inMembership = "the membership in the set"
	inTranscript = "the transcript"
	inCheck      = "the check at the out-of-domain point"
	inJoints     = "the joints"
	inLinks      = "the links between the children"
	inStart      = "start"
)

// refuse demands that a run fails first in the given section, and that its forced proof is rejected.
// Most bad runs fail in several sections, so a later assertion could otherwise hide a missing one.
func refuse(t *testing.T, what, section string, l *loaded, in any, change cheat) {
	t.Helper()
	r, err := l.RunWith(in, change)
	if r == nil || !errors.Is(err, program.ErrAssertion) || !strings.HasSuffix(err.Error(), ": "+section) {
		t.Errorf("%s: the run ends with %v, want a complete run that fails in %q", what, err, section)
	} else if err := judge(l, r); !isRejection(err) {
		t.Errorf("%s: the verifier says %v", what, err)
	}
}

func (w *world) program(name string) *loaded { return must(w.prover.load(w.set.named(name), cpu)) }

// alone commits to a program of a test, in the shortest table that has space for it.
func alone(t *testing.T, p *program.Program) *loaded {
	small := &layer{logRows: 1, system: smallScheme().inner.system}
	for u, n := range p.Code.Counts() {
		for n > machine.Unit(u).Lanes()<<small.logRows {
			small.logRows++
		}
	}
	l := must(small.commit(p, cpu))
	t.Cleanup(l.key.Release)
	return l
}

// liftInput is the input of a lift, for a leaf that need not be valid.
func (w *world) liftInput(f *container.File) *input {
	in := must(w.set.prepare(Witness{Kind: Lift}, [][]byte{w.segments[0].Encode()})).input
	k := must(w.set.scheme.leafKey(w.set.named(segmentLift)))
	in.leaf.publics, in.leaf.proof = slices.Concat(f.Publics...), must(k.system.Codec().Decode(f.Proof, codec.MaxProofBytes))
	return &in
}

// nodeInput is the input of a join or a seal, for children that need not fit.
func (w *world) nodeInput(children ...*File) *input {
	in := &input{set: w.set.Root()}
	for _, f := range children {
		in.children = append(in.children, must(w.set.childInput(w.set.named(f.Program), f)))
	}
	return in
}

// stating proves any record with the program that checks nothing.
func (w *world) stating(r Record) *File {
	l := w.program(anyRecord)
	run := must(l.Run(&input{children: []childInput{{record: r.blocks()}}}))
	return &File{ChainID: testChain, Program: anyRecord, Record: r, Proof: must(engine.ProveUnchecked(l.key, l.witness(run, cpu), onCPU))}
}

// nth changes one element of the nth block of advice, and reports whether there was such a block.
func nth(n, element int, found *bool) cheat {
	return func(_ string, advice []Digest) {
		if n >= 0 && n < len(advice) {
			advice[n][element], *found = base.Add(advice[n][element], base.One()), true
		}
		n -= len(advice)
	}
}

// No advice is free: a change makes an assertion fail, unless it concerns an element that the program drops.
func TestTrapUnconstrainedAdvice(t *testing.T) {
	testenv.Long(t)
	w, stride := smallWorld(), 199
	if testenv.InGate() {
		stride = 1
	}
	for name, in := range map[string]*input{
		segmentLift:                w.liftInput(w.segments[1]),
		Join.String():              w.nodeInput(w.lifts[0], w.lifts[1]),
		Adopt.String():             &must(w.set.prepare(Witness{Kind: Adopt}, [][]byte{w.earlier().Encode()})).input,
		sealName(merkle.Poseidon2): w.nodeInput(w.lifts[0]),
	} {
		l := w.program(name)
		honest := must(l.Run(in))
		for n, found := 0, true; found; n += stride {
			for _, element := range []int{0, 1 + n%(machine.BlockLen-1)} {
				found = false
				if r, err := l.RunWith(in, nth(n, element, &found)); err == nil && !slices.Equal(r.Memory, honest.Memory) {
					t.Errorf("%s: element %d of block %d of the advice is free", name, element, n)
				}
			}
		}
	}
	refuse(t, "another root of the set", inMembership, w.program(segmentLift), w.liftInput(w.segments[1]), nth(0, 7, new(bool)))
}

func TestTrapBitsOfAnotherRepresentative(t *testing.T) {
	const sample = 5
	b := program.NewBuilder()
	l := alone(t, b.Finish(b.GatherValues(b.Bits(program.Integer(sample), program.ElementBits)[:machine.BlockLen]...)))
	if err := judge(l, must(l.Run(nil))); err != nil {
		t.Fatal(err)
	}
	refuse(t, "the bits of x + p", inStart, l, nil, func(_ string, bits []Digest) {
		for i := range bits {
			bits[i] = integers((sample + base.Modulus()) >> i & 1)
		}
	})
	refuse(t, "the bits of x + 2", inStart, l, nil, nth(1, 0, new(bool)))
	refuse(t, "the digits 3 and 1 for the bits 1, 0 and 1", inStart, l, nil, func(_ string, bits []Digest) {
		bits[0], bits[1], bits[2] = integers(3), integers(1), integers(0)
	})
}

func TestTrapBitWithAHigherCoefficient(t *testing.T) {
	b := program.NewBuilder()
	l := alone(t, b.Finish(b.Bit(b.AdviseOne(func(*program.Run) Digest { return integers(1) })).Cell))
	for element := 1; element < machine.Degree; element++ {
		refuse(t, "a higher coefficient", inStart, l, nil, nth(0, element, new(bool)))
	}
}

func TestTrapProgramOutsideTheSet(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	earlier := w.set.earlier[0] // which does not list the program that checks nothing
	record := w.lifts[0].Record
	record.Set = earlier.Root()
	claimsEarlier := w.stating(record)

	// As a root, the proof fails under its own name and under the name of a listed program.
	if _, err := earlier.VerifyNode(claimsEarlier.Encode()); !errors.Is(err, ErrSet) {
		t.Errorf("a root with an unknown program: %v", err)
	}
	renamed := *claimsEarlier
	renamed.Program = Join.String()
	if _, err := earlier.VerifyNode(renamed.Encode()); !isRejection(err) {
		t.Errorf("a root that claims to be a join: %v", err)
	}

	// As a child, it fails if the parent names the honest set. The parent can name the forger's own
	// set, but the honest verifier does not accept that.
	in := w.nodeInput(claimsEarlier)
	in.set = earlier.Root()
	refuse(t, "a child outside the set", inMembership, w.program(sealName(merkle.Poseidon2)), in, nil)
	own := must(w.prover.Prove(Witness{Kind: Seal}, [][]byte{w.stating(w.lifts[0].Record).Encode()}, onCPU))
	if own.Set = earlier.Root(); !isRejection(second(earlier.VerifyNode(own.Encode()))) {
		t.Error("a seal under the forger's set passes as a seal under the honest set")
	}

	// A child of another set is no child of a seal, and an adopt takes only the sets that are listed.
	refuse(t, "a child of another set", inTranscript, w.program(sealName(merkle.Poseidon2)), w.nodeInput(claimsEarlier), nil)
	in = w.nodeInput(w.lifts[0])
	in.set, in.earlier = earlier.Root(), w.set.Root()
	refuse(t, "an adopt of an unlisted set", inMembership, w.program(Adopt.String()), in, nil)
}

func second[T any](_ T, err error) error { return err }

func TestTrapIncompleteBlock(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	refuse(t, "a dropped middle segment", inLinks, w.program(Join.String()), w.nodeInput(w.lifts[0], w.lifts[2]), nil)
	records := alone(t, recordsProgram())
	for what, pair := range map[string][2]int{
		"a repeated first segment": {0, 0}, "a repeated middle segment": {1, 1}, "a repeated last segment": {2, 2},
		"the first two exchanged": {1, 0}, "the last two exchanged": {2, 1},
	} {
		refuse(t, what, inLinks, records, w.nodeInput(w.lifts[pair[0]], w.lifts[pair[1]]), nil)
	}
	for what, segment := range map[string]int{"a loose first segment": 0, "a loose last segment": 2} { // each has one open end
		loose := w.liftInput(w.segments[segment])
		loose.leaf.linked = false
		refuse(t, what, inJoints, w.program(segmentLift), loose, nil)
	}

	// Without its first or its last segment, a block has valid nodes but no valid aggregate.
	for first := range 2 {
		f := must(w.prover.Prove(Witness{Kind: Join}, [][]byte{w.lifts[first].Encode(), w.lifts[first+1].Encode()}, onCPU))
		if _, err := w.set.Verify(f.Encode()); !errors.Is(err, bundle.ErrLink) {
			t.Errorf("segments %d and %d: %v", first+1, first+2, err)
		}
		f.Chains[1].Start.OpenBlock, f.Chains[1].End.OpenBlock = false, false
		if _, err := w.set.Verify(f.Encode()); !isRejection(err) {
			t.Errorf("segments %d and %d, stated as a whole block: %v", first+1, first+2, err)
		}
	}
}

func TestTrapUnconstrainedPublicValues(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	l := w.program(segmentLift)
	r := must(l.Run(w.liftInput(w.segments[0])))
	if r.Public = w.lifts[1].Digest(); !isRejection(judge(l, r)) {
		t.Error("an honest trace proves another record")
	}
	lie := *w.lifts[2]
	lie.Chains[1].Start = w.lifts[0].Chains[1].End
	refuse(t, "a child with another record", inTranscript, w.program(Join.String()), w.nodeInput(w.lifts[0], &lie), nil)
}

// A program is compiled without a proof, so a proof cannot choose a shape. A proof of another shape
// does not even yield a run, and a run with its values in the program's shape is refused.
func TestTrapShapeFromTheProof(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	l := w.program(segmentLift)
	for what, change := range map[string]func(*codec.Proof){
		"a height":           func(p *codec.Proof) { p.DegreeBits[0]++ },
		"the order":          func(p *codec.Proof) { slices.Reverse(p.Instances) },
		"an arity":           func(p *codec.Proof) { p.FRI.Rounds[0].LogArity++ },
		"a row":              func(p *codec.Proof) { p.FRI.Inputs[0].Rows[1][0] = nil },
		"a higher degree":    func(p *codec.Proof) { p.FRI.FinalPoly = append(p.FRI.FinalPoly, field.E{}) },
		"no proof of a fold": func(p *codec.Proof) { p.FRI.Rounds = nil },
	} {
		in := w.liftInput(w.segments[0])
		change(in.leaf.proof)
		if r, err := l.Run(in); r != nil || err == nil {
			t.Errorf("%s: there is a run, with the error %v", what, err)
		}
	}
	in := w.liftInput(w.segments[0])
	slices.Reverse(in.leaf.proof.Terminals)
	refuse(t, "the terminals in another order of tables", inTranscript, l, in, nil)
}

// Package machine tests the other half of this trap, idle lanes that write.
func TestTrapDivisionByZero(t *testing.T) {
	b := program.NewBuilder()
	zero := b.TakeExt(b.AdviseOne(func(*program.Run) Digest { return Digest{} }))
	l := alone(t, b.Finish(b.Store(b.Mul(zero, b.Inv(zero)))))
	refuse(t, "0/0", inStart, l, nil, nil)
	refuse(t, "0/0 with another inverse", inStart, l, nil, nth(1, 0, new(bool)))

	// A join skips the link of a chain whose count passes for zero.
	for value, inverse := range []uint32{1, 0} {
		b := program.NewBuilder()
		v := b.TakeExt(b.AdviseOne(func(*program.Run) Digest { return integers(uint32(value)) }))
		advised := 0
		refuse(t, "a false inverse in a test for zero", inStart, alone(t, b.Finish(b.Store(b.IsZero(v)))), nil, func(_ string, advice []Digest) {
			if advised++; advised == 2 {
				advice[0] = integers(inverse)
			}
		})
	}
}

func TestTrapChecksOutsideTheProof(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	// This is a valid proof with the seed of one chain, whose statement names another chain.
	foreign := proveLeaf(w.set, "state", samples("state", "segment-4", testChain+1, 1)[0], nil)
	must(w.set.verifiedLeaf(w.set.named(segmentLift), foreign))
	in := w.liftInput(foreign)
	refuse(t, "a statement of another chain", "the chain of the statement", w.program(segmentLift), in, nil)
	in.leaf.chainID = circuit.AnyChain
	refuse(t, "another chain ID than the set's", inMembership, w.program(segmentLift), in, nil)
	in = w.liftInput(w.segments[0])
	in.leaf.seed[0] ^= 1
	refuse(t, "another seed than the set's", inMembership, w.program(segmentLift), in, nil)

	v, values := must(w.set.named(segmentLift).Leaf.find()), slices.Concat(w.segments[2].Publics...)
	l, height := alone(t, rulesProgram(v, len(values))), v.Rules().Link.End.Height.Of(values)
	in = &input{leaf: leafInput{publics: values}}
	height[0] = base.FromUint(1 << 16)
	refuse(t, "a limb of 2^16", "the ranges of the public values", l, in, nil)

	copy(height, slices.Repeat([]field.Elem{base.FromUint(1<<16 - 1)}, len(height)))
	advice := 0
	must(l.RunWith(in, func(_ string, blocks []Digest) { advice += len(blocks) }))
	refuse(t, "the height 2^64 - 1 without its last carry", inJoints, l, in, nth(advice-1, 0, new(bool)))

	v = must(w.set.named("lift/pruning/block-16").Leaf.find())
	values = slices.Concat(must(samples("pruning", v.Name, testChain, 1)[0].Publics())...)
	to := v.Rules().Link.End.Height.Of(values)
	to[0] = base.Add(to[0], base.One())
	refuse(t, "one block too many", "the relations between the public values", alone(t, rulesProgram(v, len(values))), &input{leaf: leafInput{publics: values}}, nil)
}

func TestTrapCountThatWrapsAround(t *testing.T) {
	testenv.Long(t)
	if 2*MaxLeaves >= base.Modulus() {
		t.Error("the sum of two counts can wrap around")
	}
	w := smallWorld()
	half := w.stating(Record{Set: w.set.Root(), Count: MaxLeaves/2 + 1})
	refuse(t, "too many leaves", "the count of leaves", w.program(Join.String()), w.nodeInput(half, half), nil)
	_, err := w.prover.Prove(Witness{Kind: Join}, [][]byte{half.Encode(), half.Encode()}, onCPU)
	wantChild(t, "too many leaves", err, 2, ErrInput)
}
