package worker

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/internal/workerstate"
)

// Only the leader can predict a user's circuit. The worker exits only when the leader knows that it has returned the job.
func TestReclaimReturnsAHopelessCircuit(t *testing.T) {
	bubbleWith(t, func(c *Config) { c.Circuits = leasedCircuits{} }, func(r *rig) {
		r.dev.takes = time.Hour
		c, g := r.connect(), registeredGrant(1)
		g.PredictedMs = time.Hour.Milliseconds()
		c.grant(g)
		time.Sleep(lease)
		synctest.Wait()
		start := time.Now()
		r.Reclaim(start.Add(30 * time.Second))
		if err := r.Drain(r.t.Context()); err != nil || time.Since(start) != 0 {
			t.Errorf("drained after %s: %v", time.Since(start), err)
		}
		c.set(func() {
			if last := c.beats[len(c.beats)-1]; !last.Draining || last.Devices[0].Running != nil {
				t.Errorf("the last heartbeat before the exit is %v", last)
			}
		})
		c.dropped(t, fence(1), true)
	})
}

func TestDrainWithoutALeaderFinishesTheProofAndEnds(t *testing.T) {
	bubble(t, func(r *rig) {
		r.dev.takes = 3 * time.Minute
		c := r.connect()
		c.grant(grant(1))
		synctest.Wait()
		r.net.cut(true)
		c.Close()
		start := time.Now()
		if err := r.Drain(r.t.Context()); !errors.Is(err, errNoLeader) || time.Since(start) != 3*time.Minute+workerstate.ReportWait {
			t.Errorf("the drain ended after %s: %v", time.Since(start), err)
		}
	})
}
