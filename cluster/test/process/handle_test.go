//go:build linux

package process

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"rpp-node/prover/testenv"
)

// callerRun is what one process of the program shape-h has cost, together with its engine.
type callerRun struct {
	cpu     time.Duration
	peakMiB int
	key     string
}

var printedKey, printedPeak = regexp.MustCompile(`(?m)^key \w+$`), regexp.MustCompile(`(?m)^peak (\d+) MiB`)

func (h *heavyFleet) callerRunOf(cmd *exec.Cmd, output string) callerRun {
	peak := printedPeak.FindStringSubmatch(output)
	if peak == nil {
		h.t.Fatalf("the program has printed no peak: %s", output)
	}
	mib, err := strconv.Atoi(peak[1])
	h.must(err)
	return callerRun{cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), mib, printedKey.FindString(output)}
}

// medianPair runs three pairs, and returns the pair with the median ratio of CPU times.
func medianPair(run func() (control, subject callerRun)) (control, subject callerRun, ratio float64) {
	var pairs [3][2]callerRun
	for i := range pairs {
		pairs[i][0], pairs[i][1] = run()
	}
	ratioOf := func(pair [2]callerRun) float64 { return pair[1].cpu.Seconds() / pair[0].cpu.Seconds() }
	slices.SortFunc(pairs[:], func(a, b [2]callerRun) int { return cmp.Compare(ratioOf(a), ratioOf(b)) })
	return pairs[1][0], pairs[1][1], ratioOf(pairs[1])
}

// TestHandleGate compares the light set-up of a hiding shape H with Plonky3's set-up, and has later processes prove with
// its handle on two workers. Plonky3 is compiled for this CPU.
func TestHandleGate(t *testing.T) {
	testenv.Gate(t, "gate-shards")
	const columns, mostMemory, mostSetUp, mostCall = "200", 0.25, 0.7, 1.3
	logRows := 15
	if !testenv.FullSize(t) {
		logRows = 11
	}
	t.Setenv("RUSTFLAGS", "-C target-cpu=native")
	if target := os.Getenv("CARGO_TARGET_DIR"); target != "" { // The other gates have other flags.
		t.Setenv("CARGO_TARGET_DIR", filepath.Join(target, "native"))
	}
	h := newHeavyFleet(t, program(t))
	h.useRustProgram("shape-h", []string{"-p", "rpp-p3-conformance", "--bin", "shape-h", "--no-default-features", "--features", "speed,parallel"},
		"--log-rows", fmt.Sprint(logRows), "--pow-bits", "0")
	base := h.program
	command := func(args ...string) *exec.Cmd {
		cmd := base()
		cmd.Args, cmd.Env = append(cmd.Args, args...), append(cmd.Env, "RPP_FALLBACK=off")
		return cmd
	}
	setUp := func(args ...string) callerRun {
		cmd := command(append(args, "--proofs", "0")...)
		output, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, output)
		}
		return h.callerRunOf(cmd, string(output))
	}
	prove := func(args ...string) callerRun {
		cmd := command(args...)
		h.program = func() *exec.Cmd { return cmd }
		return h.callerRunOf(cmd, h.prove(nil).output)
	}

	file := filepath.Join(h.dir, "handle")
	handle := []string{"--preprocessed", columns, "--handle", file}
	plonky3, light, setUpCPU := medianPair(func() (callerRun, callerRun) {
		h.must(os.RemoveAll(file))
		return setUp("--preprocessed", columns), setUp(handle...)
	})
	if light.key == "" || light.key != plonky3.key {
		t.Fatalf("the light set-up gives %q, but Plonky3 gives %q", light.key, plonky3.key)
	}
	h.addWorkers(2, 4<<30)
	first := prove(handle...)
	plain, later, callCPU := medianPair(func() (callerRun, callerRun) { return prove("--preprocessed", "0"), prove(handle...) })

	// Plonky3's set-up alone needs less memory than a program that goes on to prove.
	memory := float64(max(light.peakMiB, first.peakMiB, later.peakMiB)) / float64(plonky3.peakMiB)
	fmt.Printf("handle memory=%.2f set_up_cpu=%.2f call_cpu=%.2f", memory, setUpCPU, callCPU)
	for i, run := range []callerRun{plonky3, light, first, later, plain} {
		fmt.Printf(" %s=%.2fs/%dMiB", []string{"plonky3", "light", "first", "later", "plain"}[i], run.cpu.Seconds(), run.peakMiB)
	}
	fmt.Println()
	if testenv.FullSize(t) && (memory > mostMemory || setUpCPU > mostSetUp || callCPU > mostCall) {
		t.Errorf("the limits are %v of Plonky3's memory, %v of its CPU time, and %v of a call without preprocessed columns", mostMemory, mostSetUp, mostCall)
	}
}
