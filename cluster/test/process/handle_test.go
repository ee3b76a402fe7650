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

// A form is the flag of shape-h that selects how the set-up is kept.
type form string

const (
	asKey    form = "--key"
	asHandle form = "--handle"
)

func (h *handleFleet) file(f form) string { return filepath.Join(h.dir, "saved"+string(f)) }

func (h *handleFleet) setUp(args ...string) callerRun {
	cmd := h.command(append(args, "--preprocessed", preprocessedColumns, "--proofs", "0")...)
	output, err := cmd.CombinedOutput()
	if err != nil {
		h.t.Fatalf("%v: %s", err, output)
	}
	return h.callerRunOf(cmd, string(output))
}

// save writes a new key or handle.
func (h *handleFleet) save(f form) callerRun {
	h.must(os.RemoveAll(h.file(f)))
	return h.setUp(string(f), h.file(f))
}

// saveLike is like save, but requires the commitment of another set-up.
func (h *handleFleet) saveLike(f form, other callerRun) callerRun {
	run := h.save(f)
	if run.key == "" || run.key != other.key {
		h.t.Fatalf("%s gives %q instead of %q", f, run.key, other.key)
	}
	return run
}

func (h *handleFleet) call(args ...string) callerRun {
	cmd := h.command(args...)
	h.program = func() *exec.Cmd { return cmd }
	return h.callerRunOf(cmd, h.prove(nil).output)
}

func (h *handleFleet) callWith(f form) callerRun {
	return h.call("--preprocessed", preprocessedColumns, string(f), h.file(f))
}

// sample records the memory of a run, and returns its time.
func (h *handleFleet) sample(name, side string, run callerRun) paired.Times {
	paired.Record(h.t, side+"-peak", float64(run.peakMiB<<20))
	return paired.Times{name: run.cpu}
}

// TestHandleGate compares the commitment and the memory of a key with those of a handle and of Plonky3's set-up, and has
// later processes prove with the key and the handle on two workers.
func TestHandleGate(t *testing.T) {
	testenv.Gate(t, "gate-shards")
	const (
		mostMemory = 0.25
		// The peaks of equal runs differ on a busy machine. This allowance is less than one copy of the values.
		noiseMiB = 48
	)
	h := newHandleFleet(t)
	plonky3 := h.setUp()
	key, light := h.saveLike(asKey, plonky3), h.saveLike(asHandle, plonky3)
	h.addWorkers(2, 4<<30)
	first, later, withHandle := h.callWith(asKey), h.callWith(asKey), h.callWith(asHandle)

	// Plonky3's set-up alone needs less memory than a program that goes on to prove.
	memory := float64(max(key.peakMiB, light.peakMiB, first.peakMiB, later.peakMiB, withHandle.peakMiB)) / float64(plonky3.peakMiB)
	fmt.Printf("handle memory=%.2f plonky3_mib=%d key_mib=%d light_mib=%d first_mib=%d later_mib=%d later_handle_mib=%d\n",
		memory, plonky3.peakMiB, key.peakMiB, light.peakMiB, first.peakMiB, later.peakMiB, withHandle.peakMiB)
	if !testenv.FullSize(t) {
		return
	}
	if memory > mostMemory {
		t.Errorf("the limit is %v of Plonky3's memory", mostMemory)
	}
	if key.peakMiB > light.peakMiB+noiseMiB || later.peakMiB > withHandle.peakMiB+noiseMiB {
		t.Error("the key needs more memory than the handle")
	}
}

// TestMeasureHandle compares the CPU time of the light set-up with that of Plonky3's set-up, and the CPU time of a later
// process with that of the same call without preprocessed columns.
func TestMeasureHandle(t *testing.T) {
	paired.Only(t)
	h := newHandleFleet(t)
	plonky3 := h.setUp()
	paired.Run(t,
		func() paired.Times { return h.sample("set-up", "light", h.saveLike(asHandle, plonky3)) },
		func() paired.Times { return h.sample("set-up", "plonky3", h.setUp()) })

	h.addWorkers(2, 4<<30)
	first := h.callWith(asHandle)
	paired.Record(t, "first", first.cpu.Seconds())
	paired.Record(t, "first-peak", float64(first.peakMiB<<20))
	plain := func() callerRun { return h.call("--preprocessed", "0") }
	plain() // The first call registers the circuit.
	paired.Run(t,
		func() paired.Times { return h.sample("call", "later", h.callWith(asHandle)) },
		func() paired.Times { return h.sample("call", "plain", plain()) })
}

// TestMeasureKey compares a key with a handle: their set-ups, and later processes that load them and prove on a cluster.
func TestMeasureKey(t *testing.T) {
	paired.Only(t)
	h := newHandleFleet(t)
	first := h.save(asHandle)
	paired.Run(t,
		func() paired.Times { return h.sample("set-up", "key", h.saveLike(asKey, first)) },
		func() paired.Times { return h.sample("set-up", "handle", h.saveLike(asHandle, first)) })

	h.addWorkers(2, 4<<30)
	h.callWith(asKey) // The first call registers the circuit.
	paired.Run(t,
		func() paired.Times { return h.sample("call", "key-call", h.callWith(asKey)) },
		func() paired.Times { return h.sample("call", "handle-call", h.callWith(asHandle)) })
}
