package steps

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"rpp-node/prover/circuit/circuittest/small"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
)

// neighbourVariable makes this test program the other program on the GPU.
const neighbourVariable = "RPP_TEST_NEIGHBOUR"

// beNeighbour takes all free memory of the GPU for each line "take" on standard input, and frees it for any other line.
func beNeighbour(t *testing.T, d *Device) {
	var held []driver.Buffer
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); fmt.Println("done") {
		for _, b := range held {
			must(t, d.Driver.Free(b))
		}
		held = nil
		for words := 1 << 32; lines.Text() == "take" && words >= hardware.PageWords; {
			if b, err := d.Driver.Alloc(words); err == nil {
				held = append(held, b)
			} else {
				words /= 2
			}
		}
	}
}

// startNeighbour returns a function that has another program take all free memory of the GPU, or give it back.
func startNeighbour(t *testing.T, d *Device) func(takes bool) {
	if d.Model == standInModel { // Its processes share no memory.
		var setenv func(name, value string, overwrite int32) int32
		must(t, driver.Bind("libcuda.so.1", map[string]any{"setenv": &setenv}))
		return func(takes bool) {
			setenv("FREE_MIB", map[bool]string{true: "0", false: fmt.Sprint(d.MemoryBytes >> 20)}[takes], 1)
		}
	}
	c := testenv.Command(t, os.Args[0], "-test.run=^"+t.Name()+"$")
	c.Env = append(os.Environ(), neighbourVariable+"=1")
	requests, err := c.StdinPipe()
	must(t, err)
	output, err := c.StdoutPipe()
	must(t, err)
	must(t, c.Start())
	answers := bufio.NewReader(output)
	t.Cleanup(func() {
		must(t, requests.Close())
		_, _ = io.Copy(io.Discard, answers) // Wait reports a failure.
		must(t, c.Wait())
	})
	return func(takes bool) {
		_, err := fmt.Fprintln(requests, map[bool]string{true: "take", false: "give"}[takes])
		must(t, err)
		if answer, err := answers.ReadString('\n'); answer != "done\n" {
			t.Fatalf("the other program answers %q: %v", answer, err)
		}
	}
}

// Whenever another program takes the GPU's memory, the CPU finishes the proof. The GPU makes the next proof again.
func TestTwoProgramsExhaustTheGPU(t *testing.T) {
	d := open(t)
	if !strings.HasPrefix(d.Name, "cuda") {
		testenv.SkipToStep(t, "make gate-gpu") // OpenCL may allocate only on use, so that gate runs this test on the stand-in.
	}
	if os.Getenv(neighbourVariable) != "" {
		beNeighbour(t, d)
		return
	}
	neighbour, s := startNeighbour(t, d), smallest(t, "pruning", "fast", merkle.Keccak)
	want, err := s.prove(nil)
	must(t, err)
	fallbacks := 0
	for _, at := range []stark.Stage{stark.StagePrepare, stark.StageTrace, stark.StageQuotient, stark.StageOpen} {
		d.Trim()
		begin := func(stage stark.Stage) {
			if stage == at {
				neighbour(true)
			}
		}
		made, err := s.Prove(s.keys, small.Chain, engine.Options{Device: cpu, Plan: lowCrown, Accelerator: d, KeepMemory: true, Begin: begin})
		neighbour(false)
		must(t, err)
		fallbacks += d.Usage().Fallbacks
		if string(made.File.Proof) != want || d.Lost() != nil {
			t.Fatalf("without memory from the stage %s on, the proof differs or the GPU is lost: %v", at, d.Lost())
		}
		got, err := s.prove(d)
		if u := d.Usage(); got != want || u.Fallbacks > 0 || u.Tasks == 0 {
			t.Fatalf("the proof after a lack of memory in the stage %s: %v, %+v", at, err, u)
		}
	}
	// A late stage may find all its buffers in the pool.
	if fallbacks < 2 {
		t.Errorf("only %d proofs have lacked memory", fallbacks)
	}
}
