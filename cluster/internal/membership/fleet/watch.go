package fleet

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/state/fsm"
)

const (
	// SilenceMax is how long a worker may go without reporting before it counts as gone.
	SilenceMax = 10 * time.Second
	// StartMax replaces SilenceMax for a worker that has joined and has not reported yet.
	StartMax = 30 * time.Second
	// LeftGrace is how long a pool worker that shut down stays a member. A restart within
	// this time needs no token.
	LeftGrace = 10 * time.Second
	// stepMax bounds the time that one Tick counts. A leader that was paused, or whose clock
	// jumped, heard nobody in that time, which says nothing about the workers.
	stepMax = 2 * time.Second
)

// Presence is what the leader knows about a worker.
type Presence uint8

// The kinds of presence.
const (
	Present Presence = iota // it has a session, or it has just joined
	Quiet                   // it has no session, and will count as gone unless it reports
	Silent                  // it stopped reporting without notice
	Left                    // it said that it shuts down
)

// Gone reports whether nothing should wait for the worker.
func (p Presence) Gone() bool { return p >= Silent }

// Worker is a member that is a worker, as a Tick sees it.
type Worker struct {
	ID     fsm.NodeID
	Pooled bool
	// Left says that the replicated state records a shutdown, perhaps under another leader.
	Left bool
	// Gossips says that gossip finds the worker alive. Such a worker is never Silent.
	Gossips bool
}

// Watch follows the workers during one term of a leader. The zero value is ready for use, and
// it is safe for concurrent use.
type Watch struct {
	mu      sync.Mutex // guards the rest
	term    uint64
	ticked  time.Time
	workers map[fsm.NodeID]*record
	// sessions counts open sessions. It outlives terms, because every session is closed once.
	sessions map[fsm.NodeID]int
}

type record struct {
	pooled, gossips bool
	starting        bool          // it joined in this term and has not reported
	left            bool          // its last report announced a shutdown
	silence         time.Duration // since its last report or session
}

// record finds or adds the record of a worker.
func (w *Watch) record(id fsm.NodeID) *record {
	if w.workers[id] == nil {
		if w.workers == nil {
			w.workers = map[fsm.NodeID]*record{}
		}
		w.workers[id] = &record{}
	}
	return w.workers[id]
}

// Joined records that a worker has joined, or joined again, and has yet to start.
func (w *Watch) Joined(id fsm.NodeID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	*w.record(id) = record{starting: true}
}

// Heard records a report of a worker, which may announce its shutdown.
func (w *Watch) Heard(id fsm.NodeID, leaving bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	r := w.record(id)
	r.starting, r.left, r.silence = false, leaving, 0
}

// Connect records a session of a worker, until the returned function is called.
func (w *Watch) Connect(id fsm.NodeID) (disconnect func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sessions == nil {
		w.sessions = map[fsm.NodeID]int{}
	}
	w.sessions[id]++
	w.record(id).starting = false
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.sessions[id]--; w.sessions[id] == 0 {
			delete(w.sessions, id)
		}
	}
}

// Tick lets time pass and forgets the workers that are no longer members. A new term forgets
// the silence counted so far: the workers may have reported to another leader since.
func (w *Watch) Tick(term uint64, now time.Time, members []Worker) {
	w.mu.Lock()
	defer w.mu.Unlock()
	step := min(max(now.Sub(w.ticked), 0), stepMax)
	next := make(map[fsm.NodeID]*record, len(members))
	for _, m := range members {
		r := w.workers[m.ID]
		switch {
		case r == nil || term != w.term && w.term != 0:
			r = &record{left: m.Left}
		case w.sessions[m.ID] > 0:
			r.silence = 0
		default:
			r.silence += step
		}
		r.pooled, r.gossips = m.Pooled, m.Gossips
		next[m.ID] = r
	}
	w.term, w.ticked, w.workers = term, now, next
}

// Reset forgets all workers. A node calls it while it does not lead.
func (w *Watch) Reset() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.term, w.workers = 0, nil
}

// Presence says how a worker stands.
func (w *Watch) Presence(id fsm.NodeID) Presence {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.presence(id)
}

func (w *Watch) presence(id fsm.NodeID) Presence {
	r := w.workers[id]
	switch {
	case w.sessions[id] > 0:
		return Present
	case r == nil:
		return Quiet
	case r.left:
		return Left
	case r.starting && r.silence < stretch.Timeout(StartMax):
		return Present
	case r.gossips || r.silence < stretch.Timeout(SilenceMax):
		return Quiet
	}
	return Silent
}

// Due lists the pool workers that the leader should remove: those that have been silent for
// the timeout, and those that left.
func (w *Watch) Due(timeout time.Duration) []fsm.NodeID {
	return w.gone(func(r *record) bool { return r.pooled && (r.silence >= timeout || r.left && r.silence >= LeftGrace) })
}

// Gone lists the workers that are gone, the longest silence first.
func (w *Watch) Gone() []fsm.NodeID { return w.gone(func(*record) bool { return true }) }

func (w *Watch) gone(keep func(*record) bool) (list []fsm.NodeID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for id, r := range w.workers {
		if w.presence(id).Gone() && keep(r) {
			list = append(list, id)
		}
	}
	slices.SortFunc(list, func(a, b fsm.NodeID) int {
		return cmp.Or(cmp.Compare(w.workers[b].silence, w.workers[a].silence), slices.Compare(a[:], b[:]))
	})
	return list
}
