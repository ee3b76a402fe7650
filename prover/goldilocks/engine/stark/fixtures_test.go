package stark_test

import (
	"testing"

	"rpp-node/prover/goldilocks/air"
	"rpp-node/prover/goldilocks/engine/device"
	"rpp-node/prover/goldilocks/engine/mask"
	"rpp-node/prover/goldilocks/engine/shard"
	"rpp-node/prover/goldilocks/engine/stark"
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/lookup"
	"rpp-node/prover/goldilocks/matrix"
	"rpp-node/prover/goldilocks/merkle"
	"rpp-node/prover/goldilocks/system"
	"rpp-node/prover/goldilocks/system/challenger"
	"rpp-node/prover/goldilocks/system/codec"
	"rpp-node/prover/goldilocks/system/fri"
	"rpp-node/prover/goldilocks/system/verifier"
)

var f = field.Goldilocks

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// large is a constant whose upper half is not zero, and which is above 2^63.
const large = 0xfedcba9876543210

// chain returns a table in which each cell is the square of the cell above, plus that cell's right
// neighbour and a periodic value. The public value is the first cell.
func chain(logRows, width int) (*air.Builder, matrix.Matrix, []field.Elem) {
	b, period := air.NewBuilder(f, "chain", width, 1), f.Powers(large, large, 4)
	periodic := b.NewPeriodic()
	b.AssertZero(b.First().Mul(b.Main(0).Sub(b.Public(0))))
	for c := range width {
		b.AssertZero(b.Transition().Mul(b.Main(c).Square().Add(b.Main((c + 1) % width)).Add(periodic).AddConst(large).Sub(b.Next(c))))
	}
	trace := matrix.New(1<<logRows, width)
	copy(trace.Row(0), f.Powers(large, large, width))
	for r := range trace.Height() - 1 {
		row, add := trace.Row(r), f.Add(period[r%len(period)], large)
		for c, v := range row {
			trace.Row(r + 1)[c] = f.Add(f.Add(f.Square(v), row[(c+1)%width]), add)
		}
	}
	return b, trace, period
}

// shape describes a circuit and its configuration.
type shape struct {
	degree         int
	hash           merkle.Kind
	logRows, width int
	// lookups is the number of columns that a second table of half the height has among its preprocessed columns.
	lookups  int
	params   fri.Params
	protocol system.Protocol
}

func small(degree int, hash merkle.Kind) shape {
	return shape{
		degree: degree, hash: hash, logRows: 7, width: 5, lookups: 3,
		params: fri.Params{LogBlowup: 2, LogFinalPolyLen: 1, MaxLogArity: 2, NumQueries: 5, CommitPoWBits: 2, QueryPoWBits: 6, CapHeight: 1},
	}
}

// instance is a key, a witness and its statement.
type instance struct {
	key       *stark.Key
	witness   *stark.Witness
	statement *verifier.Statement
}

func (s shape) instance(tb testing.TB) *instance {
	b, trace, period := chain(s.logRows, s.width)
	w := &stark.Witness{Traces: []matrix.Matrix{trace}, Publics: [][]field.Elem{{trace.Values[0]}}, Periodic: air.Periodic{{period}}}
	hides := s.protocol.Hiding != system.Hiding{}
	rules := []lookup.Rules{{LogHeight: s.logRows, Periods: []int{len(period)}, Hiding: hides}}
	heights, others := []int{s.logRows}, []air.Table(nil)
	if s.lookups > 0 {
		table, counts := provider(b, trace, s.lookups)
		w.Traces, w.Publics, w.Periodic = append(w.Traces, counts), append(w.Publics, nil), append(w.Periodic, nil)
		rules, heights, others = append(rules, lookup.Rules{Hiding: hides}), append(heights, s.logRows-1), append(others, table)
	}
	c := lookup.Pack(&air.Circuit{Field: f, Tables: append([]air.Table{b.Table()}, others...)}, rules)
	s.protocol.Challenger = challenger.KindOf(s.hash)
	sys := must(system.NewCustom(c, field.ChallengeExt(f, s.degree), s.hash, s.params, s.protocol))
	if hides {
		w.Masks = mask.New(f, &[mask.SeedBytes]byte{1}, nil, nil, w.Traces)
		for i := range c.Tables {
			sys.PrepSalts = append(sys.PrepSalts, f.Powers(large, 3, int(sys.PrepSaltElements(i))))
		}
	}
	k := stark.NewKey(sys, device.NewCPU(1))
	tb.Cleanup(k.Release)
	return &instance{k, w, &verifier.Statement{LogHeights: heights, Publics: w.Publics, Periodic: w.Periodic}}
}

// provider has the chain send its first n columns, and returns the table that receives them, two rows in each of its own.
func provider(chain *air.Builder, trace matrix.Matrix, n int) (air.Table, matrix.Matrix) {
	counts, values := matrix.New(trace.Height()/2, 1), matrix.New(trace.Height(), n)
	for r := range trace.Height() {
		copy(values.Row(r), trace.Row(r))
		counts.Values[r/2] = f.One()
	}
	b := air.NewBuilder(f, "provider", 1, 0)
	b.SetPreprocessed(2*n, values.Values)
	for c := range n {
		chain.Send("cells", chain.Const(1), 1, chain.Main(c), chain.Const(uint64(c)))
		b.Provide("cells", b.Main(0), b.Prep(c), b.Const(uint64(c)))
		b.Provide("cells", b.Main(0), b.Prep(n+c), b.Const(uint64(c)))
	}
	return b.Table(), counts
}

func whole() stark.Options { return stark.Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan()} }

func (in *instance) prove(o stark.Options) ([]byte, error) {
	if in.key.Sys.Ext.Wide() {
		return proveOf[field.EWide](in, o)
	}
	return proveOf[field.E](in, o)
}

func proveOf[T field.Element](in *instance, o stark.Options) ([]byte, error) {
	p, err := stark.ProveOf[T](in.key, in.witness, o)
	if err != nil {
		return nil, err
	}
	return codec.EncodeOf(in.key.Sys.Codec(), nil, p), nil
}

func (in *instance) verify(proof []byte) error {
	return verifier.VerifyBytes(in.key.Sys, in.statement, proof, len(proof))
}
