package offline

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
)

// The sizes that scripts/try_gpu.sh chooses must fit the GPU by the prover's own prediction.
func TestTryGPUChoosesSizesThatFit(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		testenv.SkipMissing(t, "bash is not installed")
	}
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	benchmark, err := circuit.BenchmarkByName("poseidon2")
	check(err)
	profile, err := soundness.ProfileByName("bench")
	check(err)
	built := benchmark.Build(field.KoalaBear)
	benchSystem, err := system.New(&built, field.ExtOf(field.KoalaBear, profile.Degree), merkle.Poseidon2, key.Params(profile), nil)
	check(err)
	footprint := func(s *system.System, logHeights ...int) int64 {
		return gpusize.Footprint(shard.NewJob(s, nil, shard.NewPrograms(s), logHeights, nil, shard.DefaultPlan()))
	}
	const mib = 1 << 20
	for name, model := range map[string]struct {
		memory, buffer int64
		benchRows      int
	}{
		"T4":                   {14912 * mib, 0, 20},
		"T4 through OpenCL":    {14912 * mib, 14912 * mib / 4, 18},
		"20 GB through OpenCL": {20040 * mib, 20040 * mib / 4, 18},
		"24 GB through OpenCL": {24080 * mib, 24080 * mib / 4, 19},
		"24 GB":                {24080 * mib, 0, 20},
		"8 GB":                 {7980 * mib, 0, 19},
		"2 GB through OpenCL":  {1990 * mib, 1990 * mib / 4, 15},
		"H100":                 {81000 * mib, 0, 20},
	} {
		usableBytes := gpu.UsableBytes(gpu.Info{MemoryBytes: model.memory, BufferBytes: model.buffer})
		answer, largest := fmt.Sprintf("\"usable_memory_bytes\": %d\n", usableBytes), usableBytes
		if model.buffer > 0 {
			answer, largest = fmt.Sprintf("\"buffer_bytes\": %d,\n%s", model.buffer, answer), model.buffer
		}
		script := exec.Command("bash", "../../../../scripts/try_gpu.sh", "sizes")
		script.Stdin = strings.NewReader(answer)
		out, err := script.Output()
		check(err)
		var benchRows, sampleRows, sampleColumns int
		_, err = fmt.Sscan(string(out), &benchRows, &sampleRows, &sampleColumns)
		check(err)

		need := footprint(benchSystem, benchmark.LogHeights(benchRows)...)
		extension := 4 * int64(built.Tables[0].Width) << (benchRows + profile.LogBlowup)
		if benchRows != model.benchRows || need > usableBytes || extension > largest {
			t.Errorf("%s: the benchmark has 2^%d rows, want 2^%d; it needs %d of %d MiB, and a buffer of %d of %d MiB",
				name, benchRows, model.benchRows, need/mib, usableBytes/mib, extension/mib, largest/mib)
		}
		for columns, hiding := range map[int]bool{sampleColumns: false, sampleColumns / 2: true} {
			sample, err := sampleSystem(field.BabyBear, columns, hiding)
			check(err)
			if need := footprint(sample, sampleRows); need > largest {
				t.Errorf("%s: the sample of 2^%d rows and %d columns needs %d of %d MiB", name, sampleRows, columns, need/mib, largest/mib)
			}
		}
	}
}
