package gpu

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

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

// modelledTime is the time of all launches and copies in the model, one after another.
func modelledTime(calls []feed.Call) (sum time.Duration) {
	for _, c := range calls {
		if c.Kind == "launch" || c.Kind == "up" || c.Kind == "down" {
			sum += feed.H200.Time(c)
		}
	}
	return sum
}

// scaledTime is the modelled time of other launches of a kernel, whose threads each do as much as in its first call.
func scaledTime(calls []feed.Call, kernel string, grids map[string][]int) (sum time.Duration) {
	each := calls[slices.IndexFunc(calls, func(c feed.Call) bool { return c.Kernel == kernel })].Work.Longest
	for _, threads := range grids[kernel] {
		sum += feed.H200.Time(feed.Call{Work: feed.Work{Instructions: int64(threads) * each, Longest: each}})
	}
	return sum
}

// launchesGate bounds the instructions and the modelled time of the Keccak AIR's quotient, and the cost of 32 shards. The
// stand-in proves a short table. The figures for a tall table combine its counts with the launches for that table.
func launchesGate(t *testing.T) {
	const (
		logRows, logTallRows, logShards = 8, 17, 5

		maxInstructions = 1_000_000 // half of what a kernel with one row for each item needs
		maxQuotientTime = 9 * time.Millisecond
		maxShardsRatio  = 1.3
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
	tallWhole, tallCut := launchSizesOf(t, s, logTallRows, 0, 1), launchSizesOf(t, s, logTallRows, logShards, 1<<logShards)
	quotientTime := scaledTime(whole, "quotient", tallWhole)
	fmt.Printf("gpu-quotient keccak_instructions_per_row=%d modelled_ms=%.1f\n", perRow, 1e3*quotientTime.Seconds())
	if perRow == 0 || perRow > maxInstructions || quotientTime > maxQuotientTime {
		t.Errorf("the limits are %d instructions for a row, and %v", maxInstructions, maxQuotientTime)
	}
	seconds := func(grids map[string][]int) float64 {
		return (scaledTime(whole, "leaves", grids) + scaledTime(whole, "nodes", grids) + scaledTime(whole, "quotient", grids)).Seconds()
	}
	short, tall := modelledTime(cut).Seconds()/modelledTime(whole).Seconds(), seconds(tallCut)/seconds(tallWhole)
	fmt.Printf("gpu-shards short=%.2f tall=%.2f\n", short, tall)
	if max(short, tall) > maxShardsRatio {
		t.Errorf("32 shards may take %g times as long as one", maxShardsRatio)
	}
}
