package aggregate

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/aggregate/internal/check"
	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/air"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

// A damaged proof fails many assertions at once, because its challenges change. The children in these tests
// come from a prover that cheats in one place and is consistent everywhere else.

// The columns of each table of a toy.
const (
	toyBit   = iota // must be 0 or 1
	toyCount        // how often the row sends a message that nothing receives
	toyFree         // no constraint reads it
	toyWidth
)

// The tables of a toy. With folds of at most four values, the short table joins the second fold of three.
const (
	toyTall = iota
	toyShort
	toyOneRow
)

// toy is a small system with a program that verifies its proofs.
type toy struct {
	key       *stark.Key
	statement *verifier.Statement
	program   *loaded
}

func newToy(t *testing.T, queries int, logHeights ...int) *toy {
	c, st := &air.Circuit{Name: "toy", Field: base}, &verifier.Statement{LogHeights: logHeights}
	for i, h := range logHeights {
		b := air.NewBuilder(base, fmt.Sprint("table", i), toyWidth, 1)
		b.SetPreprocessed(1, make([]field.Elem, 1<<h))
		b.AssertBool(b.Main(toyBit))
		b.Send("bus", b.Main(toyCount), 1, b.Prep(0), b.Public(0))
		c.Tables, st.Publics = append(c.Tables, b.Table()), append(st.Publics, []field.Elem{base.One()})
	}
	seed, params := integers(1, 2, 3), fri.Params{LogBlowup: 2, NumQueries: queries, QueryPoWBits: 8, MaxLogArity: 2}
	k := stark.NewKey(must(system.New(c, machine.Ext, merkle.Poseidon2, params, seed[:])), cpu)
	t.Cleanup(k.Release)

	b := program.NewBuilder()
	err := check.Verify(b, k.Sys, &check.Statement{
		LogHeights:   logHeights,
		Seed:         b.Split(b.ConstantBlock(seed)),
		Publics:      slices.Repeat([][]program.Cell{{b.Store(program.Integer(1))}}, len(logHeights)),
		Preprocessed: []program.Cell{b.ConstantBlock(check.BlockOf(k.Sys.PrepCap[0]))},
	}, func(r *program.Run) *codec.Proof { return r.Input.(*codec.Proof) })
	if err != nil {
		t.Fatal(err)
	}
	y := &toy{k, st, alone(t, b.Finish(machine.Zero))}
	if err := judge(y.program, must(y.program.Run(y.prove(forger{})))); err != nil {
		t.Fatal(err)
	}
	return y
}

func threeTables(t *testing.T) *toy { return newToy(t, 2, 5, 2, 0) }

// forger is a prover and its transcript. The zero value is honest.
type forger struct {
	challenger.Transcript
	// corrupt changes the traces.
	corrupt func([]matrix.Matrix)
	// omit is the label of messages that the transcript does not absorb.
	omit string
	// The transcript absorbs falsify(lie) in place of this value, unless it is zero.
	lie field.E
	// The challenge with this label is wrong, after so many right ones.
	wrong string
	after int
	// lazy skips the proof of work.
	lazy bool
}

func falsify(e field.E) field.E { return machine.Ext.AddBase(e, base.One()) }

func (f *forger) Observe(label string, v ...field.Elem) {
	if label != f.omit {
		f.Transcript.Observe(label, v...)
	}
}

func (f *forger) ObserveCap(label string, c []merkle.Digest) {
	if label != f.omit {
		f.Transcript.ObserveCap(label, c)
	}
}

func (f *forger) ObserveExt(label string, values ...field.E) {
	for _, v := range values {
		if v == f.lie && v != (field.E{}) {
			v = falsify(v)
		}
		if label != f.omit {
			f.Transcript.ObserveExt(label, v)
		}
	}
}

func (f *forger) SampleExt(label string) field.E {
	e := f.Transcript.SampleExt(label)
	if label == f.wrong {
		if f.after--; f.after == -1 {
			return falsify(e)
		}
	}
	return e
}

func (f *forger) Grind(label string, bits, workers int) field.Elem {
	if bits == 0 || !f.lazy {
		return f.Transcript.Grind(label, bits, workers)
	}
	if f.CheckWitness(label, bits, 0) {
		panic("the witness that should be wrong is valid")
	}
	return 0
}

func (y *toy) prove(f forger) *codec.Proof {
	var traces []matrix.Matrix
	for i, h := range y.statement.LogHeights {
		m := matrix.New(1<<h, toyWidth)
		for r := range m.Height() {
			m.Row(r)[toyBit], m.Row(r)[toyFree] = flag(r%3 == 1), base.FromUint(uint64(1000*(i+1)+r*r))
		}
		traces = append(traces, m)
	}
	if f.corrupt != nil {
		f.corrupt(traces)
	}
	o := forcing
	o.Transcript = func(honest challenger.Transcript) challenger.Transcript {
		f.Transcript = honest
		return &f
	}
	return must(stark.Prove(y.key, &stark.Witness{Traces: traces, Publics: y.statement.Publics}, o))
}

// lying returns a proof of constant columns, in which one claimed value of a table is false, and is absorbed
// as it stands. All the codewords that the proof commits to for its folds are zero.
func (y *toy) lying(table int) *codec.Proof {
	f := forger{corrupt: func(traces []matrix.Matrix) {
		for _, m := range traces {
			for r := range m.Height() {
				copy(m.Row(r), m.Row(0))
			}
		}
	}}
	f.lie = y.prove(f).Instances[table].MainLocal[toyFree]
	p := y.prove(f)
	p.Instances[table].MainLocal[toyFree] = falsify(f.lie)
	return p
}

