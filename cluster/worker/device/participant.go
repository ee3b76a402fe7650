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

// witnessKept replaces StateRetention if the seat has the only copy of its witness. The worker normally sends a Leave much
// earlier, but it may have promised that witness to a part that still waits for its coordinator.
const witnessKept = 4 * StateRetention

var errOrphaned = errors.New("device: lost the connection to the coordinator")

// stream is a device's end of one between two participants.
type stream struct {
	s      *server
	id     uint64
	link   uint8
	in     *Queue
	unread []byte
	closed atomic.Bool // by a participant that has lost the other, or can't understand it
}

func (l *stream) Read(b []byte) (int, error) {
	if len(l.unread) == 0 {
		if l.unread = l.in.Take(); l.unread == nil {
			return 0, io.EOF
		}
	}
	n := copy(b, l.unread)
	l.unread = l.unread[n:]
	return n, nil
}

func (l *stream) Write(b []byte) (int, error) {
	for piece := range slices.Chunk(b, MaxPieceBytes) {
		if err := l.s.write(&Piece{l.id, l.link, piece}); err != nil {
			return 0, err
		}
	}
	return len(b), nil
}

func (l *stream) Close() error {
	l.closed.Store(true)
	l.in.Discard()
	return l.s.write(&Piece{ID: l.id, Link: l.link})
}

// share takes a seat in a proof. A helper makes nothing.
func (s *server) share(t *Task, links *taskLinks, reports *reporter, k prover, sp *spec.Spec, o engine.Options) (made proof, err error) {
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
		g.Relay, in = &stream{s: s, id: t.ID, link: uint8(last), in: in[last]}, in[:last]
	}
	_, kept := s.state.Progress()
	if t.Role&Helps != 0 {
		l := &stream{s: s, id: t.ID, in: in[0]}
		if err = k.Help(l, sp, t.Witness, o); err != nil && !errors.Is(err, shard.ErrWrong) && (l.closed.Load() || errors.Is(err, shard.ErrPlan)) {
			err = errOrphaned
		}
	} else {
		for i, q := range in {
			g.Helpers = append(g.Helpers, &stream{s: s, id: t.ID, link: uint8(i), in: q})
		}
		if t.Role&Open != 0 {
			var shut func()
			g.Listener, shut = s.openListener(links)
			defer shut()
			if s.o.Steps {
				g.Listener.Observe = reports.observe
			}
		}
		made, err = k.Make(sp, t.Witness, o)
	}
	// The journal of a proof that nobody has joined would say no more than its stages.
	if journal := s.journal(kept, errors.Is(err, proving.ErrFault)); t.Role != Coordinates|Open || len(in) > 0 || helped(journal) {
		b, _ := proto.Marshal(journal) // Every field can be written.
		_ = s.write(&Journal{b})       // A broken pipe shows when the answer is written.
	}
	return made, err
}

// helped reports whether a coordinator has used any result of a helper.
func helped(j *internalv1.Journal) bool {
	return slices.ContainsFunc(j.Entries, func(e *internalv1.JournalEntry) bool { return e.Seat != 0 })
}

// leave gives the seat up.
func (s *server) leave() {
	s.state.Release()
	for _, release := range s.stateWitnessReleases {
		release()
	}
	s.stateSpecID, s.stateWitnessReleases = spec.ID{}, nil
}

// wipe overwrites the buffers that a hiding task has left, unless its seat is still kept. After a cancellation,
// finishCancel frees them instead, which is faster.
func (s *server) wipe() {
	if s.hidden && s.stateSpecID == (spec.ID{}) && s.stop() == nil {
		memory.Wipe()
		s.hidden = false
	}
}

func (s *server) journal(kept shard.Work, invalidProof bool) *internalv1.Journal {
	entries, made := s.state.Progress()
	now := s.o.Now()
	j := &internalv1.Journal{
		Spoiled: invalidProof, RowsKept: uint64(kept.RowsExtended), LeavesKept: uint64(kept.LeavesHashed),
		RowsExtended: uint64(made.RowsExtended - kept.RowsExtended), LeavesHashed: uint64(made.LeavesHashed - kept.LeavesHashed),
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
