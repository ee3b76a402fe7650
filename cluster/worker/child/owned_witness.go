package child

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/handover"
)

// recoverRetryInterval is the time between two tries to get a witness from a process that cannot recover it yet.
const recoverRetryInterval = 20 * time.Millisecond

var (
	errPaused      = errors.New("child: the device is paused")
	errWitnessGone = errors.New("child: the device no longer has the witness")
)

// ownedWitness is a witness that a process has taken over. It implements worker.OwnedWitness.
type ownedWitness struct {
	p        *process
	replies  chan *device.Recovered // of one: the latest
	taskID   atomic.Uint64          // the last task that has used the witness
	running  atomic.Bool            // somebody reads the answers of that task
	orphaned atomic.Bool            // that task has ended, and the process has kept the witness
}

// handleClaim answers a task's Claim, once the worker no longer reads the task's memory file.
func (p *process) handleClaim(t *worker.Task, id uint64) {
	c := &ownedWitness{p: p, replies: make(chan *device.Recovered, 1)}
	c.beginTask(id)
	p.ownedWitness.Store(c)
	go func() {
		if t.HandOverWitness != nil {
			t.HandOverWitness(c)
		}
		_ = p.writeMessage(&device.Yield{ID: id}) // A broken pipe shows where it is read.
	}()
}

// beginTask records that a task uses the witness.
func (c *ownedWitness) beginTask(taskID uint64) {
	c.taskID.Store(taskID)
	c.running.Store(true)
	c.orphaned.Store(false)
}

// reuseOrDropWitness precedes a task and its key. The process gives up a kept witness unless the task uses it. The result
// refuses a task whose witness the process has not kept. The caller holds sending.
func (p *process) reuseOrDropWitness(t *worker.Task) (refusal device.Message) {
	c := p.ownedWitness.Load()
	wantsThisWitness := c != nil && t.KeptWitness == c
	switch {
	case t.KeptWitness == nil:
		p.dropOwnedWitness()
	case wantsThisWitness && c.Kept() && p.hasKey(t):
		c.beginTask(p.lastTaskID + 1)
	default:
		return &device.Failed{Outcome: device.Unavailable, Code: string(fault.CodeNoLease), Reason: errWitnessGone.Error()}
	}
	return nil
}

// dropOwnedWitness records that the process no longer has a witness that it has taken over.
func (p *process) dropOwnedWitness() {
	c := p.ownedWitness.Swap(nil)
	if c != nil {
		c.orphaned.Store(false)
	}
}

// updateWitnessAfterTask records how a task has ended. The process keeps a witness only after it has lost its coordinator, and
// only until its next task.
func (p *process) updateWitnessAfterTask(reply device.Message) {
	c := p.ownedWitness.Load()
	if c == nil {
		return
	}
	wasRunning := c.running.Swap(false)
	if !wasRunning {
		return
	}
	p.sendMu.Lock()
	defer p.sendMu.Unlock()
	f, failed := reply.(*device.Failed)
	orphaned := failed && f.Outcome == device.Orphaned
	if orphaned && p.lastTaskID == c.taskID.Load() {
		c.orphaned.Store(true)
		return
	}
	p.dropOwnedWitness()
	if orphaned { // The next task has been sent, but may be dropped before it begins.
		c.Release()
	}
}

// hasKeptWitness reports whether the process waits for a task that needs its witness.
func (p *process) hasKeptWitness() bool {
	c := p.ownedWitness.Load()
	return c != nil && c.Kept()
}

// deliverRecovered passes an answer to whoever waits for it. It replaces an answer that nobody has taken.
func (p *process) deliverRecovered(m *device.Recovered) {
	c := p.ownedWitness.Load()
	if c == nil {
		clear(m.Data)
		return
	}
	select {
	case stale := <-c.replies:
		clear(stale.Data)
	default:
	}
	c.replies <- m // Only the goroutine that reads the process's output sends.
}

// Kept implements worker.OwnedWitness.
func (c *ownedWitness) Kept() bool { return c.orphaned.Load() && !c.p.hasExited() }

// Release implements worker.OwnedWitness.
func (c *ownedWitness) Release() {
	c.p.ownedWitness.CompareAndSwap(c, nil)
	c.orphaned.Store(false)
	leave := &device.Leave{ID: c.taskID.Load()}
	go func() { _ = c.p.writeMessage(leave) }() // A process that has ended has nothing left to give up.
}

// Recover implements worker.OwnedWitness.
func (c *ownedWitness) Recover(ctx context.Context, position int64) (handover.Piece, error) {
	tick := time.NewTicker(recoverRetryInterval)
	defer tick.Stop()
	var pending *device.Recover
	for {
		switch running := c.running.Load(); {
		case c.p.device.pauseClock.isPaused():
			return handover.Piece{}, errPaused
		case c.p.hasExited() || c.p.ownedWitness.Load() != c:
			return handover.Piece{}, errWitnessGone
		case running && (pending == nil || pending.ID != c.taskID.Load()):
			request := &device.Recover{ID: c.taskID.Load(), Position: position}
			pending = request
			go func() { _ = c.p.writeMessage(request) }() // The pipe of a process that is being paused may be full.
		}
		select {
		case m := <-c.replies:
			if pending == nil || m.Recover != *pending {
				clear(m.Data)
				continue
			}
			if len(m.Data) > 0 {
				return m.Piece, nil
			}
			pending = nil
			<-tick.C
		case <-tick.C:
		case <-ctx.Done():
			return handover.Piece{}, ctx.Err()
		}
	}
}
