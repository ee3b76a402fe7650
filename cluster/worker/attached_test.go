package worker

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/feed"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/network/identity"
)

// The answers of docs/formats/feed.md.
const (
	accepted = iota
	notWaiting
	rejected
	stalled
)

var feeder = identity.NodeID{7}

// anyCircuit serves a circuit under every lease.
type anyCircuit struct{ Circuits }

func (anyCircuit) Leased(context.Context, *internalv1.Grant) (body, values []byte, err error) {
	return []byte("body"), nil, nil
}

// relays notes the fences of the offers that stand.
type relays struct {
	mu     sync.Mutex
	fences []feed.Fence
}

func (r *relays) Offer(ctx context.Context, t feed.Terms) {
	r.mu.Lock()
	r.fences = append(r.fences, t.Fence)
	r.mu.Unlock()
	<-ctx.Done()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fences = slices.DeleteFunc(r.fences, func(f feed.Fence) bool { return f == t.Fence })
}

// feedRig is a worker with a session that takes attached jobs.
type feedRig struct {
	*rig
	leader *conn
	relays relays
}

func withFeeds(t *testing.T, test func(r *feedRig)) {
	r := &feedRig{}
	bubbleWith(t, func(c *Config) { c.Circuits, c.Relays = anyCircuit{}, &r.relays }, func(base *rig) {
		r.rig, r.leader = base, base.connect()
		test(r)
	})
}

// attach grants the attached job n, whose witness is the byte n.
func (r *feedRig) attach(n int, peak uint64) *internalv1.Grant {
	g := registeredGrant(n)
	g.Witness, g.Attached, g.WitnessBytes, g.Feeders, g.PeakBytes = nil, true, 1, [][]byte{feeder[:]}, peak
	r.leader.grant(g)
	return g
}

// call opens a feed, and expects the worker's answer.
func (r *feedRig) call(from identity.NodeID, job []byte, f workerstate.Fence, want byte) net.Conn {
	r.t.Helper()
	c, served := net.Pipe()
	go r.Feed(r.t.Context(), from, served)
	binary.Write(c, binary.LittleEndian, feed.Request{Job: [32]byte(job), Fence: feed.Fence(f), Size: 1})
	r.expect(c, want)
	return c
}

func (r *feedRig) expect(c net.Conn, want byte) {
	r.t.Helper()
	got := []byte{0}
	if _, err := io.ReadFull(c, got); err != nil || got[0] != want {
		r.t.Fatalf("the answer is %d (%v), want %d", got[0], err, want)
	}
	synctest.Wait()
}

// finish sends a witness of one byte.
func (r *feedRig) finish(c net.Conn, witness, want byte) {
	r.t.Helper()
	c.Write([]byte{1, 0, 0, 0, witness, 0, 0, 0, 0})
	r.expect(c, want)
}

func (r *feedRig) offered(want ...workerstate.Fence) {
	r.t.Helper()
	synctest.Wait()
	r.relays.mu.Lock()
	defer r.relays.mu.Unlock()
	if !slices.EqualFunc(r.relays.fences, want, func(a feed.Fence, b workerstate.Fence) bool { return a == feed.Fence(b) }) {
		r.t.Errorf("the relays have %v, want %v", r.relays.fences, want)
	}
}

func TestFedWitnessReachesTheDeviceAndIsReleased(t *testing.T) {
	withFeeds(t, func(r *feedRig) {
		g := r.attach(1, 0)
		r.offered(fence(1))
		r.finish(r.call(feeder, g.Job, fence(1), accepted), 1, accepted)
		r.offered()
		var task *Task
		r.dev.set(func() { task = r.dev.tasks[0] })
		file := task.WitnessFile
		if got := mappedContents(r.t, file, task.WitnessPadding); !bytes.Equal(got, []byte{1}) {
			r.t.Errorf("the device got %v", got)
		}
		if _, err := file.WriteAt([]byte{2}, 1<<20); err == nil {
			r.t.Error("the checked witness can grow")
		}
		if fed := r.leader.lastBeat(r.t).Devices[0].Fed; len(fed) != 1 {
			r.t.Errorf("the heartbeat lists %v as fed", fed)
		}
		time.Sleep(lease)
		r.leader.report(r.t, fence(1), internalv1.Outcome_OUTCOME_PROVED)
		if got := mappedContents(r.t, file, task.WitnessPadding); !bytes.Equal(got, []byte{0}) {
			r.t.Errorf("after the proof, the memory file has %v", got)
		}
		time.Sleep(spareRetention)
		if _, err := file.Stat(); !errors.Is(err, os.ErrClosed) {
			r.t.Errorf("the memory file is still open (%v)", err)
		}
	})
}

