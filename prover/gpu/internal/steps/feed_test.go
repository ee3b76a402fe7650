package steps

import (
	"bytes"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/circuittest/small"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/feed"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
)

// The limits for a warm proof of state/block-512.
const (
	maxBlocking  = 40
	maxUpBytes   = 90e6
	maxDownBytes = 3e6
	maxNTTBytes  = 4e9
)

// feeding makes one proof over and over on the stand-in.
type feeding struct {
	*testing.T
	gpu     *Device
	keys    *family.Keys
	spec    *spec.Spec
	witness []byte
	plan    shard.Plan
	tape    func(path string, replay int32) int32 // a function of the stand-in
}

func newFeeding(t *testing.T) *feeding {
	f := &feeding{T: t, gpu: open(t), plan: shard.DefaultPlan()}
	must(t, driver.Bind("libcuda.so.1", map[string]any{"standInTape": &f.tape}))
	var s sample
	if testenv.FullSize(t) {
		family, err := circuit.ByName("state")
		must(t, err)
		chain := uint64(small.Chain)
		w, err := family.SampleOf(circuit.SampleOptions{Variant: "block-512", Seed: 1, Chain: &chain})
		must(t, err)
		s = sampleOf(t, "state", w.Binary(), "production", merkle.Poseidon2)
	} else {
		s, f.plan = smallest(t, "state", "fast", merkle.Keccak), lowCrown
	}
	var err error
	f.keys = s.keys
	f.spec, f.witness, err = s.Spec(s.keys.VK, small.Chain)
	must(t, err)
	return f
}

// prove goes from the bytes of the witness to the bytes of the proof.
func (f *feeding) prove(a shard.Accelerator) []byte {
	made, err := family.Make(f.keys, f.spec, f.witness, engine.Options{Device: cpu, Plan: f.plan, Accelerator: a, KeepMemory: true})
	must(f.T, err)
	return made.File.Encode()
}

// measure makes the proof on the GPU, and returns the calls of the driver.
func (f *feeding) measure(want []byte) []feed.Call {
	var got []byte
	f.gpu.samples = 0 // A replay must audit the same leaves as the recorded proof.
	calls := traced(f.T, func() { got = f.prove(f.gpu) })
	u, n := f.gpu.Usage(), feed.Count(calls, nil)
	if !bytes.Equal(got, want) || u.Tasks == 0 || u.Fallbacks > 0 {
		f.Fatalf("the GPU has not made the CPU's proof: %+v", u)
	}
	if u.Launches != n.Launches || u.Uploaded != n.UpBytes || u.Downloaded != n.DownBytes {
		f.Errorf("the device reports %+v, but the stand-in counts %+v", u, n)
	}
	return calls
}

// warmUp has the stand-in execute a proof, and record its results and the counts of its kernels. For later proofs it
// replays both. A replay fails if the launches and downloads do not match
// the recording. warmUp returns the proof.
func (f *feeding) warmUp() (want []byte) {
	tape := filepath.Join(f.TempDir(), "tape")
	want = f.prove(residentsOnly{f.gpu}) // The recorded proof then has the launches of a warm proof.
	f.gpu.Usage()
	f.tape(tape, 0)
	f.Cleanup(func() { f.tape("", 0) })
	f.measure(want)
	f.tape(tape, 1)
	return want
}

// feedGate counts the waits, the copies and the memory traffic of a warm proof.
func feedGate(t *testing.T) {
	f := newFeeding(t)
	warm := f.measure(f.warmUp())
	n := feed.Count(warm, kernelsOf(t, nttModule.over(field.KoalaBear)))
	t.Logf("%+v", n)
	f.logKernels(warm)
	fmt.Printf("gpu-feed blocking=%d up_mb=%.1f down_mb=%.1f ntt_gb=%.2f\n", n.Blocking, float64(n.UpBytes)/1e6, float64(n.DownBytes)/1e6, float64(n.KernelBytes)/1e9)
	if n.Blocking > maxBlocking || n.Allocations > 0 || n.KernelBytes == 0 {
		t.Errorf("%+v; a warm proof must run NTTs, allocate nothing, and block at most %d times", n, maxBlocking)
	}
	if testenv.FullSize(t) && (n.UpBytes > maxUpBytes || n.DownBytes > maxDownBytes || n.KernelBytes > maxNTTBytes) {
		t.Errorf("the limits are up_mb=%g down_mb=%g ntt_gb=%g", maxUpBytes/1e6, maxDownBytes/1e6, maxNTTBytes/1e9)
	}
}

// logKernels shows where the traffic and the instructions of a proof come from.
func (f *feeding) logKernels(calls []feed.Call) {
	byKernel := map[string][]feed.Call{}
	for _, c := range calls {
		if c.Kind == "launch" {
			byKernel[c.Kernel] = append(byKernel[c.Kernel], c)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byKernel)) {
		n := feed.Count(byKernel[name], map[string]bool{name: true})
		f.Logf("%s: %d launches, %d million instructions, %d MB", name, n.Launches, n.Instructions/1e6, n.KernelBytes/1e6)
	}
}
