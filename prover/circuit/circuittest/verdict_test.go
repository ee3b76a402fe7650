package circuittest_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/testenv"
)

// prove lets the prover judge the witness itself.
func prove(k *stark.Key, traces []matrix.Matrix, publics [][]field.Elem) error {
	_, err := stark.Prove(k, &stark.Witness{Traces: traces, Publics: publics}, stark.Options{Device: cpu, Plan: shard.DefaultPlan()})
	return err
}

// TestVerdicts damages the traces of every family and asks that the prover refuse what the
// constraint check refuses, and nothing else: the first says so at ζ, the second row by row.
// Nobody has made these traces fit, so they meet the prover with what it never sees
// otherwise: flags that are none, counts and messages of any size.
func TestVerdicts(t *testing.T) {
	testenv.Long(t)
	f := field.KoalaBear
	damages := []struct {
		name string
		do   func(rng *rand.Rand, m matrix.Matrix)
	}{
		{"one cell", func(rng *rand.Rand, m matrix.Matrix) {
			i := rng.IntN(len(m.Values))
			m.Values[i] = f.Add(m.Values[i], f.One())
		}},
		{"any values", func(rng *rand.Rand, m matrix.Matrix) {
			for i := range m.Values {
				m.Values[i] = f.FromUint(uint64(rng.Uint32()))
			}
		}},
		{"zeros", func(_ *rand.Rand, m matrix.Matrix) { clear(m.Values) }},
		{"a row twice", func(rng *rand.Rand, m matrix.Matrix) {
			copy(m.Row(rng.IntN(m.Height())), m.Row(rng.IntN(m.Height())))
		}},
	}
	eachFamily(t, func(t *testing.T, fam *trial) {
		in := fam.instance(t, fam.samples[0])
		k := keyOf(t, in.circuit)
		defer k.Release()
		refused := 0
		for i, trace := range in.traces {
			rng := rand.New(rand.NewPCG(uint64(i), 2))
			for n, d := range damages {
				if testing.Short() && n != i%len(damages) {
					continue
				}
				traces := slices.Clone(in.traces)
				traces[i] = matrix.Matrix{Width: trace.Width, Values: slices.Clone(trace.Values)}
				d.do(rng, traces[i])
				want := in.circuit.Check(traces, in.publics)
				err := prove(k, traces, in.publics)
				if err != nil && !errors.Is(err, stark.ErrContradiction) || (err == nil) != (want == nil) {
					t.Errorf("table %s, %s: the prover says %v, the check %v", in.circuit.Tables[i].Name, d.name, err, want)
				}
				if want != nil {
					refused++
				}
			}
		}
		if refused == 0 {
			t.Error("no damage is one")
		}
	})
}
