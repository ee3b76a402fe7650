package gpu

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
)

// open opens the GPU that RPP_TEST_GPU names.
func open(t *testing.T) *Device {
	name := os.Getenv("RPP_TEST_GPU")
	if name == "" {
		testenv.SkipToStep(t, "make gate-gpu")
	}
	d, err := Open(name, nil)
	must(t, err)
	t.Cleanup(func() { must(t, d.Close()) })
	return d
}

// proveFiles proves a user's circuit as the commands and the crate's engine do, on an accelerator that may be nil.
func proveFiles(t *testing.T, circuit, statement, traces []byte, a shard.Accelerator) []byte {
	cpu := device.NewCPU(2)
	c, err := usercircuit.File(circuit)
	must(t, err)
	st, err := usercircuit.Statement(statement, c)
	must(t, err)
	read, err := st.ReadTraces(custom.TraceFile{Data: bytes.NewReader(traces), Size: int64(len(traces))}, cpu)
	must(t, err)
	key, err := c.NewKey(engine.KeyOrdinary, cpu)
	must(t, err)
	defer key.Release()
	plan := st.Plans(cpu.Workers(), engine.KeyOrdinary, engine.Mode{GPU: a != nil}).Choose()
	proof, err := key.Prove(plan, read, nil, engine.Options{Device: cpu, Plan: shard.Plan{LogCrown: 2}, Accelerator: a})
	must(t, err)
	return proof
}

// Proofs of both widths of an element take turns on one GPU, whose time is measured as a worker does.
func TestFieldsTakeTurns(t *testing.T) {
	d, calls := open(t), 0
	timed := usercircuit.Timed(d, func() func() { return func() { calls++ } })
	stems := []string{"../definition/testdata/08-uni-koalabear8-sha256", "../usercircuit/testdata/08-batch-goldilocks3-poseidon2w12w8-plain"}
	for _, stem := range slices.Repeat(stems, 2) {
		read := func(extension string) []byte {
			b, err := os.ReadFile(stem + extension)
			must(t, err)
			return b
		}
		before := calls
		proof := proveFiles(t, read(".circuit"), read(".statement"), read(".traces"), timed)
		if u := d.Usage(); !bytes.Equal(proof, read(".proof")) || u.Tasks == 0 || u.Fallbacks > 0 || calls-before < u.Tasks {
			t.Errorf("%s: the proof differs, or the GPU has not made it in %d timed calls: %+v", stem, calls-before, u)
		}
	}
	fmt.Printf("gpu-fields proofs=%d\n", 2*len(stems))
}
