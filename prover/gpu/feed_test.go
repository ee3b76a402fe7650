package gpu

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/circuittest/small"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/feed"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/span"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/platform/testenv/paired"
)

// The limits for a warm proof of state/block-512, and the machine that is simulated.
const (
	maxBlocking  = 40
	maxUpBytes   = 90e6
	maxDownBytes = 3e6
	maxNTTBytes  = 4e9
	baseRelease  = "37d3f8c"

	hostCores, proofsInFlight = 8, 4
	// referenceTime defines the simulated CPU, which resembles a Zen 3 core at 3 GHz: the host's CPU time for
	// this proof in baseRelease. That program never changes, so scaling by it cannot hide a slower prover.
	referenceTime = 100 * time.Millisecond
)

// feeding makes one proof over and over on the stand-in.
type feeding struct {
	*testing.T
	gpu     *Device
	keys    *family.Keys
	spec    *spec.Spec
	witness []byte
	plan    shard.Plan

	// These are functions of the stand-in.
	hostTime func() time.Duration
	trace    func(path string) int32
	tape     func(path string, replay int32) int32
}

func newFeeding(t *testing.T) *feeding {
	f := &feeding{T: t, gpu: open(t), plan: shard.DefaultPlan()}
	must(t, driver.Bind("libcuda.so.1", map[string]any{"standInHostTime": &f.hostTime, "standInTrace": &f.trace, "standInTape": &f.tape}))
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
func (f *feeding) prove(host *device.CPU, a shard.Accelerator) []byte {
	made, err := family.Make(f.keys, f.spec, f.witness, engine.Options{Device: host, Plan: f.plan, Accelerator: a, KeepMemory: true})
	must(f.T, err)
	return made.File.Encode()
}

// loopClock notes when each outermost loop begins.
type loopClock struct {
	*span.Recorder
	now    func() time.Duration
	depth  int
	begins []time.Duration
}

func (c *loopClock) Run(n int, task func(i int)) {
	if c.depth == 0 {
		c.begins = append(c.begins, c.now())
	}
	c.depth++
	c.Recorder.Run(n, task)
	c.depth--
}

// measure makes the proof on the GPU, and records the host's tasks and the calls of the driver.
func (f *feeding) measure(want []byte) (p feed.Proof) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // Work on other goroutines then counts as serial.
	path, clock := filepath.Join(f.TempDir(), "trace"), &loopClock{now: f.hostTime}
	var got []byte
	f.gpu.samples = 0 // A replay must audit the same leaves as the recorded proof.
	var turns []feed.Call
	f.gpu.Share(proofsInFlight, func() func() {
		turns = append(turns, feed.Call{At: f.hostTime(), Kind: feed.TakeTurn})
		return func() { turns = append(turns, feed.Call{At: f.hostTime(), Kind: feed.GiveTurn}) }
	})
	f.trace(path)
	p.Host = span.Record(f.hostTime, func(r *span.Recorder) {
		clock.Recorder = r
		got = f.prove(device.NewRecorded(hostCores, clock), f.gpu)
		p.Ends = append(clock.begins, f.hostTime())
	}).Whole()
	f.trace("")
	text, err := os.ReadFile(path)
	must(f.T, err)
	p.Calls, err = feed.Parse(string(text))
	must(f.T, err)
	p.Calls = append(p.Calls, turns...)
	slices.SortStableFunc(p.Calls, func(a, b feed.Call) int { return cmp.Compare(a.At, b.At) })
	u, n := f.gpu.Usage(), feed.Count(p.Calls, nil)
	if !bytes.Equal(got, want) || u.Tasks == 0 || u.Fallbacks > 0 {
		f.Fatalf("the card has not made the CPU's proof: %+v", u)
	}
	if u.Launches != n.Launches || u.Uploaded != n.UpBytes || u.Downloaded != n.DownBytes {
		f.Errorf("the device reports %+v, but the stand-in counts %+v", u, n)
	}
	return p
}

