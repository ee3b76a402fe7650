package engine

import (
	"testing"
	"time"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
)

// A shard of another block costs its thief an extension and the memory of that block, so a small lead is no reason to steal it.
func TestOnlyALongDelayMovesAShardToAnotherBlock(t *testing.T) {
	for delay, want := range map[time.Duration]bool{150 * time.Millisecond: false, 400 * time.Millisecond: true} {
		d := hidingDesign
		d.LogBlowup = 2
		m := newTeam(t, d, 4)
		m.plan = shard.Plan{LogShards: 4, LogCrown: 4, LogGather: 4, Even: true}
		m.members[1].delay, m.members[2].delay = 100*time.Millisecond, delay
		if _, err := m.split(t, 0, nil); err != nil {
			t.Fatal(err)
		}
		stolen := false
		for _, e := range m.members[0].Journal {
			stolen = stolen || e.Moved == split.Stolen
		}
		if stolen != want {
			t.Errorf("a helper takes %v instead of 100ms for each answer: stolen=%v, want %v", delay, stolen, want)
		}
	}
}
