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

	"rpp-node/prover/platform/testenv"
)

// callerRun is what one process of the program shape-h has cost, together with its engine.
type callerRun struct {
	peakMiB int
	key     string
}

var printedKey, printedPeak = regexp.MustCompile(`(?m)^key \w+$`), regexp.MustCompile(`(?m)^peak (\d+) MiB`)

func (h *heavyFleet) callerRunOf(output string) callerRun {
	peak := printedPeak.FindStringSubmatch(output)
	if peak == nil {
		h.t.Fatalf("the program has printed no peak: %s", output)
	}
	mib, err := strconv.Atoi(peak[1])
	h.must(err)
	return callerRun{mib, printedKey.FindString(output)}
}

// keyFleet has a Rust program set up and prove a hiding shape H. Plonky3 is compiled for this CPU.
type keyFleet struct {
	*heavyFleet
	shapeH func() *exec.Cmd
}

const preprocessedColumns = "200"

func newKeyFleet(t *testing.T) *keyFleet {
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
	return &keyFleet{h, h.program}
}

func (h *keyFleet) command(args ...string) *exec.Cmd {
	cmd := h.shapeH()
	cmd.Args, cmd.Env = append(cmd.Args, args...), append(cmd.Env, "RPP_FALLBACK=off")
	return cmd
}

func (h *keyFleet) keyFile() string { return filepath.Join(h.dir, "saved.key") }

func (h *keyFleet) setUp(args ...string) callerRun {
	cmd := h.command(append(args, "--preprocessed", preprocessedColumns, "--proofs", "0")...)
	output, err := cmd.CombinedOutput()
	if err != nil {
		h.t.Fatalf("%v: %s", err, output)
	}
	return h.callerRunOf(string(output))
}

// saveKey writes a new key, and requires the commitment of another set-up.
func (h *keyFleet) saveKey(other callerRun) callerRun {
	h.must(os.RemoveAll(h.keyFile()))
	run := h.setUp("--key", h.keyFile())
	if run.key == "" || run.key != other.key {
		h.t.Fatalf("the key has the commitment %q instead of %q", run.key, other.key)
	}
	return run
}

func (h *keyFleet) callWithKey() callerRun {
	cmd := h.command("--preprocessed", preprocessedColumns, "--key", h.keyFile())
	h.program = func() *exec.Cmd { return cmd }
	return h.callerRunOf(h.prove(nil).output)
}

// TestRustKeyGate compares the commitment and the memory of a key with those of Plonky3's set-up, and has
// later processes prove with the key on two workers.
func TestRustKeyGate(t *testing.T) {
	testenv.Gate(t, "gate-shards")
	const mostMemory = 0.25
	h := newKeyFleet(t)
	plonky3 := h.setUp()
	key := h.saveKey(plonky3)
	h.addWorkers(2, 4<<30)
	first, later := h.callWithKey(), h.callWithKey()

	// Plonky3's set-up alone needs less memory than a program that goes on to prove.
	memory := float64(max(key.peakMiB, first.peakMiB, later.peakMiB)) / float64(plonky3.peakMiB)
	fmt.Printf("rust-key memory=%.2f plonky3_mib=%d key_mib=%d first_mib=%d later_mib=%d\n",
		memory, plonky3.peakMiB, key.peakMiB, first.peakMiB, later.peakMiB)
	if testenv.FullSize(t) && memory > mostMemory {
		t.Errorf("the limit is %v of Plonky3's memory", mostMemory)
	}
}