// release builds testdata/hosttime in the source of baseRelease. It returns a function that makes a warm proof
// with that program, on a GPU that takes no time, and returns the host's CPU time. The program records
// its tape in the background until the function is first called.
func (f *feeding) release() func() time.Duration {
	dir := f.TempDir()
	must(f.T, os.WriteFile(filepath.Join(dir, "witness"), f.witness, 0o600))
	must(f.T, os.CopyFS(filepath.Join(dir, "prover/gpu/hosttime"), os.DirFS("testdata/hosttime")))
	build := exec.Command("sh", "-c", `git -C ../.. archive "$1" go.mod go.sum prover | tar -x -C "$0" && go build -C "$0" -trimpath ./prover/gpu/hosttime`, dir, baseRelease)
	if out, err := build.CombinedOutput(); err != nil {
		f.Fatalf("building %s, which a shallow clone lacks: %v\n%s", baseRelease, err, out)
	}
	command := func(mode string) *exec.Cmd {
		c := exec.CommandContext(f.Context(), "./hosttime", "witness", fmt.Sprint(small.Chain))
		c.Dir, c.Env, c.Stderr = dir, append(os.Environ(), "GOMAXPROCS=1", mode+"=tape"), os.Stderr
		return c
	}
	recorder, player := command("RECORD"), command("REPLAY")
	recorder.Stdin = strings.NewReader("\n")
	must(f.T, recorder.Start())
	in, err := player.StdinPipe()
	must(f.T, err)
	out, err := player.StdoutPipe()
	must(f.T, err)
	answers := bufio.NewReader(out)
	prove := func() (d time.Duration) {
		_, asked := fmt.Fprintln(in)
		_, answered := fmt.Fscanln(answers, &d)
		must(f.T, cmp.Or(asked, answered))
		return d
	}
	return func() time.Duration {
		if player.Process == nil {
			must(f.T, recorder.Wait())
			must(f.T, player.Start())
			f.Cleanup(func() { player.Wait() }) // The end of the test has killed it.
			prove()
		}
		return prove()
	}
}

// warmUp has the stand-in execute a proof, and record its results and the counts of its kernels. For later proofs it
// replays both, so that no kernel disturbs the host's caches. A replay fails if the launches and downloads do not match
// the recording. warmUp returns the proof.
func (f *feeding) warmUp() (want []byte) {
	tape := filepath.Join(f.TempDir(), "tape")
	want = f.prove(cpu, residentsOnly{f.gpu}) // The recorded proof then has the launches of a warm proof.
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
	n := feed.Count(warm.Calls, kernelsOf(t, source.NTT.For(field.KoalaBear5)))
	t.Logf("%+v", n)
	f.logKernels(warm.Calls)
	fmt.Printf("gpu-feed blocking=%d up_mb=%.1f down_mb=%.1f ntt_gb=%.2f\n", n.Blocking, float64(n.UpBytes)/1e6, float64(n.DownBytes)/1e6, float64(n.NTTBytes)/1e9)
	if n.Blocking > maxBlocking || n.Allocations > 0 || n.NTTBytes == 0 {
		t.Errorf("%+v; a warm proof must run NTTs, allocate nothing, and block at most %d times", n, maxBlocking)
	}
	if testenv.FullSize(t) && (n.UpBytes > maxUpBytes || n.DownBytes > maxDownBytes || n.NTTBytes > maxNTTBytes) {
		t.Errorf("the limits are up_mb=%g down_mb=%g ntt_gb=%g", maxUpBytes/1e6, maxDownBytes/1e6, maxNTTBytes/1e9)
	}
}

// TestMeasureHost times the host's part of a warm proof beside baseRelease, and simulates how busy it keeps a GPU.
// It runs again in a process that has the stand-in.
func TestMeasureHost(t *testing.T) {
	paired.Only(t)
	const standInVariable = "RPP_TEST_ON_STAND_IN"
	if os.Getenv(standInVariable) == "" {
		c := testenv.Command(t, os.Args[0], "-test.v", "-test.run=^TestMeasureHost$")
		c.Env = append(os.Environ(), "LD_LIBRARY_PATH="+testenv.CUDAStandIn(t), "RPP_TEST_GPU=cuda", standInVariable+"=1")
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	f := newFeeding(t)
	release := f.release()
	want := f.warmUp()
	f.measure(want)
	var proofs []feed.Proof
	var bases []time.Duration
	current := func() paired.Times {
		p := f.measure(want)
		proofs = append(proofs, p)
		return paired.Times{"work": p.Host.Work(), "span": p.Host.Span()}
	}
	base := func() paired.Times {
		took := release()
		bases = append(bases, took)
		return paired.Times{"work": took, "span": took}
	}
	paired.Run(t, current, base)
	for i, p := range proofs {
		scaled := feed.Simulate(p.Scaled(referenceTime.Seconds()/bases[i].Seconds()), feed.H200, hostCores, proofsInFlight)
		paired.Record(t, "modelled-busy", scaled.Busy)
		paired.Record(t, "turn-wait", scaled.TurnWait.Seconds())
		paired.Record(t, "unscaled-busy", feed.Simulate(p, feed.H200, hostCores, proofsInFlight).Busy)
	}
}

// logKernels shows where the traffic and the modelled time of a proof come from.
func (f *feeding) logKernels(calls []feed.Call) {
	byKernel := map[string][]feed.Call{}
	for _, c := range calls {
		if c.Kind == "launch" {
			byKernel[c.Kernel] = append(byKernel[c.Kernel], c)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byKernel)) {
		var took time.Duration
		var instructions, traffic int64
		for _, c := range byKernel[name] {
			took, instructions, traffic = took+feed.H200.Time(c), instructions+c.Work.Instructions, traffic+c.Work.Loaded+c.Work.Stored
		}
		f.Logf("%s: %d launches, %d million instructions, %d MB, modelled %v", name, len(byKernel[name]), instructions/1e6, traffic/1e6, took)
	}
}
