package device

import (
	"errors"
	"io"
	"sync"
	"sync/atomic"

	"rpp-node/prover/handover"
)

// A split or frugal proof takes over a witness that is in a memory file, and frees the file as it copies the traces. The
// worker may still be passing that file on, so the device asks first. From then on, the worker gets the witness from the device.

// Claim says that a task wants to take its memory file over. The task waits for Yield.
type Claim struct{ ID uint64 }

// Yield answers a Claim: the worker no longer reads the task's memory file.
type Yield struct{ ID uint64 }

// Recover asks for the witness that a task has taken over, from a position in panel order on. The device
// answers with Recovered, while the task goes on.
type Recover struct {
	ID       uint64
	Position int64
}

// Recovered has the next bytes of a witness in panel order. It has no data if the device cannot recover them now.
type Recovered struct {
	Recover
	handover.Piece
}

// Leave says that no task will need the seat and the witness that an orphaned task has left. It has no answer.
type Leave struct{ ID uint64 }

func (*Claim) kind() Kind     { return KindClaim }
func (*Yield) kind() Kind     { return KindYield }
func (*Recover) kind() Kind   { return KindRecover }
func (*Recovered) kind() Kind { return KindRecovered }
func (*Leave) kind() Kind     { return KindLeave }

// errWitnessGone fails a task whose witness the device should have kept.
var errWitnessGone = errors.New("device: the witness of the earlier task is gone")

// fileWitness is a witness that has come in a memory file, and the last task that has used it.
type fileWitness struct {
	*handover.Witness
	taskID uint64
}

// witnessOwner is the device's side of a handover. Its methods are safe for concurrent use.
type witnessOwner struct {
	current atomic.Pointer[fileWitness] // nil unless the task at hand or the kept seat has one
	yielded chan uint64                 // of one: the last task with an unread Yield, or 0 after a Cancel; closed when the input has ended

	recoverMu sync.Mutex // held while a Recover is answered
}

// claimedWitness returns the witness that the device has taken over, or nil.
func (c *witnessOwner) claimedWitness() *fileWitness {
	if w := c.current.Load(); w != nil && w.Holder() != nil {
		return w
	}
	return nil
}

// witnessOfTask returns the witness of a task, or nil if the device has none of that task.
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

// wakeClaim puts a task into yielded. A later task that is still there stays, because the late Yield of a cancelled task
// must not replace the Yield of the next task. Only the goroutine that reads the input calls it.
func (c *witnessOwner) wakeClaim(taskID uint64) {
	select {
	case unread := <-c.yielded:
		taskID = max(taskID, unread)
	default:
	}
	c.yielded <- taskID
}

// handleUrgent handles a message that must not wait for the task at hand, and reports whether m needs nothing more. It does not block.
func (s *server) handleUrgent(m Message) bool {
	switch m := m.(type) {
	case *Yield:
		s.witnessOwner.wakeClaim(m.ID)
	case *Cancel:
		s.pendingCancels.Add(1)
		s.witnessOwner.wakeClaim(0)
		return false // It is answered in its turn.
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
	_ = s.write(answer) // A broken pipe shows when the task's answer is written.
}
