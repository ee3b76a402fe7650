package node

import (
	"runtime"
	"runtime/metrics"
	"testing"
	"testing/synctest"

	"rpp-node/cluster/process/ballast"
)

func TestVoterHasSpaceForGarbage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		found(t).open("voter-1")
		runtime.GC()
		live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
		if metrics.Read(live); live[0].Value.Uint64() < ballast.Bytes {
			t.Errorf("the collector counts %d bytes as live, want at least %d", live[0].Value.Uint64(), ballast.Bytes)
		}
	})
}
