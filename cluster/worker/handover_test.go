package worker

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/feed"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine/handover"
	"rpp-node/prover/usercircuit/registered"
)

// tableWitness has two rows of two columns, so its panel order is 1, 3, 2, 4.
var tableWitness = []byte{1, 2, 3, 4}

func column(i int64) *internalv1.Piece {
	return &internalv1.Piece{Data: []byte{tableWitness[i], tableWitness[2+i]}, Extent: &internalv1.Extent{Offset: i, Run: 1, Stride: 2}}
}

// tableGrant is thirdOfFour for a job with tableWitness.
func tableGrant(t *testing.T, sequence uint64) *internalv1.Grant {
	g := thirdOfFour(sequence)
	s, err := spec.Decode(g.Spec)
	if err != nil {
		t.Fatal(err)
	}
	s.Witness = blake3.Sum256(tableWitness)
	id := s.ID()
	g.Spec, g.Job, g.WitnessDigest, g.WitnessBytes = s.Encode(), id[:], s.Witness[:], uint64(len(tableWitness))
	return g
}

// pullTable asks the worker for the witness as the fourth participant, and puts the pieces of either order in their places.
func pullTable(r *rig, g *internalv1.Grant) ([]byte, error) {
	witness, rows := make([]byte, len(tableWitness)), 0
	err := r.ServePeer(r.t.Context(), [32]byte{3}, newScripted(func(m *internalv1.Piece) []*internalv1.Piece {
		if e := m.Extent; e != nil {
			handover.Extent{Offset: e.Offset, Run: e.Run, Stride: e.Stride}.Scatter(witness, m.Data)
		} else {
			rows += copy(witness[rows:], m.Data)
		}
		return nil
	}, &internalv1.Piece{Seat: g.Fence, Cargo: traces}))
	return witness, err
}

// startHelper grants a helper's part, connects its coordinator, and returns the task that the device gets.
func startHelper(r *rig, leader *conn, g *internalv1.Grant) (task *Task) {
	leader.grant(g)
	go r.ServePeer(r.t.Context(), [32]byte{0}, newScripted(func(*internalv1.Piece) []*internalv1.Piece { return nil }, &internalv1.Piece{Seat: g.Fence}))
	synctest.Wait()
	r.dev.set(func() { task = r.dev.tasks[len(r.dev.tasks)-1] })
	return task
}

func TestHelperGetsTheWitnessInPanelOrder(t *testing.T) {
	last := &internalv1.Piece{Last: true}
	outside := &internalv1.Piece{Data: []byte{1, 3}, Extent: &internalv1.Extent{Offset: 2, Run: 1, Stride: 2}}
	for name, answers := range map[string]map[string][]*internalv1.Piece{
		"after some rows":        {"second": {{Data: []byte{1}}, column(0), column(1), last}},
		"from two seats":         {"second": {column(0)}, "coordinator": {column(1), last}},
		"before the rows":        {"second": {column(0)}, "coordinator": {{Data: tableWitness}, last}},
		"after an invalid piece": {"second": {outside}, "coordinator": {column(0), column(1), last}},
	} {
		t.Run(name, func(t *testing.T) {
			withGroup(t, &earlierPeers{answers: answers}, func(r *rig, leader *conn) {
				g := tableGrant(r.t, 1)
				leader.grant(g)
				go r.ServePeer(r.t.Context(), [32]byte{0}, newScripted(func(*internalv1.Piece) []*internalv1.Piece { return nil }, &internalv1.Piece{Seat: g.Fence}))
				if got, err := pullTable(r, g); err != nil || !bytes.Equal(got, tableWitness) {
					r.t.Errorf("the fourth participant gets %v (%v)", got, err)
				}
				synctest.Wait()
				r.dev.set(func() {
					if len(r.dev.tasks) != 1 {
						r.t.Errorf("the device has got %d tasks", len(r.dev.tasks))
					}
				})
			})
		})
	}
}

// tableOwnedWitness is a device that has taken tableWitness over.
type tableOwnedWitness struct{ paused, released atomic.Bool }

func (c *tableOwnedWitness) Kept() bool { return !c.released.Load() }
func (c *tableOwnedWitness) Release()   { c.released.Store(true) }

