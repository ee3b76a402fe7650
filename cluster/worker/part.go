package worker

import (
	"context"
	"sync"

	"rpp-node/cluster/internal/workerstate"
	"rpp-node/scheduler"
)

// part is what is done for a part of the books.
type part struct {
	*workerstate.Part
	ctx    context.Context // ends when it is given up
	cancel context.CancelFunc
	begun  bool    // guarded by Worker.mu; its device works on it
	inputs *inputs // guarded by Worker.mu; nil until they are here

	values *largeValues // guarded by Worker.mu; nil unless its circuit has values in pieces

	arrival  arrival
	quotient *spool // guarded by Worker.mu; nil unless its group relays the quotient
	meter    meter  // of what it sends to its group

	pulls      int           // guarded by Worker.mu; the later seats that are reading its witness
	recovering chan struct{} // holds a token while one of them reads a panel from the device
	jobEnded   bool          // guarded by Worker.mu; no other part of the job will follow

	// Of a helper: its link, once.
	conductor chan Link
	called    bool          // guarded by Worker.mu
	displaced chan struct{} // see Task.Displaced
	displace  func()        // closes that channel, once

	// Of a coordinator: the helpers that have joined, and by position how to end each link.
	joins  chan Joiner
	hangUp []context.CancelFunc // guarded by Worker.mu
}

func newPart(ctx context.Context, booked *workerstate.Part) *part {
	p := &part{Part: booked, conductor: make(chan Link, 1), displaced: make(chan struct{}), recovering: make(chan struct{}, 1)}
	p.ctx, p.cancel = context.WithCancel(ctx)
	p.displace = sync.OnceFunc(func() { close(p.displaced) })
	if p.Crew.GetOpen() && !p.Helps() {
		p.joins = make(chan Joiner, scheduler.PositionsMax)
	}
	return p
}

// inputs are what a part is proved from, or why they are not here.
type inputs struct {
	task *Task
	err  error

	mu   sync.Mutex
	lent bool // guarded by mu; a device reads the witness ahead of its turn
	over bool // guarded by mu; nobody else needs it
}

// wipe overwrites the witness, as soon as nobody reads it.
func (in *inputs) wipe() {
	if in == nil {
		return
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.over = true
	if !in.lent {
		clear(in.task.Witness)
	}
}

// lend has use read the witness, unless it is overwritten already.
func (in *inputs) lend(use func(*Task)) {
	in.mu.Lock()
	in.lent = !in.over
	lent := in.lent
	in.mu.Unlock()
	if !lent {
		return
	}
	use(in.task)
	in.mu.Lock()
	defer in.mu.Unlock()
	in.lent = false
	if in.over {
		clear(in.task.Witness)
	}
}
