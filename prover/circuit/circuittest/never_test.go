package circuittest_test

import (
	"errors"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

// force tries the negative cases of all families: the constraint check must refuse each,
// and so must the prover, and the verifier when the prover is made to go on. Of the proofs, one in scale is
// made. It returns how many cases there are, and how many were accepted.
func force(t *testing.T, scale int) (cases, accepted int) {
	eachFamily(t, func(t *testing.T, f *trial) {
		keys := map[string]*stark.Key{}
		all := f.cases()
		if len(all) == 0 {
			t.Error("no negative cases")
		}
		for i, c := range all {
			cases++
			k := keys[c.Variant]
			if k == nil {
				k = quickKey(t, f.Family, c.Variant)
				defer k.Release()
				keys[c.Variant] = k
			}
			err := k.Sys.Circuit.Check(c.Traces, c.Publics)
			if got := circuittest.Where(err); !errors.Is(err, air.ErrWitness) || got != c.Caught {
				t.Errorf("%s, %s: the check found %v, want a fault of %s", c.Breaks, c.Name, err, c.Caught)
			}
			if err == nil {
				accepted++
			}
			if i%scale != 0 {
				continue
			}
			if err := prove(k, c.Traces, c.Publics); !errors.Is(err, stark.ErrContradiction) {
				t.Errorf("%s, %s: the prover says %v, want a contradiction", c.Breaks, c.Name, err)
			}
			switch err := proveAnyway(t, k, c.Traces, c.Publics); {
			case err == nil:
				accepted++
				t.Errorf("%s, %s: the verifier accepts the proof", c.Breaks, c.Name)
			case !errors.Is(err, system.ErrConstraints) && !errors.Is(err, system.ErrBalance):
				t.Errorf("%s, %s: the verifier says %v, want the constraints or the balance refused", c.Breaks, c.Name, err)
			}
		}
		in := f.instance(t, f.samples[0]) // or all would be refused for nothing
		if err := proveAnyway(t, keyOf(t, in.circuit), in.traces, in.publics); err != nil {
			t.Errorf("the honest traces of %s: %v", in.name, err)
		}
	})
	return cases, accepted
}

func quickKey(tb testing.TB, f *circuit.Family, variant string) *stark.Key {
	tb.Helper()
	v, err := f.Variant(variant)
	if err != nil {
		tb.Fatal(err)
	}
	return keyOf(tb, v.Circuit())
}

func keyOf(tb testing.TB, c *air.Circuit) *stark.Key {
	tb.Helper()
	s, err := system.New(c, field.KoalaBear5, merkle.Poseidon2, fri.Params{LogBlowup: 1, MaxLogArity: 3, NumQueries: 10}, nil)
	if err != nil {
		tb.Fatal(err)
	}
	return stark.NewKey(s, cpu)
}

// proveAnyway proves what is false too, and returns what the verifier says.
func proveAnyway(tb testing.TB, k *stark.Key, traces []matrix.Matrix, publics [][]field.Elem) error {
	tb.Helper()
	p, err := stark.Prove(k, &stark.Witness{Traces: traces, Publics: publics}, stark.Options{Device: cpu, Plan: shard.DefaultPlan(), Force: true})
	if err != nil {
		tb.Fatalf("the prover would not go on: %v", err)
	}
	heights := make([]int, len(traces))
	for i, trace := range traces {
		heights[i] = ntt.Log(trace.Height())
	}
	b := codec.Format{Ext: k.Sys.Ext, Hash: k.Sys.Hash}.Encode(nil, p)
	return verifier.VerifyBytes(k.Sys, &verifier.Statement{LogHeights: heights, Publics: publics}, b, codec.MaxProofBytes)
}

// Nothing that a family must never prove can be proven, checked or not.
func TestNeverProvable(t *testing.T) {
	testenv.Long(t)
	force(t, gateScale(t))
}
