package steps

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/feed"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
)

// benchmarkSystem returns a benchmark of one table as a user's circuit, at blow-up 2.
func benchmarkSystem(t *testing.T, name string, logRows int) *system.System {
	b, err := circuit.BenchmarkByName(name)
	must(t, err)
	c, params := b.Build(field.KoalaBear), fri.Params{LogBlowup: 1, MaxLogArity: 3, NumQueries: 100}
	packed := lookup.Pack(&c, []lookup.Rules{{LogHeight: logRows}})
	s, err := system.NewCustom(packed, field.KoalaBear4, merkle.Keccak, params, system.DefaultProtocol(merkle.Keccak, params))
	must(t, err)
	return s
}

// A wide table needs little more GPU memory than its extension. At blow-up 2, a whole copy by rows would add half.
// The gate checks elsewhere that proofs stay within their Footprint.
func TestFootprintOfWideTables(t *testing.T) {
	const maxShare = 1.2
	for _, name := range []string{"keccak-f", "poseidon2"} {
		for _, logRows := range []int{14, 17, 20} {
			s := benchmarkSystem(t, name, logRows)
			extension := 4 * int64(s.Circuit.Tables[0].Width) << (logRows + s.FRI.LogBlowup)
			need := gpusize.Footprint(shard.NewJob(s, nil, shard.NewPrograms(s), []int{logRows}, nil, shard.DefaultPlan()))
			if need < extension || float64(need) > maxShare*float64(extension) {
				t.Errorf("%s, 2^%d rows: %d MiB for an extension of %d MiB", name, logRows, need>>20, extension>>20)
			}
			if planned := gpusize.Planned(s, []int{logRows}); planned < need || logRows > 14 && float64(planned) > maxShare*float64(need) {
				t.Errorf("%s, 2^%d rows: %d MiB are planned for %d MiB", name, logRows, planned>>20, need>>20)
			}
		}
	}
}

// traced returns the calls that the stand-in gets during a function.
func traced(t *testing.T, do func()) []feed.Call {
	var trace func(path string) int32
	must(t, driver.Bind("libcuda.so.1", map[string]any{"standInTrace": &trace}))
	path := filepath.Join(t.TempDir(), "trace")
	trace(path)
	do()
	trace("")
	text, err := os.ReadFile(path)
	must(t, err)
	calls, err := feed.Parse(string(text))
	must(t, err)
	return calls
}

// tracedProof returns the calls for a proof of a benchmark, of which the stand-in has all shards.
func tracedProof(t *testing.T, name string, s *system.System, logRows, logShards int) []feed.Call {
	d, k := open(t), stark.NewKey(s, cpu)
	defer k.Release()
	b, err := circuit.BenchmarkByName(name)
	must(t, err)
	traces, publics, err := b.Sample(field.KoalaBear, logRows, 2)
	must(t, err)
	must(t, d.CheckOnce(field.KoalaBear))
	o := stark.Options{Device: cpu, Plan: shard.Plan{LogShards: logShards, LogCrown: 5, LogGather: 5, Even: logShards > 0}, Accelerator: d}
	if logShards > 0 { // The participant then gets its steps as in a split.
		o.Runner = func(_ *shard.Job, own shard.Participant) shard.Runner { return shard.LocalOf(own) }
	}
	calls := traced(t, func() { _, err = stark.Prove(k, &stark.Witness{Traces: traces, Publics: publics}, o) })
	must(t, err)
	wantOnGPU(t, d, name)
	return calls
}

// launchesGate bounds the instructions of the Keccak AIR's quotient, and the cost of 32 shards, for a short table.
// TestEachLaunchFillsAGPU checks the launches for a tall table.
func launchesGate(t *testing.T) {
	const (
		logRows, logShards = 8, 5

		maxInstructions = 850_000 // A kernel with one row for each item needs two million.
		maxShardsRatio  = 1.3
		maxCopiesRatio  = 1.7 // In a split, the quotient also travels to the host and back.
	)
	s := benchmarkSystem(t, "keccak-f", logRows)
	whole, cut := tracedProof(t, "keccak-f", s, logRows, 0), tracedProof(t, "keccak-f", s, logRows, logShards)
	var instructions int64
	for _, c := range whole {
		if c.Kernel == "quotient" {
			instructions += c.Work.Instructions
		}
	}
	perRow := instructions >> (logRows + s.Layout.Tables[0].LogChunks)
	fmt.Printf("gpu-quotient keccak_instructions_per_row=%d\n", perRow)
	if perRow == 0 || perRow > maxInstructions {
		t.Errorf("the limit is %d instructions for a row", maxInstructions)
	}
	kernels := map[string]bool{}
	for _, c := range slices.Concat(whole, cut) {
		kernels[c.Kernel] = true
	}
	one, many := feed.Count(whole, kernels), feed.Count(cut, kernels)
	launches := float64(many.Launches) / float64(one.Launches)
	work := float64(many.Instructions) / float64(one.Instructions)
	traffic := float64(many.KernelBytes) / float64(one.KernelBytes)
	copies := float64(many.UpBytes+many.DownBytes) / float64(one.UpBytes+one.DownBytes)
	fmt.Printf("gpu-shards launches=%.2f instructions=%.2f traffic=%.2f copies=%.2f\n", launches, work, traffic, copies)
	if max(launches, work, traffic) > maxShardsRatio || copies > maxCopiesRatio {
		t.Errorf("32 shards may cost %g times as much as one, and copy %g times as much", maxShardsRatio, maxCopiesRatio)
	}
}
