package device

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"

	"rpp-node/prover/engine/handover"
)

// A large witness arrives in a memory file that the worker and the device, its child process, share. The prover copies
// the traces out of it, so the witness would be in memory twice. A frugal (low-memory) proof, or a split proof that lacks
// the memory to read the file in place, avoids that by taking the file over: it frees the file's pages as it copies them.
//
// The worker may still be sending the file to other participants of the proof, so the device asks first. If a
// participant joins later, the worker gets the witness back from the device, which recomputes it from the extended
// traces (see package handover). This file has the messages, and the device's side of the exchange:
//
//	device                  worker
//	  Claim      ------->
//	             <-------   Yield      the worker has stopped reading the file
//	             <-------   Recover    any number of times, while the task runs
//	  Recovered  ------->

// Claim asks the worker to let a task take its memory file over. The task waits for Yield.
type Claim struct{ ID uint64 }

// Yield answers a Claim: the worker no longer reads the task's memory file.
type Yield struct{ ID uint64 }

// Recover asks for a piece of the witness that a task has taken over. The device answers with Recovered while the task
// continues.
//
// The device recomputes a few whole columns (a panel) at a time, so Position is a byte offset in panel order, not in the
// file. That order lists all rows of a table's first panel, then all rows of its second panel, and so on.
type Recover struct {
	ID       uint64
	Position int64
}

// Recovered has the next bytes of a witness in panel order. It has no data if the device cannot recover them now.
type Recovered struct {
	Recover
	handover.Piece
}

// Leave tells the device that a split proof will not continue on it. When a task loses its coordinator, the device
// keeps the task's participant state (the rows and trees that it has computed) and its witness, so that a later task
// can continue the proof. Leave releases both for the task with this ID. It has no answer.
type Leave struct{ ID uint64 }

func (*Claim) kind() Kind     { return KindClaim }
func (*Yield) kind() Kind     { return KindYield }
func (*Recover) kind() Kind   { return KindRecover }
func (*Recovered) kind() Kind { return KindRecovered }
func (*Leave) kind() Kind     { return KindLeave }

// errWitnessGone fails a task with UsesKeptWitness if the device no longer has that witness.
var errWitnessGone = errors.New("device: the witness of the earlier task is gone")

// fileWitness is a witness that has come in a memory file, and the last task that has used it.
type fileWitness struct {
	*handover.Witness
	taskID uint64
}

// witnessOwner is the device's side of a handover. Its methods are safe for concurrent use, except for wakeClaim.
type witnessOwner struct {
	// current is the witness of the running task or of the kept participant state, or nil if that witness did not come
	// in a memory file.
	current atomic.Pointer[fileWitness]
	// yielded connects the goroutine that reads the worker's messages to a task that waits in claimWitness. It has
	// capacity 1. A value is the ID from a Yield, or 0, which only makes the task check whether it has been cancelled.
	// The channel is closed when the input has ended.
	yielded chan uint64

	recoverMu sync.Mutex // held while a Recover is answered
}

// claimedWitness returns the witness that the device has taken over, or nil. Only such a witness has a Holder.
func (c *witnessOwner) claimedWitness() *fileWitness {
	if w := c.current.Load(); w != nil && w.Holder() != nil {
		return w
	}
	return nil
}

// witnessOfTask returns the current witness if the given task was the last to use it, and otherwise nil.
func (c *witnessOwner) witnessOfTask(taskID uint64) *fileWitness {
	if w := c.current.Load(); w != nil && w.taskID == taskID {
		return w
	}
	return nil
}

// claimWitness asks the worker for a task's memory file, and waits for the answer.
func (s *server) claimWitness(taskID uint64) error {
	if err := s.write(&Claim{taskID}); err != nil {
		return err
	}
	for s.checkCancelled() == nil {
		yielded, ok := <-s.witnessOwner.yielded
		if !ok {
			return io.ErrUnexpectedEOF
		}
		if yielded == taskID { // The Yield for a cancelled task may arrive late.
			return nil
		}
	}
	return errCancelled
}

// wakeClaim sends a task's ID to claimWitness without blocking. Only the goroutine that reads the input may call it.
//
// If an ID is still unread, the larger one stays. For example, task 7 is cancelled while it waits, and task 8 claims its
// own file. If the late Yield for 7 replaced the unread Yield for 8, task 8 would never get its answer.
func (c *witnessOwner) wakeClaim(taskID uint64) {
	select {
	case unread := <-c.yielded:
		taskID = max(taskID, unread)
	default:
	}
	c.yielded <- taskID
}

// handleUrgent acts on the messages that must not wait for the running task. It reports whether m is fully handled, and
// so need not be queued. It runs on the goroutine that reads the input, and does not block.
func (s *server) handleUrgent(m Message) bool {
	switch m := m.(type) {
	case *Yield:
		s.witnessOwner.wakeClaim(m.ID)
	case *Cancel:
		s.pendingCancels.Add(1)
		s.witnessOwner.wakeClaim(0 /* no task */)
		return false // finishCancel answers it after the earlier requests.
	case *Recover:
		go s.recoverPiece(m)
	default:
		return false
	}
	return true
}

// recoverPiece answers a Recover.
func (s *server) recoverPiece(r *Recover) {
	s.witnessOwner.recoverMu.Lock()
	defer s.witnessOwner.recoverMu.Unlock()
	answer := &Recovered{Recover: *r}
	if w := s.witnessOwner.witnessOfTask(r.ID); w != nil {
		buffer := make([]byte, maxRecoveredBytes)
		defer clear(buffer)
		answer.Piece, _ = w.Read(r.Position, buffer)
	}
	_ = s.write(answer) // A broken pipe is detected when the task's answer is written.
}
