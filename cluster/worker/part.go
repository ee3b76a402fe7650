package worker

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler"
)

// part is what is done for a part of the books.
type part struct {
	*workerstate.Part
	ctx           context.Context // ends when it is given up
	cancel        context.CancelFunc
	deviceStarted bool    // guarded by Worker.mu; its device works on it
	inputs        *inputs // guarded by Worker.mu; nil until they are here

	peerTimeout time.Duration // how long another worker of its group, or its own device, may be silent

	values *largeValues // guarded by Worker.mu; nil unless its circuit has values in pieces

	witness  witnessState
	quotient *spool    // guarded by Worker.mu; nil unless its group relays the quotient
	meter    sendMeter // of what it sends to its group

	activePulls int           // guarded by Worker.mu; the later seats that are reading its witness
	piecesSent  atomic.Uint64 // grows while they read its memory file
	panelLock   chan struct{} // holds a token while one of them reads a panel from the device
	jobEnded    bool          // guarded by Worker.mu; no other part of the job will follow

	needed     chan struct{} // see Task.Needed
	markNeeded func()        // closes that channel, once

	// Of a helper: its link, once.
	coordinatorLink      chan Link
	coordinatorConnected bool          // guarded by Worker.mu
	displaced            chan struct{} // see Task.Displaced
	markDisplaced        func()        // closes that channel, once

	// Of a coordinator: the helpers that have joined, and the calls by position.
	joins chan Joiner
	dials []*helperDial // guarded by Worker.mu
}

func newPart(ctx context.Context, statePart *workerstate.Part, peerTimeout time.Duration) *part {
	p := &part{Part: statePart, coordinatorLink: make(chan Link, 1), displaced: make(chan struct{}), panelLock: make(chan struct{}, 1)}
	p.peerTimeout = peerTimeout
	p.ctx, p.cancel = context.WithCancel(ctx)
	p.markDisplaced = sync.OnceFunc(func() { close(p.displaced) })
	p.needed = make(chan struct{})
	p.markNeeded = sync.OnceFunc(func() { close(p.needed) })
	if p.Group.GetOpen() && !p.IsHelper() {
		p.joins = make(chan Joiner, scheduler.RanksMax)
	}
	return p
}

// inputs are what a part is proved from, or why they are not here.
type inputs struct {
	task *Task
	err  error

	mu    sync.Mutex
	inUse bool // guarded by mu; a device reads the witness ahead of its turn
	wiped bool // guarded by mu; nobody else needs it
}

// wipe overwrites the witness, as soon as nobody reads it.
func (in *inputs) wipe() {
	if in == nil {
		return
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.wiped = true
	if !in.inUse {
		clear(in.task.Witness)
	}
}

// withTask has use read the witness, unless it is overwritten already.
func (in *inputs) withTask(use func(*Task)) {
	in.mu.Lock()
	in.inUse = !in.wiped
	inUse := in.inUse
	in.mu.Unlock()
	if !inUse {
		return
	}
	use(in.task)
	in.mu.Lock()
	defer in.mu.Unlock()
	in.inUse = false
	if in.wiped {
		clear(in.task.Witness)
	}
}

// recordProgress records that the device of a group's part runs. Only the parts of an open group report that to the leader.
func (w *Worker) recordProgress(p *part, m device.Progress) {
	p.Pulses.Add(1)
	if !p.Group.Open {
		return
	}
	p.AwaitedRank.Store(uint32(m.AwaitedRank))
	p.SetSteps(m.StepCount, w.cfg.Now())
	p.Device.ResidentBytes.Store(w.cfg.Devices[p.Device.Index].ResidentBytes())
}