func (c *tableOwnedWitness) Recover(_ context.Context, position int64) (handover.Piece, error) {
	if c.paused.Load() {
		return handover.Piece{}, errors.New("paused")
	}
	return handover.Piece{Extent: handover.Extent{Offset: position / 2, Run: 1, Stride: 2}, Data: column(position / 2).Data}, nil
}

func tablePeers() *earlierPeers {
	return &earlierPeers{answers: map[string][]*internalv1.Piece{"second": {{Data: slices.Clone(tableWitness)}, {Last: true}}}}
}

func TestLaterParticipantGetsTheWitnessFromTheDevice(t *testing.T) {
	withGroup(t, tablePeers(), func(r *rig, leader *conn) {
		g, owned := tableGrant(r.t, 1), new(tableOwnedWitness)
		task := startHelper(r, leader, g)
		task.HandOverWitness(owned)
		synctest.Wait()
		if _, err := task.WitnessFile.Stat(); err == nil {
			r.t.Error("the worker has kept its memory file")
		}
		if got, err := pullTable(r, g); err != nil || !bytes.Equal(got, tableWitness) {
			r.t.Errorf("the fourth participant gets %v (%v)", got, err)
		}
		owned.paused.Store(true)
		began := time.Now()
		if _, err := pullTable(r, g); err == nil || time.Since(began) > 0 {
			r.t.Errorf("with a paused device, the fourth participant gets %v after %v", err, time.Since(began))
		}
	})
}

func TestDeviceKeepsTheWitnessUnlessTheJobHasEnded(t *testing.T) {
	for _, ended := range []bool{false, true} {
		withGroup(t, tablePeers(), func(r *rig, leader *conn) {
			first, owned := tableGrant(r.t, 1), new(tableOwnedWitness)
			startHelper(r, leader, first).HandOverWitness(owned)
			leader.revoke(workerstate.FenceOf(first.Fence), false)
			if ended { // The helper may have lost its coordinator before it hears why.
				leader.send(&internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Revoke{Revoke: &internalv1.Revoke{Fence: first.Fence, JobEnded: true}}})
			}
			if synctest.Wait(); owned.released.Load() != ended {
				r.t.Errorf("ended=%v: released=%v", ended, !ended)
			}
			if task := startHelper(r, leader, tableGrant(r.t, 2)); (task.KeptWitness == nil) != ended || (task.WitnessFile == nil) == ended {
				r.t.Errorf("ended=%v: the next task has the kept witness %v and the file %v", ended, task.KeptWitness, task.WitnessFile)
			}
		})
	}
}

// The leader grants a takeover as soon as it has revoked the helpers, so the grant can arrive before the device has stopped.
func TestTakeoverGetsTheWitnessOfAHelperThatIsStillStopping(t *testing.T) {
	withGroup(t, tablePeers(), func(r *rig, leader *conn) {
		first, takeover := tableGrant(r.t, 1), tableGrant(r.t, 2)
		startHelper(r, leader, first).HandOverWitness(new(tableOwnedWitness))
		r.dev.set(func() { r.dev.stopsAfter = 100 * time.Millisecond })
		takeover.Crew.Resumes = true
		leader.revoke(workerstate.FenceOf(first.Fence), false)
		startHelper(r, leader, takeover)
		time.Sleep(time.Second)
		r.dev.set(func() {
			if len(r.dev.tasks) != 2 || r.dev.tasks[1].KeptWitness == nil {
				r.t.Errorf("the device has got %d tasks; want a second task with the kept witness", len(r.dev.tasks))
			}
		})
	})
}

