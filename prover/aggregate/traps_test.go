package aggregate

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/bundle"
	"rpp-node/prover/challenger"
	"rpp-node/prover/circuit"
	"rpp-node/prover/codec"
	"rpp-node/prover/container"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/stark"
	"rpp-node/prover/testenv"
	"rpp-node/prover/verifier"
)

// These tests are mistakes that recursive verifiers have had. A run that fails shows nothing about the
// constraints, so each test forces the bad run into a proof and has the native verifier judge it.

// cheat changes the advice of a run.
type cheat func(section string, advice []Digest)

// judge proves a run, whether or not it has failed, and returns the verifier's verdict.
func judge(l *loaded, r *program.Run) error {
	st := &verifier.Statement{LogHeights: []int{l.logRows}, Publics: [][]field.Elem{r.Public[:]}}
	return verifier.VerifyBytes(l.key.Sys, st, must(l.prove(r, forcing)), codec.MaxProofBytes)
}

// refuse demands that a run fails, and that its forced proof is rejected.
func refuse(t *testing.T, what string, l *loaded, in *input, change cheat) {
	t.Helper()
	r, err := l.RunWith(in, change)
	if r == nil || !errors.Is(err, program.ErrAssertion) {
		t.Fatalf("%s: the run ends with %v, want a complete run with a failed assertion", what, err)
	}
	if err := judge(l, r); !isRejection(err) {
		t.Errorf("%s: the verifier says %v", what, err)
	}
}

func (w *world) program(name string) *loaded { return must(w.prover.load(w.set.named(name), cpu)) }