// refuse demands that both verifiers refuse a proof, the program first in the given section.
func (y *toy) refuse(t *testing.T, what, section string, p *codec.Proof) {
	t.Helper()
	if err := verifier.Verify(y.key.Sys, y.statement, p); !isRejection(err) {
		t.Errorf("%s: the native verifier says %v", what, err)
	}
	refuse(t, what, section, y.program, p, nil)
}

// A program that left a message out of its transcript would accept the prover that does the same.
func TestTrapValueMissingFromTheTranscript(t *testing.T) {
	testenv.Long(t)
	y := threeTables(t)
	for _, label := range []string{
		"seed", "log-height", "main", "public", "preprocessed", "permutation", "terminal", "quotient", "opened", "fri-commit", "final-poly", "log-arity",
	} {
		y.refuse(t, "a transcript without "+label, inTranscript, y.prove(forger{omit: label}))
	}

	// The seed of the machine does not cover the program, so only the transcript binds a child to its commitment.
	w := smallWorld()
	renamed := *w.lifts[0]
	renamed.Program = Join.String()
	refuse(t, "a lift as a join", inTranscript, w.program(sealName(merkle.Poseidon2)), w.nodeInput(&renamed), nil)
}

func TestTrapCheckOfTheNativeVerifierOnly(t *testing.T) {
	testenv.Long(t)
	y := threeTables(t)
	for table := range y.statement.LogHeights {
		for what, column := range map[string]int{"a broken constraint": toyBit, "an unbalanced bus": toyCount} {
			p := y.prove(forger{corrupt: func(traces []matrix.Matrix) { traces[table].Row(0)[column] = base.FromUint(2) }})
			y.refuse(t, fmt.Sprintf("%s in table %d", what, table), inCheck, p)
		}
	}
	y.refuse(t, "no proof of work", inTranscript, y.prove(forger{lazy: true}))
	p := y.prove(forger{})
	p.FRI.CommitPoW[0] = base.One()
	y.refuse(t, "a witness for no proof of work", inTranscript, p)
	p = y.prove(forger{})
	p.FRI.Inputs[0].Siblings = append(p.FRI.Inputs[0].Siblings, merkle.Digest{})
	if _, err := y.program.Run(p); !errors.Is(err, merkle.ErrSiblingCount) {
		t.Errorf("an unused sibling: %v", err)
	}

	w := smallWorld()
	leaf := proveLeaf(w.set, "state", samples("state", "segment-4", testChain, 3)[0], func(traces []matrix.Matrix) {
		row := traces[0].Row(0)
		row[len(row)-1] = base.Add(row[len(row)-1], base.One())
	})
	if err := w.set.VerifyLeaf(leaf); !isRejection(err) {
		t.Errorf("the false leaf is not rejected: %v", err)
	}
	refuse(t, "a leaf with a false trace", inCheck, w.program(segmentLift), w.liftInput(leaf), nil)
}

// The honest proof passes only with the native verifier's factor for a table that joins a fold. The final
// polynomial has no cell for a further coefficient, which TestTrapShapeFromTheProof offers.
func TestTrapFolds(t *testing.T) {
	y := threeTables(t)
	for table, section := range map[int]string{toyTall: "the rows of fold 0", toyShort: "the rows of fold 2", toyOneRow: "the tables of one row"} {
		p := y.lying(table)
		if err := verifier.Verify(y.key.Sys, y.statement, p); !isRejection(err) {
			t.Errorf("table %d: the native verifier says %v", table, err)
		}
		// An honest run puts the query's own value into each row of a fold, and then fails at the path. This
		// run supplies the committed rows, so only the comparison with that value refuses it.
		refuse(t, fmt.Sprint("a false value of table ", table), section, y.program, p, func(section string, advice []Digest) {
			if strings.HasPrefix(section, "the rows of fold") {
				clear(advice)
			}
		})
	}
	y.refuse(t, "a wrong challenge for the claims", "the paths of fold 0", y.prove(forger{wrong: "fri-alpha"}))
	for fold, section := range []string{"the paths of fold 1", "the paths of fold 2", "the final polynomial"} {
		y.refuse(t, fmt.Sprint("a wrong challenge for fold ", fold), section, y.prove(forger{wrong: "beta", after: fold}))
	}
	p := y.prove(forger{})
	p.FRI.Inputs[0].Rows[0][toyShort][toyFree] ^= 1
	y.refuse(t, "a false row of the short table", "the paths of commitment 0", p)
	p = y.prove(forger{})
	p.FRI.Rounds[0].Siblings[0][0] ^= 1
	y.refuse(t, "a false sibling in a fold", "the paths of fold 0", p)
}

// With as many queries as the release has, the paths end at four nodes that the prover supplies.
func TestTrapSharedTopOfATree(t *testing.T) {
	testenv.Long(t)
	queries := released.leafProfile.NumQueries
	y := newToy(t, queries, 1)
	p := y.prove(forger{})
	// The four nodes are taken from the paths of the last queries that reach them.
	for query, section := range map[int]string{0: "the paths of commitment 0", queries - 1: "the root of commitment 0"} {
		changed := false
		refuse(t, "a false sibling", section, y.program, p, func(section string, advice []Digest) {
			if !changed && section == "the siblings of commitment 0" {
				advice[query][0], changed = base.Add(advice[query][0], base.One()), true
			}
		})
	}
}
