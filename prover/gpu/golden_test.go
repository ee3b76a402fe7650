package gpu

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// golden is a circuit of prover/definition/testdata, with its proof.
type golden struct {
	name          string
	system        *system.System
	statement     *verifier.Statement
	traces, proof []byte
}

func readGoldens(t *testing.T) (all []golden) {
	const folder = "../definition/testdata"
	paths, err := filepath.Glob(folder + "/*.circuit")
	if len(paths) == 0 {
		t.Fatalf("%s has no golden circuits: %v", folder, err)
	}
	for _, path := range paths {
		stem := strings.TrimSuffix(path, ".circuit")
		read := func(extension string) []byte {
			b, err := os.ReadFile(stem + extension)
			must(t, err)
			return b
		}
		s, err := definition.Decode(read(".circuit"))
		must(t, err)
		st, err := definition.DecodeStatement(read(".statement"), s)
		must(t, err)
		all = append(all, golden{filepath.Base(stem), s, st, read(".traces"), read(".proof")})
	}
	return all
}

// cpuOnly says why a GPU has no part in the proof, or returns "".
func (g golden) cpuOnly() string {
	if err := capability.GPU.Check(capability.Needs(g.system)); err != nil {
		return err.Error()
	}
	if len(shard.NewJob(g.system, nil, nil, g.statement.LogHeights, nil, lowCrown).CutHeights()) == 0 {
		return "its tables are too short"
	}
	return ""
}

// proveOn checks that the GPU makes the golden proof, and returns the number of its tasks.
func (g golden) proveOn(t *testing.T, d *Device) int {
	if !bytes.Equal(newOrder(t, g.system, g.statement, g.traces).same(t, d), g.proof) {
		t.Errorf("%s: the proof differs from the golden proof", g.name)
	}
	return wantOnGPU(t, d, g.name).Tasks
}

// TestGoldenCircuits has a result for every golden circuit, for the report of scripts/try_gpu.sh. The CPU must make
// the golden proof of a circuit that the GPU does not take.
func TestGoldenCircuits(t *testing.T) {
	d := open(t)
	if d.Emulated && !testenv.FullSize(t) { // PoCL compiles slowly.
		testenv.SkipToStep(t, "make gate-gpu SCALE=1")
	}
	for _, g := range readGoldens(t) {
		t.Run(g.name, func(t *testing.T) {
			reason := g.cpuOnly()
			if reason == "" {
				t.Logf("the GPU has done %d tasks", g.proveOn(t, d))
				return
			}
			t.Log("left to the CPU:", reason)
			if proof, err := newOrder(t, g.system, g.statement, g.traces).locally(d); !bytes.Equal(proof, g.proof) {
				t.Errorf("the proof differs from the golden proof: %v", err)
			}
			d.Usage() // The next circuit must not inherit the reason for declining.
		})
	}
}
