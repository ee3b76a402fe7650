package engine

import (
	"bytes"
	"fmt"
	"runtime"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

// cubic is a hiding circuit in which every second column is the cube of the column before it. The first
// columns are also sent and received on a bus. A trace of zeros satisfies it.
func cubic(tb testing.TB, hash merkle.Kind, width, lookups, logBlowup int) *Key {
	f := field.KoalaBear
	b := air.NewBuilder(f, "cubic", width, 0)
	for c := 1; c < width; c += 2 {
		b.AssertEqual(b.Next(c), b.Main(c-1).Square().Mul(b.Main(c-1)))
	}
	for c := range lookups {
		b.Send("bus", b.Const(1), 1, b.Main(c))
		b.Provide("bus", b.Const(1), b.Main(c))
	}
	params := fri.Params{LogBlowup: logBlowup, MaxLogArity: 1, NumQueries: 48}
	p := system.DefaultProtocol(hash, params)
	p.Format, p.Hiding = system.Format08, system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
	packed := lookup.Pack(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}, []lookup.Rules{{HintRaises: true, Hiding: true}})
	s, err := system.NewCustom(packed, field.KoalaBear4, hash, params, p)
	if err != nil {
		tb.Fatal(err)
	}
	c, err := NewKey(s, device.NewCPU(1))
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(c.Release)
	return c
}

// proveLocally proves as on a user's machine, with a plan that has the options' mode. It uses the traces up.
func proveLocally(k *Key, st *verifier.Statement, traces []matrix.Matrix, seed *[mask.SeedBytes]byte, o Options) ([]byte, error) {
	job := Job{Key: k, Policy: Local, Statement: st, Traces: NewOwnedTraces(traces), Seed: seed, Plan: &ProvingPlan{Mode: Mode{Frugal: o.Frugal}}}
	defer job.Traces.Release()
	return job.Prove(o)
}

// BenchmarkHiding proves at the high blow-ups that hiding circuits usually have, on one thread.
func BenchmarkHiding(b *testing.B) {
	for _, hash := range []merkle.Kind{merkle.Keccak, merkle.Poseidon2W16} {
		for _, shape := range []struct{ logRows, width, lookups, logBlowup int }{{14, 261, 0, 4}, {17, 50, 4, 3}, {13, 100, 2, 5}, {7, 261, 0, 4}} {
			b.Run(fmt.Sprintf("%s/2^%dx%d/blowup-%d", hash, shape.logRows, shape.width, 1<<shape.logBlowup), func(b *testing.B) {
				c := cubic(b, hash, shape.width, shape.lookups, shape.logBlowup)
				st := &verifier.Statement{LogHeights: []int{shape.logRows}, Publics: [][]field.Elem{nil}}
				for b.Loop() {
					traces := []matrix.Matrix{matrix.GetZero(1<<shape.logRows, shape.width)}
					if _, err := proveLocally(c, st, traces, &[mask.SeedBytes]byte{}, Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan()}); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}

func TestZeroDevicesProveACircuit(t *testing.T) {
	const logRows, width = 7, 4
	c := cubic(t, merkle.Keccak, width, 2, 2)
	st := &verifier.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}}
	seed := &[mask.SeedBytes]byte{1}
	traces := func() []matrix.Matrix { return []matrix.Matrix{matrix.GetZero(1<<logRows, width)} }
	want, err := proveLocally(c, st, traces(), seed, Options{Device: device.NewCPU(2), Plan: shard.DefaultPlan()})
	if err != nil {
		t.Fatal(err)
	}
	job := Job{Key: c, Policy: Tenant, Traces: LentTraces(traces()), Statement: st, Seed: seed}
	for name, dev := range map[string]device.Device{"no device": nil, "nil CPU": (*device.CPU)(nil), "zero CPU": new(device.CPU)} {
		if dev != nil && dev.Workers() != runtime.GOMAXPROCS(0) {
			t.Errorf("%s: %d workers, want one for each core", name, dev.Workers())
		}
		o := Options{Device: dev}
		if got, err := proveLocally(c, st, traces(), seed, o); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: the proof with a plan differs: %v", name, err)
		}
		if got, err := job.Prove(o); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: the proof without a plan differs: %v", name, err)
		}
	}
	if err := Diagnose(c.Sys, &verifier.Statement{Publics: st.Publics}, traces(), nil); err != nil {
		t.Errorf("the diagnosis of valid traces without stated heights: %v", err)
	}
}

func TestEmptyTracesAreRefused(t *testing.T) {
	c, seed := cubic(t, merkle.Keccak, 4, 2, 2), &[mask.SeedBytes]byte{1}
	st := &verifier.Statement{LogHeights: []int{6}, Publics: [][]field.Elem{nil}}
	if _, err := proveLocally(c, st, []matrix.Matrix{{}}, seed, Options{}); err == nil {
		t.Error("an empty trace is proved")
	}
	if _, err := proveLocally(c, new(verifier.Statement), nil, seed, Options{}); err == nil {
		t.Error("an empty statement is proved")
	}
	if Diagnose(c.Sys, new(verifier.Statement), nil, nil) == nil {
		t.Error("an empty statement passes the diagnosis")
	}
}
