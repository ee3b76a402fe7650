package worker

import (
	"bytes"
	"context"
	"errors"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
	"rpp-node/prover/proving"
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
	change := func(c *Config) { c.Circuits, c.Cost = source, new(proving.Predictor).Cost }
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
