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

// part is one device's work on one job. It adds the goroutines' shared data (context, inputs, connections) to the state
// machine's workerstate.Part. It exists from the state machine's order to fetch its inputs (Fetch) until removePart.
//
// In a split proof, the part is one participant of a group: the coordinator or a helper. Other participants may
// download (pull) the witness and the quotient from it; see pipeline.go.
type part struct {
	*workerstate.Part
	ctx           context.Context // ends when the part is abandoned or removed
	cancel        context.CancelFunc
	deviceStarted bool    // guarded by Worker.mu; the device has begun the task
	inputs        *inputs // guarded by Worker.mu; nil until fetchInputs has ended

	peerTimeout time.Duration // how long another worker of its group, or its own device, may be silent

	values *largeValues // guarded by Worker.mu; nil unless its circuit has large preprocessed values

	// deviceState is set if the device holds results that read the witness. Worker.mu guards it.
	deviceState KeptState

	witness  witnessState
	quotient *spool    // guarded by Worker.mu; the buffered quotient, if its group passes that from worker to worker
	meter    sendMeter // measures how fast the part sends to its group

	activePulls int           // guarded by Worker.mu; the number of participants that are reading its witness
	piecesSent  atomic.Uint64 // counts the pieces sent to them from the worker's copy of the witness
	panelLock   chan struct{} // a lock, held while one of them reads a panel (a few columns) from the device
	jobEnded    bool          // guarded by Worker.mu; no other part of the job will follow

	// needed is closed when the part has been cancelled, and another task waits for the device. The device then waits
	// only briefly for the part to stop (Task.Needed).
	needed     chan struct{}
	markNeeded func() // closes that channel, once

	// These fields are for a helper. coordinatorLink delivers the one link from its coordinator. A cancelled helper may
	// finish its current step, because a new coordinator may take the proof over and use the result.
	coordinatorLink      chan Link
	coordinatorConnected bool          // guarded by Worker.mu
	displaced            chan struct{} // closed when it must stop without finishing that step (Task.Displaced)
	markDisplaced        func()        // closes that channel, once

	// These fields are for a coordinator. joins delivers the helpers that join the running proof.
	joins chan Joiner
	dials []*helperDial // guarded by Worker.mu; indexed by rank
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

// inputs holds a part's task, and the error if fetching has failed. The witness is secret, so it is overwritten when
// the part ends. Device.Next, which sends a task to the device in advance, may be reading it at that moment; withTask
// then overwrites it afterwards.
type inputs struct {
	task *Task
	err  error

	mu    sync.Mutex
	inUse bool // guarded by mu; withTask is reading the witness
	wiped bool // guarded by mu; wipe has been called
}

// wipe overwrites the witness, or leaves that to a withTask that is under way. It does nothing for nil inputs.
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

// withTask calls use, and keeps the witness intact meanwhile. It does nothing after wipe.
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

// recordProgress records a sign of life from the device of a group's part. Only the parts of an open group, which
// helpers can still join, report it to the leader.
func (w *Worker) recordProgress(p *part, m device.Progress) {
	p.Pulses.Add(1)
	if !p.Group.Open {
		return
	}
	p.AwaitedRank.Store(uint32(m.AwaitedRank))
	p.SetSteps(m.StepCount, w.cfg.Now())
	p.Device.ResidentBytes.Store(w.cfg.Devices[p.Device.Index].ResidentBytes())
}
