package pipe

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/p3"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

// p3Variable tells the process that TestEntryPointsMemoryGate has started to be a program that uses package p3.
const p3Variable = "RPP_TEST_P3_PROGRAM"

// TestEntryPointsMemoryGate measures the command, the engine and package p3, each in its own process, under a limit that no
// ordinary key fits. TestWideKeyMemoryGate measures a worker's device.
func TestEntryPointsMemoryGate(t *testing.T) {
	testenv.Gate(t, "gate-memory")
	const limit = shapetest.WideKeyLimit
	check := func(name string, peak int64) {
		fmt.Printf("entry-memory entry=%s limit=%dMiB peak=%dMiB\n", name, limit/mib, peak/mib)
		if peak <= 0 || peak > limit {
			t.Errorf("%s took %d MiB, but the limit is %d MiB", name, peak/mib, limit/mib)
		}
	}
	if os.Getenv(p3Variable) != "" {
		check("p3", growthWithP3(t))
		return
	}
	dir := t.TempDir()
	bin := filepath.Join(dir, "rpp-node")
	if out, err := exec.Command("go", "build", "-o", bin, "../..").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	j := &job{sys: shapetest.WideKey.System(t), st: shapetest.WideKey.Statement(), trace: shapetest.WideKey.Trace()}
	j.sys.PrepCap = engine.CommitSystem(j.sys, device.NewCPU(2), func() {})
	j.values = definition.EncodeValues(j.sys)
	check("command", peakOfCommand(t, bin, dir, j))

	e := startLimited(t, bin, limit)
	e.proveWith(j, j.requestWith(fields{deferred: 1, seed: seedA}))
	e.proveWith(j, j.requestWith(fields{deferred: 1, seed: seedA}))
	check("engine", e.status("VmHWM"))

	program := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	program.Env = append(program.Environ(), p3Variable+"=1", "GOGC=")
	out, err := program.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	line, _, _ := bytes.Cut(out, []byte("\n"))
	fmt.Printf("%s\n", line)
}

func peakOfCommand(t *testing.T, bin, dir string, j *job) int64 {
	var traces bytes.Buffer
	must(0, definition.WriteTraces(&traces, []matrix.Matrix{j.trace}))
	args := []string{"prove", "--threads", "2", "--memory-limit", fmt.Sprint(shapetest.WideKeyLimit), "--json", "-o", filepath.Join(dir, "proof")}
	for name, data := range map[string][]byte{"circuit": definition.Encode(j.sys), "statement": definition.EncodeStatement(j.st), "traces": traces.Bytes()} {
		must(0, os.WriteFile(filepath.Join(dir, name), data, 0o600))
		args = append(args, "--"+name, filepath.Join(dir, name))
	}
	cmd := exec.Command(bin, args...)
	cmd.Stderr, cmd.Env = os.Stderr, append(cmd.Environ(), "GOGC=")
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	var result struct {
		PeakBytes int64 `json:"peak_memory_bytes"`
	}
	must(0, json.Unmarshal(out, &result))
	return result.PeakBytes
}

// growthWithP3 returns the most that Compile and Prove together add to this process.
func growthWithP3(t *testing.T) int64 {
	shape, self := shapetest.WideKey, &engineProcess{pid: os.Getpid()}
	builder, trace := shape.Builder(), shape.Trace()
	debug.FreeOSMemory()
	before := self.status("VmRSS")
	circuit := must(p3.Compile(p3.Config{Hash: merkle.Keccak, FRI: shape.FRI(), Floor: -1, Threads: 2, MemoryLimit: shapetest.WideKeyLimit}, builder))
	defer circuit.Close()
	must(circuit.Prove(t.Context(), *shape.Statement(), trace))
	return self.status("VmHWM") - before
}
