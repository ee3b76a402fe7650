package device

import (
	"errors"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/engine"
	"rpp-node/prover/memory"
	"rpp-node/prover/proving"
	"rpp-node/prover/shard"
	"rpp-node/prover/spec"
)

// StateRetention is how long a helper keeps what it has made for a conductor that is lost: until the
// conductor's lease is over, and the next is granted.
const StateRetention = 15 * time.Second

// witnessRetention replaces StateRetention if the seat has the only copy of its witness. The worker normally sends a Leave much
// earlier, but it may have promised that witness to a part that still waits for its coordinator.
const witnessRetention = 4 * StateRetention

var errOrphaned = errors.New("device: lost the connection to the coordinator")

// linkStream is a device's end of one between two participants.
type linkStream struct {
	server *server
	taskID uint64
	link   uint8
	in     *Queue
	unread []byte
	closed atomic.Bool // by a participant that has lost the other, or can't understand it
}

func (l *linkStream) Read(b []byte) (int, error) {
	if len(l.unread) == 0 {
		if l.unread = l.in.Take(); l.unread == nil {
			return 0, io.EOF
		}
	}
	n := copy(b, l.unread)
	l.unread = l.unread[n:]
	return n, nil
}

func (l *linkStream) Write(b []byte) (int, error) {
	for piece := range slices.Chunk(b, MaxPieceBytes) {
		if err := l.server.write(&Piece{l.taskID, l.link, piece}); err != nil {
			return 0, err
		}
	}
	return len(b), nil
}

func (l *linkStream) Close() error {
	l.closed.Store(true)
	l.in.Discard()
	return l.server.write(&Piece{ID: l.taskID, Link: l.link})
}

// proveInGroup takes a seat in a proof. A helper makes nothing.
func (s *server) proveInGroup(t *Task, links *taskLinks, reports *reporter, k prover, sp *spec.Spec, o engine.Options) (result proof, err error) {
	_ = s.write(&Stage{ID: t.ID}) // The worker relays the links from now on. A broken pipe shows when the answer is written.
	in := links.initial
	s.stateSpecID = sp.ID()
	g := &engine.Group{State: &s.state, Clock: &proving.Clock{Now: s.o.Now, After: time.After}}
	o.Group = g
	if o.Plan.LogShards = int(t.Cut.LogShards); t.Cut.LogShards > 0 {
		o.Plan.Even = !t.Cut.Accelerated
	}
	for _, shards := range t.Cut.Shares {
		g.Shares = append(g.Shares, int(shards))
	}
	if last := len(in) - 1; t.Cut.Relayed {
		g.Relay, in = &linkStream{server: s, taskID: t.ID, link: uint8(last), in: in[last]}, in[:last]
	}
	_, priorWork := s.state.Progress()
	if t.Role&Helps != 0 {
		l := &linkStream{server: s, taskID: t.ID, in: in[0]}
		if err = k.Help(l, sp, t.Witness, o); err != nil && !errors.Is(err, shard.ErrWrong) && (l.closed.Load() || errors.Is(err, shard.ErrPlan)) {
			err = errOrphaned
		}
	} else {
		for i, q := range in {
			g.Helpers = append(g.Helpers, &linkStream{server: s, taskID: t.ID, link: uint8(i), in: q})
		}
		if t.Role&AcceptsHelpers != 0 {
			var closeListener func()
			g.Listener, closeListener = s.openListener(links)
			defer closeListener()
			if s.o.ReportSteps {
				g.Listener.OnJournal = reports.observe
			}
		}
		result, err = k.Make(sp, t.Witness, o)
	}
	// The journal of a proof that nobody has joined would say no more than its stages.
	if journal := s.buildJournal(priorWork, errors.Is(err, proving.ErrFault)); t.Role != Coordinates|AcceptsHelpers || len(in) > 0 || usedHelperResult(journal) {
		b, _ := proto.Marshal(journal) // Every field can be written.
		_ = s.write(&Journal{b})       // A broken pipe shows when the answer is written.
	}
	return result, err
}

// usedHelperResult reports whether a coordinator has used any result of a helper.
func usedHelperResult(j *internalv1.Journal) bool {
	return slices.ContainsFunc(j.Entries, func(e *internalv1.JournalEntry) bool { return e.Seat != 0 })
}

// releaseState gives the seat up.
func (s *server) releaseState() {
	s.state.Release()
	for _, release := range s.stateWitnessReleases {
		release()
	}
	s.stateSpecID, s.stateWitnessReleases = spec.ID{}, nil
}

// wipeAfterHidingTask overwrites the buffers that a hiding task has left, unless its seat is still kept. After a cancellation,
// finishCancel frees them instead, which is faster.
func (s *server) wipeAfterHidingTask() {
	if s.needsWipe && s.stateSpecID == (spec.ID{}) && s.checkCancelled() == nil {
		memory.Wipe()
		s.needsWipe = false
	}
}

func (s *server) buildJournal(priorWork shard.Work, invalidProof bool) *internalv1.Journal {
	entries, totalWork := s.state.Progress()
	now := s.o.Now()
	j := &internalv1.Journal{
		Spoiled: invalidProof, RowsKept: uint64(priorWork.RowsExtended), LeavesKept: uint64(priorWork.LeavesHashed),
		RowsExtended: uint64(totalWork.RowsExtended - priorWork.RowsExtended), LeavesHashed: uint64(totalWork.LeavesHashed - priorWork.LeavesHashed),
	}
	for _, e := range entries {
		m := &internalv1.JournalEntry{Name: e.Name, Shard: uint32(e.Shard), Step: e.Step[:], Result: e.Result[:], Conducted: e.Conducted}
		if e.Conducted {
			m.Seat, m.Moved, m.SentBytes, m.ReceivedBytes = uint32(e.By), string(e.Moved), uint64(e.Sent), uint64(e.Received)
			m.AgoUs, m.TookUs = uint64(now.Sub(e.From).Microseconds()), uint64(e.To.Sub(e.From).Microseconds())
		}
		j.Entries = append(j.Entries, m)
	}
	return j
}
