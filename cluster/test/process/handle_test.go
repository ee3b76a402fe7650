//go:build linux

package process

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"

	"rpp-node/prover/testenv"
	"rpp-node/prover/testenv/paired"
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

// handleFleet has a Rust program set up and prove a hiding shape H. Plonky3 is compiled for this CPU.
type handleFleet struct {
	*heavyFleet
	shapeH func() *exec.Cmd
}

const preprocessedColumns = "200"

func newHandleFleet(t *testing.T) *handleFleet {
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
	return &handleFleet{h, h.program}
}

func (h *handleFleet) command(args ...string) *exec.Cmd {
	cmd := h.shapeH()
	cmd.Args, cmd.Env = append(cmd.Args, args...), append(cmd.Env, "RPP_FALLBACK=off")
	return cmd
}

func (h *handleFleet) handleFile() string { return filepath.Join(h.dir, "handle") }

func (h *handleFleet) setUp(args ...string) callerRun {
	cmd := h.command(append(args, "--preprocessed", preprocessedColumns, "--proofs", "0")...)
	output, err := cmd.CombinedOutput()
	if err != nil {
		h.t.Fatalf("%v: %s", err, output)
	}
	return h.callerRunOf(cmd, string(output))
}

// lightSetUp writes a new handle, whose key must equal that of Plonky3's set-up.
func (h *handleFleet) lightSetUp(plonky3 callerRun) callerRun {
	h.must(os.RemoveAll(h.handleFile()))
	light := h.setUp("--handle", h.handleFile())
	if light.key == "" || light.key != plonky3.key {
		h.t.Fatalf("the light set-up gives %q, but Plonky3 gives %q", light.key, plonky3.key)
	}
	return light
}

func (h *handleFleet) call(args ...string) callerRun {
	cmd := h.command(args...)
	h.program = func() *exec.Cmd { return cmd }
	return h.callerRunOf(cmd, h.prove(nil).output)
}

func (h *handleFleet) callWithHandle() callerRun {
	return h.call("--preprocessed", preprocessedColumns, "--handle", h.handleFile())
}

// TestHandleGate compares the key and the memory of the light set-up with those of Plonky3's set-up, and has two later
// processes prove with its handle on two workers.
func TestHandleGate(t *testing.T) {
	testenv.Gate(t, "gate-shards")
	const mostMemory = 0.25
	h := newHandleFleet(t)
	plonky3 := h.setUp()
	light := h.lightSetUp(plonky3)
	h.addWorkers(2, 4<<30)
	first := h.callWithHandle()
	later := h.callWithHandle()

	// Plonky3's set-up alone needs less memory than a program that goes on to prove.
	memory := float64(max(light.peakMiB, first.peakMiB, later.peakMiB)) / float64(plonky3.peakMiB)
	fmt.Printf("handle memory=%.2f plonky3_mib=%d light_mib=%d first_mib=%d later_mib=%d\n", memory, plonky3.peakMiB, light.peakMiB, first.peakMiB, later.peakMiB)
	if testenv.FullSize(t) && memory > mostMemory {
		t.Errorf("the limit is %v of Plonky3's memory", mostMemory)
	}
}

// TestMeasureHandle compares the CPU time of the light set-up with that of Plonky3's set-up, and the CPU time of a later
// process with that of the same call without preprocessed columns.
func TestMeasureHandle(t *testing.T) {
	paired.Only(t)
	h := newHandleFleet(t)
	sample := func(name, side string, run callerRun) paired.Times {
		paired.Record(t, side+"-peak", float64(run.peakMiB<<20))
		return paired.Times{name: run.cpu}
	}
	plonky3 := h.setUp()
	paired.Run(t,
		func() paired.Times { return sample("set-up", "light", h.lightSetUp(plonky3)) },
		func() paired.Times { return sample("set-up", "plonky3", h.setUp()) })

	h.addWorkers(2, 4<<30)
	first := h.callWithHandle()
	paired.Record(t, "first", first.cpu.Seconds())
	paired.Record(t, "first-peak", float64(first.peakMiB<<20))
	plain := func() callerRun { return h.call("--preprocessed", "0") }
	plain() // The first call registers the circuit.
	paired.Run(t,
		func() paired.Times { return sample("call", "later", h.callWithHandle()) },
		func() paired.Times { return sample("call", "plain", plain()) })
}
