package replica

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/state/fsm"
)

func TestInstantQuorumWaitsForAHealthyVoterButNotForAHungVoter(t *testing.T) {
	for delay, wantCopy := range map[time.Duration]bool{50 * time.Millisecond: true, time.Hour: false} {
		synctest.Test(t, func(t *testing.T) {
			leader, prompt, late := fsm.NodeID{1}, fsm.NodeID{2}, fsm.NodeID{3}
			rep := &Replica{ID: leader, Machine: fsm.NewMachine("cluster", func(err error) { t.Error(err) })}
			rep.Machine.SetVoters(1, []fsm.NodeID{leader, prompt, late})
			var copied atomic.Bool
			began := time.Now()
			err := rep.completeQuorum(t.Context(), func(ctx context.Context, voter fsm.NodeID) error {
				if voter == prompt {
					return nil
				}
				select {
				case <-time.After(delay):
					copied.Store(true)
				case <-ctx.Done():
				}
				return ctx.Err()
			})
			if took := time.Since(began); err != nil || copied.Load() != wantCopy || took > time.Second {
				t.Errorf("a voter that needs %s has the file: %v, after %s and with the error %v", delay, copied.Load(), took, err)
			}
		})
	}
}
