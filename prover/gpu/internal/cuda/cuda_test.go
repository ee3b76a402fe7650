package cuda

import (
	"strings"
	"testing"

	"rpp-node/prover/gpu/internal/source"
)

func TestPTXIsOfTheSource(t *testing.T) {
	for _, p := range source.Programs() {
		// Local memory is an array that has not stayed in registers.
		if text, err := ptx(p.Name(), p.Text()); err != nil || strings.Contains(text, ".local") || strings.Contains(text, ".extern") {
			t.Errorf("%s is stale, spills or calls out: %v", p.Name(), err)
		}
		if _, err := ptx(p.Name(), p.Text()+" "); err == nil {
			t.Errorf("%s passes for another source", p.Name())
		}
	}
}
