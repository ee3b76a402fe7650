package node

import (
	"runtime"
	"runtime/metrics"
	"testing"
)

func TestVoterHasRoomForGarbage(t *testing.T) {
	t.Parallel()
	newFounder(t).open(t)
	runtime.GC()
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	if metrics.Read(live); live[0].Value.Uint64() < ballastBytes {
		t.Errorf("the collector counts %d bytes as live, want at least %d", live[0].Value.Uint64(), ballastBytes)
	}
}