// alone commits to a small program of a test.
func alone(t *testing.T, p *program.Program) *loaded {
	small := *smallWorld().set.scheme.inner
	small.logRows = 9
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
	return &File{ChainID: testChain, Program: anyRecord, Record: r, Proof: must(l.prove(run, options))}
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

func TestTrapValueMissingFromTheTranscript(t *testing.T) {
	w := smallWorld()
	l := w.program(segmentLift)
	// The query indices are the last thing that the transcript gives. They must depend on every message.
	indices := func(in *input) (bits []Digest) {
		l.RunWith(in, func(section string, advice []Digest) {
			if section != "the membership in the set" && len(advice) == program.ElementBits {
				bits = slices.Clone(advice)
			}
		})
		return bits
	}
	in := w.liftInput(w.segments[0])
	honest, p := indices(in), in.leaf.proof
	words := []*field.Elem{&in.leaf.seed[0], &in.leaf.publics[0], &p.FRI.FinalPoly[0][4], &p.FRI.QueryPoW}
	for _, c := range append([]codec.Cap{p.Main, p.Permutation, p.Quotient}, p.FRI.Commits...) {
		words = append(words, (*field.Elem)(&c[0][7]))
	}
	for i, o := range p.Instances {
		words = append(words, &p.Terminals[i][4])
		for _, list := range append(o.Quotient, o.MainLocal, o.MainNext, o.PrepLocal, o.PrepNext, o.PermLocal, o.PermNext) {
			if len(list) > 0 {
				words = append(words, &list[0][0], &list[len(list)-1][4])
			}
		}
	}
	for i, word := range words {
		old := *word
		if *word = base.Add(old, base.One()); slices.Equal(indices(in), honest) {
			t.Errorf("the queries do not depend on value %d", i)
		}
		*word = old
	}
	in.leaf.seed[0] ^= 1
	refuse(t, "another seed", l, in, nil)
}

// No advice is free: a change of any block makes an assertion fail.
func TestTrapUnconstrainedAdvice(t *testing.T) {
	w, stride := smallWorld(), 23
	if testenv.InGate() {
		stride = 1
	}
	for name, in := range map[string]*input{segmentLift: w.liftInput(w.segments[1]), Join.String(): w.nodeInput(w.lifts[0], w.lifts[1])} {
		l, n := w.program(name), 0
		for ; ; n += stride {
			var found bool
			_, err := l.RunWith(in, nth(n, 0, &found))
			if !found {
				break
			}
			if err == nil {
				t.Errorf("%s: block %d of the advice is free", name, n)
			}
		}
		refuse(t, name+" with changed advice", l, in, nth(n-stride, 0, new(bool)))
	}
}

func TestTrapBitsOfAnotherRepresentative(t *testing.T) {
	const sample = 5
	b := program.NewBuilder()
	l := alone(t, b.Finish(b.GatherValues(b.Bits(program.Integer(sample), program.ElementBits)[:machine.BlockLen]...)))
	if err := judge(l, must(l.Run(nil))); err != nil {
		t.Fatal(err)
	}
	refuse(t, "the bits of x + p", l, nil, func(_ string, bits []Digest) {
		for i := range bits {
			bits[i] = integers((sample + base.Modulus()) >> i & 1)
		}
	})
}

func TestTrapBitWithAHigherCoefficient(t *testing.T) {
	b := program.NewBuilder()
	l := alone(t, b.Finish(b.Bit(b.AdviseOne(func(*program.Run) Digest { return integers(1) })).Cell))
	for element := 1; element < machine.Degree; element++ {
		refuse(t, "a higher coefficient", l, nil, nth(0, element, new(bool)))
	}
}

func TestTrapProgramOutsideTheSet(t *testing.T) {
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
	refuse(t, "a child outside the set", w.program(sealName(merkle.Poseidon2)), in, nil)
	own := must(w.prover.Prove(Witness{Kind: Seal}, [][]byte{w.stating(w.lifts[0].Record).Encode()}, options))
	if own.Set = earlier.Root(); !isRejection(second(earlier.VerifyNode(own.Encode()))) {
		t.Error("a seal under the forger's set passes as a seal under the honest set")
	}

	// A child of another set is no child of a seal, and an adopt takes only the sets that are listed.
	refuse(t, "a child of another set", w.program(sealName(merkle.Poseidon2)), w.nodeInput(claimsEarlier), nil)
	in = w.nodeInput(w.lifts[0])
	in.set, in.earlier = earlier.Root(), w.set.Root()
	refuse(t, "an adopt of an unlisted set", w.program(Adopt.String()), in, nil)
}

func second[T any](_ T, err error) error { return err }

func TestTrapIncompleteBlock(t *testing.T) {
	w := smallWorld()
	for what, pair := range map[string][2]int{"a dropped segment": {0, 2}, "a repeated segment": {1, 1}, "exchanged segments": {1, 0}} {
		refuse(t, what, w.program(Join.String()), w.nodeInput(w.lifts[pair[0]], w.lifts[pair[1]]), nil)
	}
	loose := w.liftInput(w.segments[1])
	loose.leaf.linked = false
	refuse(t, "a loose segment", w.program(segmentLift), loose, nil)

	// Without its first or its last segment, a block has valid nodes but no valid aggregate.
	for first := range 2 {
		f := must(w.prover.Prove(Witness{Kind: Join}, [][]byte{w.lifts[first].Encode(), w.lifts[first+1].Encode()}, options))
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
	w := smallWorld()
	l := w.program(segmentLift)
	r := must(l.Run(w.liftInput(w.segments[0])))
	if r.Public = w.lifts[1].Digest(); !isRejection(judge(l, r)) {
		t.Error("an honest trace proves another record")
	}
	lie := *w.lifts[2]
	lie.Chains[1].Start = w.lifts[0].Chains[1].End
	refuse(t, "a child with another record", w.program(Join.String()), w.nodeInput(w.lifts[0], &lie), nil)
}

// A program is compiled without a proof, so a proof cannot choose a shape. A proof of another shape
// does not even yield a run, and a run with its values in the program's shape is refused.
func TestTrapShapeFromTheProof(t *testing.T) {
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
	refuse(t, "the terminals in another order of tables", l, in, nil)
}

func TestTrapCheckOfTheNativeVerifierOnly(t *testing.T) {
	w := smallWorld()
	l := w.program(segmentLift)
	// The openings of these leaves are valid, so only the check at ζ refuses them.
	for table := range 2 {
		leaf := proveLeaf(w.set, "state", samples("state", "segment-4", testChain, 3)[0], func(traces []matrix.Matrix, _ *stark.Options) {
			row := traces[table].Row(0)
			row[len(row)-1] = base.Add(row[len(row)-1], base.One())
		})
		if err := w.set.VerifyLeaf(leaf); !isRejection(err) {
			t.Fatalf("the false leaf is not rejected: %v", err)
		}
		refuse(t, "a leaf with a false trace", l, w.liftInput(leaf), nil)
	}
	in := w.liftInput(w.segments[0])
	opening := &in.leaf.proof.FRI.Inputs[0]
	opening.Siblings = append(opening.Siblings, merkle.Digest{})
	if _, err := l.Run(in); !errors.Is(err, merkle.ErrSiblingCount) {
		t.Errorf("an unused sibling: %v", err)
	}
	in = w.liftInput(w.segments[0])
	in.leaf.proof.FRI.CommitPoW[0] = base.One()
	refuse(t, "a witness for no proof of work", l, in, nil)
	refuseDeviation(t, -1, "the transcript")
}

// deviating is the transcript of a prover that goes on with a wrong challenge for one fold, or, if
// the fold is negative, with a wrong proof of work. The rest of its proof is consistent.
type deviating struct {
	challenger.Transcript
	fold int
}

func (d *deviating) SampleExt(label string) field.E {
	e := d.Transcript.SampleExt(label)
	if label == "beta" && d.fold > 0 {
		if d.fold--; d.fold == 0 {
			e[0] = base.Add(e[0], base.One())
		}
	}
	return e
}

func (d *deviating) Grind(label string, bits, workers int) field.Elem {
	if bits == 0 || d.fold >= 0 {
		return d.Transcript.Grind(label, bits, workers)
	}
	if d.CheckWitness(label, bits, 0) {
		panic("the witness that should be wrong is valid")
	}
	return 0
}

// refuseDeviation demands that the lift of a deviating prover's leaf fails first in the given section.
func refuseDeviation(t *testing.T, fold int, section string) {
	t.Helper()
	w := smallWorld()
	leaf := proveLeaf(w.set, "state", samples("state", "segment-4", testChain, 3)[0], func(_ []matrix.Matrix, o *stark.Options) {
		o.Transcript = func(honest challenger.Transcript) challenger.Transcript { return &deviating{honest, fold} }
	})
	l, in := w.program(segmentLift), w.liftInput(leaf)
	refuse(t, section, l, in, nil)
	if _, err := l.Run(in); !strings.HasSuffix(err.Error(), section) || !isRejection(w.set.VerifyLeaf(leaf)) {
		t.Errorf("%v, want a failure in %s", err, section)
	}
}

// The leaf's tables have several heights, so its honest lift passes only with the native verifier's
// factor for a table that joins a fold. The final polynomial has no cell for a further coefficient.
func TestTrapFolds(t *testing.T) {
	w := smallWorld()
	if heights := w.segments[0].LogHeights; slices.Min(heights) == slices.Max(heights) {
		t.Fatal("no table joins a fold")
	}
	shortest := slices.Index(w.segments[0].LogHeights, slices.Min(w.segments[0].LogHeights))
	for what, change := range map[string]func(*codec.Proof){
		"a row of a shorter table": func(p *codec.Proof) { p.FRI.Inputs[0].Rows[0][shortest][0] ^= 1 },
		"a value of the last fold": func(p *codec.Proof) { p.FRI.Rounds[len(p.FRI.Rounds)-1].Values[0][0][0] ^= 1 },
	} {
		in := w.liftInput(w.segments[0])
		change(in.leaf.proof)
		refuse(t, what, w.program(segmentLift), in, nil)
	}
	refuseDeviation(t, len(w.liftInput(w.segments[0]).leaf.proof.FRI.Commits), "the final polynomial")
}

// Package machine tests the other half of this trap, idle lanes that write.
func TestTrapDivisionByZero(t *testing.T) {
	b := program.NewBuilder()
	zero := b.TakeExt(b.AdviseOne(func(*program.Run) Digest { return Digest{} }))
	l := alone(t, b.Finish(b.Store(b.Mul(zero, b.Inv(zero)))))
	refuse(t, "0/0", l, nil, nil)
	refuse(t, "0/0 with another inverse", l, nil, nth(1, 0, new(bool)))
}

func TestTrapChecksOutsideTheProof(t *testing.T) {
	w := smallWorld()
	// This is a valid proof with the seed of one chain, whose statement names another chain.
	foreign := proveLeaf(w.set, "state", samples("state", "segment-4", testChain+1, 1)[0], nil)
	must(w.set.verifiedLeaf(w.set.named(segmentLift), foreign))
	in := w.liftInput(foreign)
	refuse(t, "a statement of another chain", w.program(segmentLift), in, nil)
	in.leaf.chainID = circuit.AnyChain
	refuse(t, "another chain ID than the set's", w.program(segmentLift), in, nil)

	v, values := must(w.set.named(segmentLift).Leaf.find()), slices.Concat(w.segments[2].Publics...)
	l, height := alone(t, rulesProgram(v, len(values))), v.Rules().Link.End.Height.Of(values)
	in = &input{leaf: leafInput{publics: values}}
	height[0] = base.FromUint(1 << 16)
	refuse(t, "a limb of 2^16", l, in, nil)

	copy(height, slices.Repeat([]field.Elem{base.FromUint(1<<16 - 1)}, len(height)))
	advice := 0
	must(l.RunWith(in, func(_ string, blocks []Digest) { advice += len(blocks) }))
	refuse(t, "the height 2^64 - 1 without its last carry", l, in, nth(advice-1, 0, new(bool)))
}

func TestTrapCountThatWrapsAround(t *testing.T) {
	if 2*MaxLeaves >= base.Modulus() {
		t.Error("the sum of two counts can wrap around")
	}
	w := smallWorld()
	half := w.stating(Record{Set: w.set.Root(), Count: MaxLeaves/2 + 1})
	refuse(t, "too many leaves", w.program(Join.String()), w.nodeInput(half, half), nil)
	_, err := w.prover.Prove(Witness{Kind: Join}, [][]byte{half.Encode(), half.Encode()}, options)
	wantChild(t, "too many leaves", err, 2, ErrInput)
}