// The caller can learn of a takeover before the worker does. If its feed replaced the kept witness, the device would also
// discard the helper's results. The feed and the new part wake up together, so the test runs several times.
func TestEarlyFeedDoesNotReplaceTheKeptWitness(t *testing.T) {
	for _, stopsAfter := range slices.Repeat([]time.Duration{0, 100 * time.Millisecond}, 10) {
		withGroup(t, tablePeers(), func(r *rig, leader *conn) {
			first, takeover := tableGrant(r.t, 1), tableGrant(r.t, 2)
			takeover.Crew = &internalv1.Crew{LogShards: 2, Seats: takeover.Crew.Seats[2:3], Resumes: true, Open: true}
			takeover.Feeders = [][]byte{feeder[:]}
			startHelper(r, leader, first).HandOverWitness(new(tableOwnedWitness))
			r.dev.set(func() { r.dev.stopsAfter = stopsAfter })
			leader.revoke(workerstate.FenceOf(first.Fence), false)

			c, served := net.Pipe()
			defer c.Close()
			go r.Feed(r.t.Context(), feeder, served)
			fence := feed.Fence(workerstate.FenceOf(takeover.Fence))
			binary.Write(c, binary.LittleEndian, feed.Request{Job: [32]byte(takeover.Job), Fence: fence, Size: int64(len(tableWitness))})
			synctest.Wait()
			leader.grant(takeover)

			(&feedRig{rig: r}).expect(c, notWaiting)
			r.dev.set(func() {
				if len(r.dev.tasks) != 2 || r.dev.tasks[1].KeptWitness == nil {
					r.t.Errorf("the device has got %d tasks; want a second task with the kept witness", len(r.dev.tasks))
				}
			})
		})
	}
}

// The leader has heard that the successor is fed, so it must soon hear that the device has lost the witness after all.
func TestSuccessorWithoutTheWitnessFailsAtOnce(t *testing.T) {
	withGroup(t, tablePeers(), func(r *rig, leader *conn) {
		first, takeover := tableGrant(r.t, 1), tableGrant(r.t, 2)
		takeover.Crew = &internalv1.Crew{LogShards: 2, Seats: takeover.Crew.Seats[2:3], Resumes: true, Open: true}
		startHelper(r, leader, first).HandOverWitness(new(lostOwnedWitness))
		r.dev.set(func() { r.dev.stopsAfter = 5 * time.Second })
		leader.revoke(workerstate.FenceOf(first.Fence), false)
		leader.grant(takeover)
		time.Sleep(4 * time.Second)
		leader.take()
		time.Sleep(2 * time.Second)
		leader.report(r.t, workerstate.FenceOf(takeover.Fence), internalv1.Outcome_OUTCOME_UNAVAILABLE)
	})
}

// lostOwnedWitness is the witness of a process that has died.
type lostOwnedWitness struct{ tableOwnedWitness }

func (*lostOwnedWitness) Kept() bool { return false }

func TestStoppedHelperEndsALongStepOnlyForATakeover(t *testing.T) {
	for name, c := range map[string]struct{ takeover, runs, displaced bool }{
		"a takeover waits":  {takeover: true, runs: true},
		"nothing waits":     {runs: true, displaced: true},
		"its process hangs": {takeover: true, displaced: true},
	} {
		withGroup(t, tablePeers(), func(r *rig, leader *conn) {
			const step = 5 * time.Minute
			first, takeover := tableGrant(r.t, 1), tableGrant(r.t, 2)
			first.Crew.Open = true
			takeover.Crew.Resumes = true
			task := startHelper(r, leader, first)
			task.KeyProgress(1, 2)
			r.dev.set(func() { r.dev.stopsAfter = step })
			leader.revoke(workerstate.FenceOf(first.Fence), false)
			synctest.Wait()
			r.dev.set(func() { r.dev.stopsAfter = 0 })
			if c.takeover {
				startHelper(r, leader, takeover)
			}
			for range step/time.Second - 1 {
				time.Sleep(time.Second)
				if c.runs {
					task.Progress(device.Progress{})
				}
			}
			displaced := false
			select {
			case <-task.Displaced:
				displaced = true
			default:
			}
			if fed := leader.lastBeat(r.t).Devices[0].Fed; displaced != c.displaced || (len(fed) == 1) != c.takeover {
				r.t.Errorf("%s: displaced=%t, and the parts %v count as fed", name, displaced, fed)
			}
			if key := leader.lastBeat(r.t).Devices[0].Key; (key != nil) != c.takeover {
				r.t.Errorf("%s: the heartbeat has the key %v", name, key)
			}
			time.Sleep(2 * time.Second)
		})
	}
}

