package engine

import (
	"bytes"
	"fmt"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
)

// TestManyThreads proves a benchmark circuit and a hiding circuit with 64 threads, in every mode of one process, and
// compares the bytes with those of one thread. The script .ci/race runs it on 64 processors.
func TestManyThreads(t *testing.T) {
	testenv.Long(t)
	const threads, logRows = 64, 10 // the fewest rows that are extended in blocks
	benchmark, err := circuit.BenchmarkByName("p2-lookups")
	if err != nil {
		t.Fatal(err)
	}
	profile, err := soundness.ProfileByName("bench")
	if err != nil {
		t.Fatal(err)
	}
	s, err := system.New(new(benchmark.Build(field.KoalaBear)), field.KoalaBear4, merkle.Keccak, key.Params(profile), nil)
	if err != nil {
		t.Fatal(err)
	}
	benchmarkKey := stark.NewKey(s, device.NewCPU(2))
	defer benchmarkKey.Release()
	const width = 20
	hiding := cubic(t, merkle.Keccak, width, 2, 2)

	for name, prove := range map[string]func(o stark.Options) ([]byte, error){
		"benchmark": func(o stark.Options) ([]byte, error) {
			traces, publics, err := benchmark.Sample(field.KoalaBear, logRows, o.Device.Workers())
			if err != nil {
				return nil, err
			}
			o.Consume = true
			return ProveUnchecked(benchmarkKey, &stark.Witness{Traces: traces, Publics: publics}, o)
		},
		"hiding": func(o stark.Options) ([]byte, error) {
			st := &verifier.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}}
			traces := []matrix.Matrix{matrix.GetZero(1<<logRows, width)}
			o.Consume = true
			return ProveUnchecked(hiding.Key, NewWitnessOn(o.Device, hiding.Sys, st, traces, &[mask.SeedBytes]byte{1}), o)
		},
	} {
		want, err := prove(stark.Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan()})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		cut := shard.Plan{LogShards: 1, LogCrown: 8, LogGather: 8}
		for _, o := range []stark.Options{{Plan: shard.DefaultPlan()}, {Plan: cut, Frugal: true}, {Plan: cut, Participants: 2}} {
			t.Run(fmt.Sprintf("%s/frugal=%v/participants=%d", name, o.Frugal, o.Participants), func(t *testing.T) {
				o.Device = device.NewCPU(threads)
				if got, err := prove(o); err != nil || !bytes.Equal(got, want) {
					t.Errorf("the proof differs from that of one thread (error: %v)", err)
				}
			})
		}
	}
}
