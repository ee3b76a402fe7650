//go:build linux

package process

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// patch is a change of a source file.
type patch struct{ file, from, to string }

// faults make a release in which the check of proofs has gone, and whose devices make proofs
// that are none.
var faults = []patch{
	{"prover/proving/judge.go", "return rejected(j.Verify(f.Publics, f.Proof))", "return nil"},
	{"cluster/worker/device/prover.go", "return proof{made.File.Encode(),", "made.File.Proof[len(made.File.Proof)/2] ^= 1\n\treturn proof{made.File.Encode(),"},
	{"prover/proving/judge.go", "j, err := sys.settle(", "_, err = sys.settle("},
}

// faultyProgram builds a release with patches. The sources stay as they are.
func faultyProgram(dir string, patches []patch) (string, error) {
	root, err := filepath.Abs(filepath.Join("..", "..", ".."))
	if err != nil {
		return "", err
	}
	changed := map[string]string{}
	for _, f := range patches {
		path := filepath.Join(root, f.file)
		text, ok := changed[path]
		if !ok {
			b, err := os.ReadFile(path)
			if err != nil {
				return "", err
			}
			text = string(b)
		}
		if strings.Count(text, f.from) != 1 {
			return "", fmt.Errorf("%s: %q is there %d times", f.file, f.from, strings.Count(text, f.from))
		}
		changed[path] = strings.Replace(text, f.from, f.to, 1)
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
