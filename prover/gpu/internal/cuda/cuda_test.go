package cuda

import (
	"testing"

	"rpp-node/prover/gpu/internal/source"
)

func TestPTXOfAnotherSourceIsRefused(t *testing.T) {
	var p source.Words
	if _, err := ptx(p.Name(), p.Text()); err != nil {
		t.Error(err)
	}
	if _, err := ptx(p.Name(), p.Text()+" "); err == nil {
		t.Error("the PTX passes for another source")
	}
}
