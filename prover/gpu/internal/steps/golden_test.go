//width:both

package steps

import (
	"bytes"
	"encoding/hex"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// golden is a circuit of prover/definition/testdata, with its proof.
type golden struct {
	name          string
	system        *system.System
	statement     *verifier.Statement
	traces, proof []byte
	seed          []byte // of a hiding proof
}

func readGoldens(t *testing.T) (all []golden) {
	paths, err := filepath.Glob(goldenFolder + "/*.circuit")
	if len(paths) == 0 {
		t.Fatalf("%s has no golden circuits: %v", goldenFolder, err)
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
		g := golden{name: filepath.Base(stem), system: s, statement: st, traces: read(".traces"), proof: read(".proof")}
		if s.Hides() {
			g.seed, err = hex.DecodeString(string(bytes.TrimSpace(read(".seed"))))
			must(t, err)
		}
		all = append(all, g)
	}
	return all
}

func (g golden) order(t *testing.T) order {
	o := newOrder(t, g.system, g.statement, g.traces)
	copy(o.Seed[:], g.seed)
	return o
}

// TestGoldenCircuits has a result for every golden circuit, for the report of scripts/try_gpu.sh.
func TestGoldenCircuits(t *testing.T) {
	d := open(t)
	for _, g := range readGoldens(t) {
		t.Run(g.name, func(t *testing.T) {
			if !bytes.Equal(g.order(t).same(t, d), g.proof) {
				t.Error("the proof differs from the golden proof")
			}
			if len(shard.NewJob(g.system, nil, nil, g.statement.LogHeights, nil, lowCrown).CutHeights()) == 0 {
				if u := d.Usage(); u.Fallbacks > 0 || u.Declined != "" {
					t.Errorf("%+v", u)
				}
				t.Log("all tables lie within the Merkle caps, which the coordinator computes")
				return
			}
			t.Logf("the GPU has done %d tasks", wantOnGPU(t, d, g.name).Tasks)
		})
	}
}
