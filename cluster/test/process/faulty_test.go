//go:build linux

package process

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// patch is a change of a source file.
type patch struct{ file, from, to string }

// faults make a release in which the check of proofs has gone, and whose devices make proofs
// that are none.
var faults = []patch{
	{"prover/circuit/family/judge.go", "return rejected(j.Verify(f.Publics, f.Proof))", "return nil"},
	{"cluster/worker/device/prover.go", "return proof{made.File.Encode(),", "made.File.Proof[len(made.File.Proof)/2] ^= 1\n\treturn proof{made.File.Encode(),"},
	{"prover/circuit/family/judge.go", "j, err := sys.settle(", "_, err = sys.settle("},
}

// equalRates gives all workers the same calibrated rate for a user's circuit. On a busy machine, the measured rates of
// equal workers differ severalfold, and the scheduler would leave out the workers that seem slow.
var equalRates = []patch{{
	"cluster/worker/calibrate.go",
	`w.cfg.Log.Info("device calibrated"`,
	`if sample == "registered" {
		rate = 1e7
	}
	w.cfg.Log.Info("device calibrated"`,
}}

// Only gates build patched programs, so this test notices a change that makes a patch stale.
func TestPatchesApply(t *testing.T) {
	for _, patches := range [][]patch{faults, equalRates, failing, waiting, slices.Concat(ailments, hurried)} {
		if _, err := applyPatches(sourceRoot, patches); err != nil {
			t.Error(err)
		}
	}
	if _, err := applyPatches(sourceRoot, []patch{{"go.mod", "absent text", ""}}); err == nil {
		t.Error("a stale patch is accepted")
	}
}

const sourceRoot = "../../.."

// applyPatches returns the new text of each patched file, by its path.
func applyPatches(root string, patches []patch) (map[string]string, error) {
	changed := map[string]string{}
	for _, f := range patches {
		path := filepath.Join(root, f.file)
		text, ok := changed[path]
		if !ok {
			b, err := os.ReadFile(path)
			if err != nil {
				return nil, err
			}
			text = string(b)
		}
		if count := strings.Count(text, f.from); count != 1 {
			return nil, fmt.Errorf("a patch needs %q once in %s, but it occurs %d times", f.from, f.file, count)
		}
		changed[path] = strings.Replace(text, f.from, f.to, 1)
	}
	return changed, nil
}

// faultyProgram builds a release with patches. The sources stay as they are.
func faultyProgram(dir string, patches []patch) (string, error) {
	root, err := filepath.Abs(sourceRoot)
	if err != nil {
		return "", err
	}
	changed, err := applyPatches(root, patches)
	if err != nil {
		return "", err
	}
	overlay := map[string]map[string]string{"Replace": {}}
	for path, text := range changed {
		to := filepath.Join(dir, strings.ReplaceAll(strings.TrimPrefix(path, root), "/", "_"))
		if err := os.WriteFile(to, []byte(text), 0o644); err != nil {
			return "", err
		}
		overlay["Replace"][path] = to
	}
	b, err := json.Marshal(overlay)
	if err != nil {
		return "", err
	}
	list, program := filepath.Join(dir, "overlay.json"), filepath.Join(dir, "rpp-node-faulty")
	if err := os.WriteFile(list, b, 0o644); err != nil {
		return "", err
	}
	if out, err := exec.Command("go", "build", "-overlay", list, "-o", program, "rpp-node/cmd/rpp-node").CombinedOutput(); err != nil {
		return "", fmt.Errorf("building a faulty release: %w\n%s", err, out)
	}
	return program, nil
}