func TestOnlyTheFeederWithTheCurrentFenceCanFeed(t *testing.T) {
	withFeeds(t, func(r *feedRig) {
		g := r.attach(1, 0)
		r.call(identity.NodeID{8}, g.Job, fence(1), notWaiting)
		r.call(feeder, registeredGrant(2).Job, fence(1), notWaiting)
		r.call(feeder, g.Job, fence(2), notWaiting)

		renewed := workerstate.Fence{Term: 2, Sequence: 1}
		r.leader.Close()
		r.leader, _ = r.accept()
		r.welcome(r.leader, keep(fence(1), renewed))
		r.offered(renewed)
		r.call(feeder, g.Job, fence(1), notWaiting)
		running := r.call(feeder, g.Job, renewed, accepted)
		r.call(feeder, g.Job, renewed, notWaiting)

		// A new leader does not interrupt a feed.
		r.leader.Close()
		r.leader, _ = r.accept()
		r.welcome(r.leader, keep(renewed, workerstate.Fence{Term: 3, Sequence: 1}))
		r.finish(running, 1, accepted)
	})
}

func TestBadFeedEndsOnlyItsLease(t *testing.T) {
	for name, c := range map[string]struct {
		code fault.Code
		feed func(r *feedRig, open func() net.Conn)
	}{
		"wrong digest": {fault.CodeBadFeed, func(r *feedRig, open func() net.Conn) { r.finish(open(), 9, rejected) }},
		"too long": {fault.CodeBadFeed, func(r *feedRig, open func() net.Conn) {
			c := open()
			c.Write([]byte{1, 0, 0, 0, 1, 1, 0, 0, 0})
			r.expect(c, rejected)
		}},
		"stalled": {fault.CodeFeedStalled, func(r *feedRig, open func() net.Conn) { r.expect(open(), stalled) }},
		"never":   {fault.CodeFeedStalled, func(*feedRig, func() net.Conn) { time.Sleep(feedStartTimeout) }},
		"breaking": {fault.CodeFeedStalled, func(r *feedRig, open func() net.Conn) {
			for range maxBrokenFeeds {
				r.leader.quiet(r.t)
				open().Close()
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withFeeds(t, func(r *feedRig) {
				g := r.attach(1, 0)
				r.leader.grant(grant(2)) // It does not wait for the feed.
				time.Sleep(lease)
				r.leader.report(r.t, fence(2), internalv1.Outcome_OUTCOME_PROVED)

				c.feed(r, func() net.Conn { return r.call(feeder, g.Job, fence(1), accepted) })
				if got := r.leader.report(r.t, fence(1), internalv1.Outcome_OUTCOME_UNAVAILABLE); got.Code != string(c.code) {
					r.t.Errorf("the report has the code %s, want %s", got.Code, c.code)
				}
				r.offered()
			})
		})
	}
}

func TestOneFeedOverlapsTheRunningProof(t *testing.T) {
	withFeeds(t, func(r *feedRig) {
		r.dev.set(func() { r.dev.takes = 30 * time.Second })
		first, second, third := r.attach(1, 0), r.attach(2, uint64(r.dev.info.MemoryBytes)), r.attach(3, 0)
		r.finish(r.call(feeder, first.Job, fence(1), accepted), 1, accepted)
		r.finish(r.call(feeder, second.Job, fence(2), accepted), 2, accepted)
		r.call(feeder, third.Job, fence(3), notWaiting) // A witness waits already.
		time.Sleep(30 * time.Second)
		r.call(feeder, third.Job, fence(3), notWaiting) // The second proof needs all of the memory.
		time.Sleep(30 * time.Second)
		r.finish(r.call(feeder, third.Job, fence(3), accepted), 3, accepted)
	})
}

func TestRevokedLeaseEndsItsFeed(t *testing.T) {
	withFeeds(t, func(r *feedRig) {
		c := r.call(feeder, r.attach(1, 0).Job, fence(1), accepted)
		r.leader.revoke(fence(1), false)
		r.leader.dropped(r.t, fence(1), false)
		if _, err := c.Write([]byte{1}); !errors.Is(err, io.ErrClosedPipe) {
			r.t.Errorf("the feed goes on (%v)", err)
		}
	})
}

func TestDrainKeepsAFeedThatHasBegun(t *testing.T) {
	withFeeds(t, func(r *feedRig) {
		c := r.call(feeder, r.attach(1, 0).Job, fence(1), accepted)
		r.attach(2, 0)
		r.leader.revoke(fence(1), true)
		r.leader.dropped(r.t, fence(1), true)
		r.update(r.state.Drain)
		r.leader.dropped(r.t, fence(2), false)
		r.finish(c, 1, accepted)
		time.Sleep(lease)
		r.leader.report(r.t, fence(1), internalv1.Outcome_OUTCOME_PROVED)
	})
}
