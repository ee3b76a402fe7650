package aggregate

import (
	"testing"

	"rpp-node/prover/engine"
)

func TestOtherKeysAreKeptOnlyIfTheWantedModeFitsBesideThem(t *testing.T) {
	p := NewProver(SetOf(testChain))
	defer p.Release()
	held, next := &p.set.programs[0], &p.set.programs[1]
	other := must(p.load(held, cpu))
	p.MemoryLimit = engine.Mebibytes(p.set.scheme.layerOf(next).peakBytes(1)+other.bytes()) << 20
	if err := p.freeMemoryFor(next, 1, engine.Mode{}); err != nil || len(p.held) != 1 {
		t.Fatalf("a node on the CPU leaves %d keys, want 1 (%v)", len(p.held), err)
	}
	if err := p.freeMemoryFor(next, 1, engine.Mode{GPU: true}); err != nil || len(p.held) != 0 {
		t.Errorf("a node on a GPU needs more main memory, but leaves %d keys (%v)", len(p.held), err)
	}
}
