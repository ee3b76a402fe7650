package worker

import (
	"encoding/binary"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/internal/base/wait"
	"rpp-node/cluster/internal/feed"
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

// feedSlowly grants a job with a witness that takes 100 seconds to send, and sends it until the worker ends the feed.
func (r *feedRig) feedSlowly(n int, predicted time.Duration) {
	const stepBytes, steps = 1 << 20, 20
	g := registeredGrant(n)
	g.Witness, g.Attached, g.Feeders = nil, true, [][]byte{feeder[:]}
	g.WitnessBytes = steps * stepBytes
	g.PredictedMs = predicted.Milliseconds()
	r.leader.grant(g)
	c, served := net.Pipe()
	go r.Feed(r.t.Context(), feeder, served)
	binary.Write(c, binary.LittleEndian, feed.Request{Job: [32]byte(g.Job), Fence: feed.Fence(fence(n)), Size: steps * stepBytes})
	r.expect(c, accepted)
	step := append(binary.LittleEndian.AppendUint32(nil, stepBytes), make([]byte, stepBytes)...)
	ctx := r.t.Context()
	go func() {
		for wait.Sleep(ctx, 5*time.Second) {
			if _, err := c.Write(step); err != nil {
				return
			}
		}
	}()
}

func TestReclaimCountsTheFeedAndTheProof(t *testing.T) {
	for name, c := range map[string]struct {
		fed, running, predicted, notice time.Duration
		kept                            bool
	}{
		"the feed is too long":         {fed: 10 * time.Second, notice: 40 * time.Second},
		"the feed has just begun":      {notice: 40 * time.Second},
		"the proof is too long":        {fed: 80 * time.Second, predicted: 30 * time.Second, notice: 40 * time.Second},
		"the device is busy too long":  {fed: 90 * time.Second, running: 120 * time.Second, predicted: 10 * time.Second, notice: 40 * time.Second},
		"the feed and the proof fit":   {fed: 80 * time.Second, predicted: 10 * time.Second, notice: 40 * time.Second, kept: true},
		"the feed overlaps with a job": {fed: 80 * time.Second, running: 100 * time.Second, predicted: 10 * time.Second, notice: 40 * time.Second, kept: true},
	} {
		t.Run(name, func(t *testing.T) {
			withFeeds(t, func(r *feedRig) {
				if c.running > 0 {
					r.dev.takes = c.running
					g := grant(2)
					g.PredictedMs = c.running.Milliseconds()
					r.leader.grant(g)
				}
				r.feedSlowly(1, c.predicted)
				time.Sleep(c.fed + time.Millisecond)
				r.Reclaim(time.Now().Add(c.notice))
				if c.fed == 0 || c.kept {
					time.Sleep(3 * time.Second)
				}
				if c.kept {
					r.leader.quiet(t)
				} else {
					r.leader.dropped(t, fence(1), false)
				}
			})
		})
	}
}

func TestReclaimReturnsABrokenFeed(t *testing.T) {
	withFeeds(t, func(r *feedRig) {
		c := r.call(feeder, r.attach(1, 0).Job, fence(1), accepted)
		r.Reclaim(time.Now().Add(time.Minute))
		c.Close()
		time.Sleep(time.Second)
		r.leader.dropped(t, fence(1), false)
	})
}
