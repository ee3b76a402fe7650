package bench

import (
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
)

// Loop calls body over disjoint ranges that cover [0, n), possibly at the same time. The method For of a
// device is a Loop.
type Loop = func(n int, body func(from, to int))

// WithFill returns the benchmark with a Fill that calls its FillOn.
func (b Benchmark) WithFill() Benchmark {
	b.Fill = func(f *field.Field, traces []matrix.Matrix, workers int) [][]field.Elem {
		return b.FillOn(f, traces, parallel.On(workers))
	}
	return b
}
