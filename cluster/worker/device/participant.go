package device

import (
	"errors"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/platform/memory"
)

// This file runs a group task: the device's work as the coordinator or as a helper of a proof that is split among
// several devices. The prover implements the protocol between them, and only needs byte streams, called links. The
// device's process leaves the network to its worker, so each link is tunnelled through the pipes to the worker:
//
//	coordinator's device <-pipes-> its worker <-network-> helper's worker <-pipes-> helper's device
//
// What a device has computed of the proof is its participant state (server.state), which can outlive the task. A helper
// that loses its coordinator is orphaned. It keeps its state for a while, so that the proof can resume under a new
// coordinator without repeating the helper's work.

// StateRetention is how long an orphaned helper keeps its participant state. It allows for the lost coordinator's lease
// to expire, and for the next lease to be granted.
const StateRetention = 15 * time.Second

// witnessRetention replaces StateRetention if the participant state has the only copy of its witness. The worker
// normally releases that state much earlier, with a Leave message. The longer time is for a worker that has reserved
// the witness for a helper's task, which is still waiting for its coordinator.
const witnessRetention = 4 * StateRetention

var errOrphaned = errors.New("device: lost the connection to the coordinator")

// linkStream is this device's end of a link, the byte stream between two participants. The worker relays the bytes in
// both directions as Piece messages.
type linkStream struct {
	server *server
	taskID uint64
	link   uint8
	in     *Queue      // the pieces that have arrived
	piece  []byte      // that Read has taken last
	unread []byte      // the rest of that piece
	closed atomic.Bool // set by Close, which the prover calls if it has lost the peer or cannot decode its data
}

func (l *linkStream) Read(b []byte) (int, error) {
	if len(l.unread) == 0 {
		ReleasePiece(l.piece)
		l.piece = l.in.Take()
		l.unread = l.piece
		if l.unread == nil {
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

// Close drops the queued pieces, and sends a Piece without data, which marks the end of the link.
func (l *linkStream) Close() error {
	l.closed.Store(true)
	l.in.Discard()
	return l.server.write(&Piece{ID: l.taskID, Link: l.link})
}

// proveInGroup runs a group task with the prover k, and then sends a Journal, the record of who computed which shard
// (range of rows). A helper returns an empty result, together with errOrphaned if it has lost its coordinator.
func (s *server) proveInGroup(t *Task, links *taskLinks, reports *reporter, k prover, sp *spec.Spec, o engine.Options) (result proof, err error) {
	// This nameless Stage tells the worker to start forwarding the links' bytes. Until then, the worker can still send
	// the task again, as it does if the key was missing. Here and below, a broken pipe is detected when the answer is
	// written.
	_ = s.write(&Stage{ID: t.ID})
	// queues has the incoming pieces of each link. The relay, over which the coordinator broadcasts the quotient to all
	// helpers, is present only if t.Cut.Relayed is set:
	//
	//	on a coordinator  helper 1, helper 2, ..., relay
	//	on a helper       coordinator, relay
	queues := links.initial
	s.stateSpecID = sp.ID()
	g := s.joinGroup(t.Cut, &o)
	if t.Cut.Relayed {
		last := len(queues) - 1
		g.Relay = &split.Peer{Stream: &linkStream{server: s, taskID: t.ID, link: uint8(last), in: queues[last]}}
		queues = queues[:last]
	}
	// A resumed proof already has work in its state, which the journal reports separately.
	_, priorWork := s.state.Progress()
	if s.prepared != nil { // A preparation counts as this task's own work.
		priorWork = shard.Work{}
	}
	if t.Role&Helps != 0 {
		l := &linkStream{server: s, taskID: t.ID, in: queues[0]}
		err = k.Help(l, sp, t.Witness, o)
		// The helper counts as orphaned if the link has been closed, or if it cannot follow the coordinator's plan. A
		// wrong result of this device's GPU is reported as such in either case.
		mayBeOrphaned := err != nil && !errors.Is(err, shard.ErrWrong)
		if mayBeOrphaned && (l.closed.Load() || errors.Is(err, shard.ErrPlan)) {
			err = errOrphaned
		}
	} else {
		for i, q := range queues {
			g.Helpers = append(g.Helpers, &split.Peer{Stream: &linkStream{server: s, taskID: t.ID, link: uint8(i), in: q}})
		}
		if t.Role&AcceptsHelpers != 0 {
			var closeListener func()
			g.Listener, closeListener = s.openListener(links)
			defer closeListener()
			g.Listener.OnJournal = reports.observe
		}
		result, err = k.Make(sp, t.Witness, o)
	}
	journal := s.buildJournal(priorWork, errors.Is(err, engine.ErrFault))
	// The journal of a coordinator that began alone and used no helper would say no more than the task's stages.
	beganAlone := t.Role == Coordinates|AcceptsHelpers && len(queues) == 0
	if !beganAlone || usedHelperResult(journal) {
		b, _ := proto.Marshal(journal) // No value of these fields can make it fail.
		_ = s.write(&Journal{b})
	}
	return result, err
}

// joinGroup gives the options a group without links, and the plan for a cut, which says into how many shards the rows are
// divided, and how many of them each participant gets.
func (s *server) joinGroup(cut Cut, o *engine.Options) *engine.Group {
	o.Group = &engine.Group{State: &s.state, Clock: &split.Clock{Now: s.o.Now, After: time.After}}
	o.Plan.LogShards = int(cut.LogShards)
	if cut.LogShards > 0 {
		// An even plan gives every shard an equal part of the quotient and the openings. As in the coordinator's own
		// choice of a plan, it is used unless a GPU takes part.
		o.Plan.Even = !cut.Accelerated
	}
	for _, shards := range cut.Shares {
		o.Group.Shares = append(o.Group.Shares, int(shards))
	}
	return o.Group
}

// usedHelperResult reports whether a coordinator has used any result of a helper. An entry's Seat is the rank of the
// participant that computed the result, and the coordinator has rank 0.
func usedHelperResult(j *internalv1.Journal) bool {
	return slices.ContainsFunc(j.Entries, func(e *internalv1.JournalEntry) bool { return e.Seat != 0 })
}

// releaseState frees the participant state, and the witnesses of the tasks since the last call.
func (s *server) releaseState() {
	s.state.Release()
	for _, release := range s.stateWitnessReleases {
		release()
	}
	s.stateSpecID, s.stateWitnessReleases = spec.ID{}, nil
	s.prepared = nil
}

// wipeAfterHidingTask overwrites the buffers that a hiding (zero-knowledge) task has left, unless its participant state
// is still kept. After a cancellation, finishCancel frees the buffers instead, which is faster.
func (s *server) wipeAfterHidingTask() {
	if s.needsWipe && s.stateSpecID == (spec.ID{}) && s.checkCancelled() == nil {
		memory.Wipe()
		s.needsWipe = false
	}
}

// buildJournal lists the results that this participant has computed or received. priorWork is the work that the state
// held before this task. In the message, Spoiled means that the proof was invalid, and Conducted that this participant
// coordinated the entry's step.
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
