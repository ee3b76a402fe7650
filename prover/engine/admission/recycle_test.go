package admission

import (
	"runtime/debug"
	"testing"

	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/memory"
)

func TestRecycleFreesBuffersWhenMemoryIsShort(t *testing.T) {
	const limit = 64 << 20 // Its recycled share holds the buffer, but not the program too.
	defer debug.SetGCPercent(initialGCPercent())
	defer memory.Keep(0)
	onStage := Recycle(stark.Footprint{Buffers: limit}, 0, limit)
	memory.Put(memory.Get(1 << 20))
	onStage(stark.StageFold)
	if mapped, _ := memory.Mapped(); mapped != 0 {
		t.Errorf("%d bytes stay mapped", mapped)
	}
}
