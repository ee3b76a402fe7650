package admission

import (
	"runtime"
	"runtime/debug"
	"testing"

	"rpp-node/prover/engine/stark"
)

func gcPercent() int { return int(runtimeBytes("/gc/gogc:percent")) }

func forcedCollections() int64 { return runtimeBytes("/gc/cycles/forced:gc-cycles") }

func TestAllowingGCPercent(t *testing.T) {
	for _, c := range []struct {
		percent int
		live    int64
		want    int
	}{{20, 0, 300}, {20, 2 << 20, 300}, {20, 10 << 20, 120}, {20, 2 << 30, 20}, {400, 1 << 20, 400}} {
		if got := allowingGCPercent(c.percent, c.live); got != c.want {
			t.Errorf("pace %d, %d live bytes: got %d, want %d", c.percent, c.live, got, c.want)
		}
	}
}

func TestAllowanceFollowsTheHeapUntilThereIsALimit(t *testing.T) {
	defer SetPace(initialGCPercent())
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	AllowGarbage(20)
	if got := gcPercent(); got != smallHeapGCPercent {
		t.Errorf("the first pace is %d", got)
	}
	array = make([]byte, 100<<20)
	for gcPercent() > 30 { // The test's deadline ends a pace that does not follow.
		runtime.GC()
	}
	array = nil
	Minimize(stark.Footprint{}, 1<<40)
	followLiveHeap(struct{}{})
	if got := gcPercent(); got != 20 {
		t.Errorf("under a limit, the pace is %d", got)
	}
}

func TestOnlyALimitForcesCollections(t *testing.T) {
	defer SetPace(initialGCPercent())
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	for name, admit := range map[string]func(stark.Footprint, int64) func(stark.Stage){"Minimize": Minimize, "ResetAndMinimize": ResetAndMinimize} {
		for limit, want := range map[int64]int64{0: 0, 1 << 40: 3} {
			before := forcedCollections()
			onStage := admit(stark.Footprint{}, limit)
			for _, stage := range []stark.Stage{stark.StageTrace, stark.StageCommit, stark.StageFold} {
				onStage(stage)
			}
			if got := forcedCollections() - before; got != want {
				t.Errorf("%s with the limit %d forces %d collections, want %d", name, limit, got, want)
			}
		}
	}
}