func TestLargeStoredWitnessComesInAMemoryFile(t *testing.T) {
	withGroup(t, &earlierPeers{}, func(r *rig, leader *conn) {
		witness := bytes.Repeat([]byte{7}, registered.MaxInlineBytes+1)
		s, err := spec.Decode(registeredGrant(1).Spec)
		if err != nil {
			r.t.Fatal(err)
		}
		s.Witness = blake3.Sum256(witness)
		leader.grant(grantOf(s, bytes.Clone(witness), fence(1)))
		synctest.Wait()
		r.dev.set(func() {
			task := r.dev.tasks[0]
			if task.Witness != nil || task.HandOverWitness == nil || !bytes.Equal(mappedContents(r.t, task.WitnessFile, task.WitnessPadding), witness) {
				r.t.Error("the device cannot take the witness over")
			}
		})
	})
}

// busyOwnedWitness is a device that answers only when its present extension has ended.
type busyOwnedWitness struct {
	tableOwnedWitness
	until time.Time
}

func (c *busyOwnedWitness) Recover(ctx context.Context, position int64) (handover.Piece, error) {
	select {
	case <-time.After(time.Until(c.until)):
		return c.tableOwnedWitness.Recover(ctx, position)
	case <-ctx.Done():
		return handover.Piece{}, ctx.Err()
	}
}

func TestLaterParticipantWaitsForABusyDeviceButNotForASilentDevice(t *testing.T) {
	const extension = 5 * time.Minute
	for runs, want := range map[bool]time.Duration{true: extension, false: workerstate.PeerTimeout} {
		withGroup(t, tablePeers(), func(r *rig, leader *conn) {
			r.dev.set(func() { r.dev.takes = time.Hour })
			g, began := tableGrant(r.t, 1), time.Now()
			task := startHelper(r, leader, g)
			task.HandOverWitness(&busyOwnedWitness{until: began.Add(extension)})
			go func() {
				for runs && time.Since(began) < extension {
					task.Progress(device.Progress{})
					time.Sleep(time.Second)
				}
			}()
			got, err := pullTable(r, g)
			if took := time.Since(began); took != want || bytes.Equal(got, tableWitness) != runs {
				r.t.Errorf("runs=%t: the fourth participant gets %v (%v) after %v", runs, got, err, took)
			}
			time.Sleep(time.Second)
		})
	}
}

func TestHeartbeatsShowTheWitnessWhileItArrives(t *testing.T) {
	rows := func(from, to int) *internalv1.Piece {
		return &internalv1.Piece{Data: slices.Clone(tableWitness[from:to])}
	}
	for done, first := range map[uint32]*internalv1.Piece{250_000: rows(0, 1), 500_000: column(0)} {
		answers := map[string][]*internalv1.Piece{"second": {first}, "coordinator": {column(0), column(1), {Last: true}}}
		if first.Extent != nil {
			answers["coordinator"] = answers["coordinator"][1:]
		}
		withGroup(t, &earlierPeers{answers: answers}, func(r *rig, leader *conn) {
			leader.grant(tableGrant(r.t, 1))
			if got := leader.lastBeat(r.t).Devices[0].Receiving; len(got) != 1 || got[0].Done != done {
				r.t.Errorf("the heartbeat has %v, want %d millionths", got, done)
			}
			time.Sleep(workerstate.PeerTimeout)
			if d := leader.lastBeat(r.t).Devices[0]; len(d.Receiving) != 0 || len(d.Fed) != 1 {
				r.t.Errorf("after the witness, the heartbeat has %v", d)
			}
		})
	}
}

func TestNextFeedWaitsForTheMemoryOfAWitnessThatIsReadInPlace(t *testing.T) {
	withGroup(t, tablePeers(), func(r *rig, leader *conn) {
		g, next := tableGrant(r.t, 1), registeredGrant(2)
		g.PeakBytes = uint64(r.dev.info.MemoryBytes) - uint64(len(tableWitness))
		task := startHelper(r, leader, g)
		next.Witness, next.Attached, next.WitnessBytes, next.Feeders = nil, true, 1, [][]byte{feeder[:]}
		leader.grant(next)
		awaitsFeed := func() (awaits bool) {
			part := r.under(fence(2))
			r.locked(func() { awaits = r.state.AwaitsFeed(part) })
			return awaits
		}
		if awaitsFeed() {
			r.t.Error("the next witness may come while the file is there")
		}
		if task.HandOverWitness(new(tableOwnedWitness)); !awaitsFeed() {
			r.t.Error("the next witness waits although the device has taken the file over")
		}
	})
}
