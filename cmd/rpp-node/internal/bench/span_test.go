package bench

import (
	"cmp"
	"fmt"
	"math"
	"runtime"
	"slices"
	"testing"
	"time"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/circuit"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/memory"
	"rpp-node/prover/proving"
	"rpp-node/prover/shard"
	"rpp-node/prover/span"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/testenv"
)

// TestSpanGate checks the work/span of large proofs. At full size, which needs two idle cores, it
// also checks that the model predicts the speed-up from one thread to two.
func TestSpanGate(t *testing.T) {
	testenv.Gate(t, "gate-span")
	memory.UseClock(time.Now) // as the program does
	// A shared machine can slow one run by more than the tolerance, so the fastest run of each kind counts.
	const tolerance, rounds = 0.10, 9
	for _, c := range []struct {
		name  string
		least float64
		timed bool
		proof func(*testing.T, *device.CPU) wholeProof
	}{
		{"state/block-512", 40, true, blockProof},
		{"poseidon2-2^17", 100, false, poseidon2Proof(17)}, // timing it would take more than a minute
		{"poseidon2-2^15", 40, true, poseidon2Proof(15)},
	} {
		t.Run(c.name, func(t *testing.T) {
			two := device.NewCPU(2)
			proof := c.proof(t, two)
			check(t, proof.run(two))
			record := func(workers int) span.Task {
				rec, err := proof.record(workers)
				check(t, err)
				return rec.Whole()
			}
			timed := c.timed && testenv.FullSize(t) && runtime.GOMAXPROCS(0) >= 2
			var works, alone, together []float64
			var recordings []span.Task
			for len(works) == 0 || timed && len(works) < rounds {
				// The recording of one worker is an ordinary proof, because it has no parallel loops.
				start := time.Now()
				works = append(works, millis(record(1).Work()))
				if alone = append(alone, output.MillisSince(start)); timed {
					start = time.Now()
					check(t, proof.run(two))
					together = append(together, output.MillisSince(start))
					recordings = append(recordings, record(2))
				}
			}
			work, longest := slices.Min(works), millis(record(slices.Max(modelledCores)).Span())
			line := fmt.Sprintf("span proof=%s work_ms=%.0f span_ms=%.1f ratio=%.0f least=%.0f", c.name, work, longest, work/longest, c.least)
			if work/longest < c.least {
				t.Errorf("work/span is %.1f, want at least %.0f", work/longest, c.least)
			}
			if timed {
				fastest := slices.MinFunc(recordings, func(a, b span.Task) int { return cmp.Compare(a.Work(), b.Work()) })
				model, real := predictSpeedUp(work, fastest, 2).SpeedUp, slices.Min(alone)/slices.Min(together)
				line += fmt.Sprintf(" predicted_2=%.2f measured_2=%.2f", model, real)
				if math.Abs(model/real-1) > tolerance {
					t.Errorf("the model predicts a speed-up of %.2f on two threads, but one thread took %.0f ms and two took %.0f ms; both cores must be idle", model, alone, together)
				}
			}
			fmt.Println(line)
		})
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// blockProof is a production proof of a full state/block-512.
func blockProof(t *testing.T, dev *device.CPU) wholeProof {
	f, err := circuit.ByName("state")
	check(t, err)
	v, err := f.Variant("block-512")
	check(t, err)
	w, err := f.SampleOf(circuit.SampleOptions{Variant: v.Name, Size: v.Capacity, Seed: 1})
	check(t, err)
	profile, hash, err := cli.ProfileAndHash("production", "poseidon2")
	check(t, err)
	vk, pk, err := keycmd.ProvingKey(v, profile, hash, 0, "", dev)
	check(t, err)
	t.Cleanup(pk.Release)
	return familyProof(f.Name, w.Binary(), &proving.Keys{VK: vk, PK: pk}, 0)
}

// poseidon2Proof is the proof of 'rpp-node bench --circuit poseidon2 --log-rows N'.
func poseidon2Proof(logRows int) func(*testing.T, *device.CPU) wholeProof {
	return func(t *testing.T, dev *device.CPU) wholeProof {
		b, err := circuit.BenchmarkByName("poseidon2")
		check(t, err)
		profile, hash, err := cli.ProfileAndHash("bench", "poseidon2")
		check(t, err)
		s, err := system.New(new(b.Build(field.KoalaBear)), field.ExtOf(field.KoalaBear, profile.Degree), hash, key.Params(profile), nil)
		check(t, err)
		return benchmarkProof(b, stark.NewKey(s, dev), b.LogHeights(logRows), proving.Options{Plan: shard.DefaultPlan()})
	}
}
