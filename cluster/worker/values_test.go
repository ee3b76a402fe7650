package worker

import (
	"bytes"
	"context"
	"errors"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
)

// twoPieces serves values of two pieces. The download of the second piece fails under the first lease.
type twoPieces struct {
	anyCircuit
	values []byte
	pieces fsm.Pieces
	served atomic.Int32
}

func (s *twoPieces) Download(_ context.Context, g *internalv1.Grant, digest fsm.Digest) ([]byte, error) {
	piece := s.values[:fsm.PieceBytes]
	if digest == s.pieces.At(1) {
		if g.Fence.Sequence == 1 {
			return nil, errors.New("the lease has ended")
		}
		piece = s.values[fsm.PieceBytes:]
	}
	s.served.Add(1)
	return piece, nil
}

func TestLargeValuesAreDownloadedOnceAndMakeWay(t *testing.T) {
	source := &twoPieces{values: bytes.Repeat([]byte("seventeen bytes. "), 1<<20)}
	source.pieces = fsm.PiecesOf(source.values)
	change := func(c *Config) { c.Circuits, c.Cost = source, new(family.Predictor).Cost }
	bubbleWith(t, change, func(r *rig) {
		c := r.connect()
		run := func(g *internalv1.Grant, want internalv1.Outcome) {
			g.LeaseMs = time.Hour.Milliseconds()
			c.grant(g)
			time.Sleep(lease / 2)
			c.report(r.t, fence(int(g.Fence.Sequence)), want)
		}
		inPieces := func(n int) *internalv1.Grant {
			g := registeredGrant(n)
			g.CircuitPieces, g.CircuitValuesBytes = []byte(source.pieces), uint64(len(source.values))
			return g
		}
		run(inPieces(1), internalv1.Outcome_OUTCOME_UNAVAILABLE)
		run(inPieces(2), internalv1.Outcome_OUTCOME_PROVED)
		run(registeredGrant(3), internalv1.Outcome_OUTCOME_PROVED)
		run(inPieces(4), internalv1.Outcome_OUTCOME_PROVED)
		var last Task
		r.dev.set(func() { last = *r.dev.tasks[2] })
		if got := mappedContents(r.t, last.ValuesFile, last.ValuesPadding); !bytes.Equal(got, source.values) || source.served.Load() != 2 {
			r.t.Errorf("the device gets %d bytes after %d downloads", len(got), source.served.Load())
		}
		large := registeredGrant(5)
		large.PeakBytes = uint64(r.dev.Info().MemoryBytes)
		run(large, internalv1.Outcome_OUTCOME_PROVED)
		if _, err := last.ValuesFile.Stat(); !errors.Is(err, os.ErrClosed) {
			r.t.Errorf("the values stay beside a job that needs all memory: %v", err)
		}
	})
}

func TestValuesOfACompactKeyGetNoMemoryFile(t *testing.T) {
	source := &twoPieces{values: bytes.Repeat([]byte("seventeen bytes. "), 1<<20)}
	source.pieces = fsm.PiecesOf(source.values)
	change := func(c *Config) { c.Circuits, c.Cost = source, new(family.Predictor).Cost }
	bubbleWith(t, change, func(r *rig) {
		c, g := r.connect(), registeredGrant(2)
		g.CircuitPieces, g.CircuitValuesBytes = []byte(source.pieces), uint64(len(source.values))
		g.Plan = &internalv1.Plan{Key: uint32(engine.KeyCompact)}
		c.grant(g)
		time.Sleep(lease / 2)
		c.report(r.t, fence(2), internalv1.Outcome_OUTCOME_PROVED)
		var task Task
		r.dev.set(func() { task = *r.dev.tasks[0] })
		if task.ValuesFile != nil || source.served.Load() != 0 {
			r.t.Fatal("the worker has downloaded values for which the device has not asked")
		}
		var got bytes.Buffer
		if err := task.DownloadValues(&got); err != nil || !bytes.Equal(got.Bytes(), source.values) {
			r.t.Errorf("the device gets %d bytes (%v)", got.Len(), err)
		}
	})
}

// onePiece serves values of one byte, but only under the second fence.
type onePiece struct{ anyCircuit }

func (onePiece) Download(_ context.Context, g *internalv1.Grant, _ fsm.Digest) ([]byte, error) {
	if g.Fence.Sequence != 2 {
		return nil, fault.New(fault.CodeNoLease, "unknown fence")
	}
	return []byte{1}, nil
}

func withOnePiece(t *testing.T, test func(*rig, *internalv1.Grant)) {
	g := registeredGrant(1)
	g.CircuitPieces = []byte(fsm.PiecesOf([]byte{1}))
	g.CircuitValuesBytes = 1
	change := func(c *Config) {
		c.Circuits = onePiece{}
		c.Cost = new(family.Predictor).Cost
	}
	bubbleWith(t, change, func(r *rig) { test(r, g) })
}

func TestDownloadOfValuesContinuesUnderANewFence(t *testing.T) {
	withOnePiece(t, func(r *rig, g *internalv1.Grant) {
		c := r.connect()
		c.grant(g)
		synctest.Wait()
		c.Close()
		c, _ = r.accept()
		r.welcome(c, keep(fence(1), fence(2)))
		time.Sleep(downloadRetryDelay + lease/2)
		c.report(r.t, fence(2), internalv1.Outcome_OUTCOME_PROVED)
	})
}

func TestPartWithoutItsValuesDoesNotWaitForTraces(t *testing.T) {
	withOnePiece(t, func(r *rig, g *internalv1.Grant) {
		g.Witness = nil
		g.Attached = true
		g.WitnessBytes = 1
		g.Feeders = [][]byte{feeder[:]}
		c := r.connect()
		c.grant(g)
		time.Sleep(adoptionTimeout + downloadRetryDelay)
		if got := c.report(r.t, fence(1), internalv1.Outcome_OUTCOME_UNAVAILABLE); got.Code == string(fault.CodeFeedStalled) {
			r.t.Errorf("the caller is blamed: %v", got)
		}
	})
}

func TestIdleValuesLeaveMemoryForWaitingPartsAndParticipants(t *testing.T) {
	withFeeds(t, func(r *feedRig) {
		quarter := r.dev.Info().MemoryBytes / 4
		r.attach(1, uint64(quarter))
		r.attach(2, uint64(quarter))
		synctest.Wait()
		r.locked(func() {
			if got := r.unreservedBytes(); got != 2*quarter {
				r.t.Errorf("%d bytes are spare beside two parts, want %d", got, 2*quarter)
			}
			groupPart := &workerstate.Part{Device: r.state.Devices[0], Group: &internalv1.Crew{}}
			r.parts[groupPart] = nil
			defer delete(r.parts, groupPart)
			if got := r.unreservedBytes(); got != 0 {
				r.t.Errorf("%d bytes are spare beside a participant", got)
			}
		})
	})
}
