package child

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/engine/handover"
)

// The worker runs each device's prover in a child process, and passes it a large witness as a shared memory file. So
// that the witness is not in memory twice, the process can take the file over, and free it while copying from it.
//
// The worker may still need the witness, for instance to send it to a helper that joins a split proof. It must then ask
// the process, which has the only copy on this worker. This file is the worker's side of that arrangement:
//
//	process -> worker: Claim    the process wants to take the file over
//	worker -> process: Yield    the worker no longer reads the file
//	worker -> process: Recover  asks for a piece of the witness while a task runs; the reply is Recovered
//	worker -> process: Leave    the process may free a witness that it has kept
//
// The process normally frees the witness when the task ends. The exception is a helper that has lost its coordinator
// (is orphaned): it keeps the witness, so that its next task can resume the proof under a new coordinator.

// recoverRetryInterval is the time between two attempts to get a witness from a process that cannot recover it yet.
const recoverRetryInterval = 20 * time.Millisecond

var (
	errPaused      = errors.New("child: the device is paused")
	errWitnessGone = errors.New("child: the device no longer has the witness")
)

// ownedWitness is the worker's handle for a witness that a process has taken over. It implements worker.OwnedWitness.
// A Claim creates it in the state running:
//
//	state     meaning                               leads to
//	running   Recover can send requests             orphaned if the task loses its coordinator, or else gone
//	orphaned  a new task can use the witness        running if the next task does, or gone if it brings its own
//	gone      p.ownedWitness no longer points here
//
// Release also leads to gone.
type ownedWitness struct {
	p        *process
	replies  chan *device.Recovered // has capacity 1, and holds the latest reply to a Recover request
	taskID   atomic.Uint64          // the last task that has used the witness
	running  atomic.Bool            // that task is under way, so runTask reads the process's replies
	orphaned atomic.Bool            // that task has ended, and the process has kept the witness
}

// handleClaim passes a handle for the witness to the worker, and sends Yield once the worker no longer reads the task's
// memory file. It waits for that in the background, so that the caller can go on reading replies.
func (p *process) handleClaim(t *worker.Task, id uint64) {
	owned := &ownedWitness{p: p, replies: make(chan *device.Recovered, 1)}
	owned.beginTask(id)
	p.ownedWitness.Store(owned)
	go func() {
		if t.HandOverWitness != nil {
			t.HandOverWitness(owned)
		}
		_ = p.writeMessage(&device.Yield{ID: id}) // The reader of the replies detects a dead process.
	}()
}

// beginTask records that a task uses the witness.
func (owned *ownedWitness) beginTask(taskID uint64) {
	owned.taskID.Store(taskID)
	owned.running.Store(true)
	owned.orphaned.Store(false)
}

// reuseOrDropWitness updates the handle before t and its proving key are sent. The caller must hold p.sendMu.
//
// A task that brings its own witness makes the process discard any that it has kept. A task that relies on a kept
// witness can run only if the process still has both that witness and the task's key. If it cannot run, the result is
// the failure to report for it.
func (p *process) reuseOrDropWitness(t *worker.Task) (refusal device.Message) {
	owned := p.ownedWitness.Load()
	wantsThisWitness := owned != nil && t.KeptWitness == owned
	switch {
	case t.KeptWitness == nil:
		p.dropOwnedWitness()
	case wantsThisWitness && owned.Kept() && p.hasKey(t):
		owned.beginTask(p.lastTaskID + 1) // writeTask is about to give t this ID.
	default:
		return &device.Failed{Outcome: device.Unavailable, Code: string(fault.CodeNoLease), Reason: errWitnessGone.Error()}
	}
	return nil
}

// dropOwnedWitness records that the process no longer has a witness that it has taken over.
func (p *process) dropOwnedWitness() {
	owned := p.ownedWitness.Swap(nil)
	if owned != nil {
		owned.orphaned.Store(false)
	}
}

// updateWitnessAfterTask updates the handle, given the final reply to a task. The process keeps a witness only after it
// has lost its coordinator, and only until its next task.
func (p *process) updateWitnessAfterTask(reply device.Message) {
	owned := p.ownedWitness.Load()
	if owned == nil {
		return
	}
	wasRunning := owned.running.Swap(false)
	if !wasRunning {
		return
	}
	p.sendMu.Lock()
	defer p.sendMu.Unlock()
	f, failed := reply.(*device.Failed)
	orphaned := failed && f.Outcome == device.Orphaned
	if orphaned && p.lastTaskID == owned.taskID.Load() {
		owned.orphaned.Store(true)
		return
	}
	p.dropOwnedWitness()
	if orphaned {
		// The next task has already been sent, and would make the process discard the witness. That task may still be
		// withdrawn before it begins, so release the witness explicitly.
		owned.Release()
	}
}

// hasKeptWitness reports whether the process keeps the witness of an orphaned task for a later task.
func (p *process) hasKeptWitness() bool {
	owned := p.ownedWitness.Load()
	return owned != nil && owned.Kept()
}

// deliverRecovered passes a reply to ownedWitness.Recover without blocking. It replaces a reply that has not been
// received. Discarded replies are wiped, because they contain parts of a witness.
func (p *process) deliverRecovered(m *device.Recovered) {
	owned := p.ownedWitness.Load()
	if owned == nil {
		clear(m.Data)
		return
	}
	select {
	case stale := <-owned.replies:
		clear(stale.Data)
	default:
	}
	owned.replies <- m // This cannot block: only the goroutine that reads the process's output sends.
}

// Kept implements worker.OwnedWitness.
func (owned *ownedWitness) Kept() bool { return owned.orphaned.Load() && !owned.p.hasExited() }

// Release implements worker.OwnedWitness.
func (owned *ownedWitness) Release() {
	owned.p.ownedWitness.CompareAndSwap(owned, nil)
	owned.orphaned.Store(false)
	(&keptState{owned.p, owned.taskID.Load()}).Release()
}

// Recover implements worker.OwnedWitness. It reads a piece of the witness back from the process, and repeats its
// request until the process returns data. It fails if the device is paused, the witness is gone, or ctx ends. It sends
// requests only while a task runs, because the replies are not read otherwise. A request that was sent during an
// earlier task is sent again.
func (owned *ownedWitness) Recover(ctx context.Context, position int64) (handover.Piece, error) {
	tick := time.NewTicker(recoverRetryInterval)
	defer tick.Stop()
	var pending *device.Recover // the request whose reply is awaited, or nil
	for {
		switch running := owned.running.Load(); {
		case owned.p.device.pauseClock.isPaused():
			return handover.Piece{}, errPaused
		case owned.p.hasExited() || owned.p.ownedWitness.Load() != owned:
			return handover.Piece{}, errWitnessGone
		case running && (pending == nil || pending.ID != owned.taskID.Load()):
			request := &device.Recover{ID: owned.taskID.Load(), Position: position}
			pending = request
			// The write can block, because the pipe of a process that is being paused may be full.
			go func() { _ = owned.p.writeMessage(request) }()
		}
		select {
		case m := <-owned.replies:
			if pending == nil || m.Recover != *pending { // This is the reply to an earlier request.
				clear(m.Data)
				continue
			}
			if len(m.Data) > 0 {
				return m.Piece, nil
			}
			pending = nil // An empty reply means that the process cannot recover the witness yet.
			<-tick.C
		case <-tick.C:
		case <-ctx.Done():
			return handover.Piece{}, ctx.Err()
		}
	}
}
