package child

import (
	"bytes"
	"errors"
	"io"
	"os"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// pipeEnd is one end of a link between two devices.
type pipeEnd struct {
	in, out chan *internalv1.Piece
	closed  chan struct{}
	close   func()
}

func newPipe() (a, b *pipeEnd) {
	ab, ba, closed := make(chan *internalv1.Piece, 64), make(chan *internalv1.Piece, 64), make(chan struct{})
	end := sync.OnceFunc(func() { close(closed) })
	return &pipeEnd{ba, ab, closed, end}, &pipeEnd{ab, ba, closed, end}
}

func (p *pipeEnd) Close() { p.close() }

func (p *pipeEnd) Send(m *internalv1.Piece) error {
	select {
	case p.out <- &internalv1.Piece{Data: bytes.Clone(m.Data)}:
		return nil
	case <-p.closed:
		return io.ErrClosedPipe
	}
}

func (p *pipeEnd) Receive([]byte) (*internalv1.Piece, error) {
	select {
	case m := <-p.in:
		return m, nil
	case <-p.closed:
		return nil, io.EOF
	}
}

// groupTaskInFile returns a copy of a task as part of a group, and its witness in a memory file.
func groupTaskInFile(t *testing.T, whole *worker.Task, role device.Role, link worker.Link) *worker.Task {
	fd, err := unix.MemfdCreate("witness", unix.MFD_CLOEXEC)
	if err != nil {
		t.Fatal(err)
	}
	task := *whole
	task.Role, task.Links, task.Witness, task.WitnessFile = role, []worker.Link{link}, nil, os.NewFile(uintptr(fd), "witness")
	t.Cleanup(func() { task.WitnessFile.Close() })
	if _, err := task.WitnessFile.Write(whole.Witness); err != nil {
		t.Fatal(err)
	}
	return &task
}

func recoverAll(t *testing.T, c worker.OwnedWitness, size int) []byte {
	witness := make([]byte, size)
	for position := 0; position < size; {
		p, err := c.Recover(t.Context(), int64(position))
		if err != nil {
			t.Fatal(err)
		}
		p.Scatter(witness, p.Data)
		position += len(p.Data)
	}
	return witness
}

func TestHelperGivesBackAndKeepsTheWitnessThatItHasTakenOver(t *testing.T) {
	whole, want := circuitTask(t)
	coordinator, helper := open(t, nil), open(t, nil)
	here, there := newPipe()
	coordinating, helping := groupTaskInFile(t, whole, device.Coordinates, here), groupTaskInFile(t, whole, device.Helps, there)
	// The coordinator has invited its helper, but asks for no step before the link has ended.
	coordinating.HandOverWitness = func(worker.OwnedWitness) { <-here.closed }
	taken := make(chan worker.OwnedWitness, 1)
	helping.HandOverWitness = func(c worker.OwnedWitness) { taken <- c }
	var runs sync.WaitGroup
	defer runs.Wait()
	defer here.Close()
	runs.Go(func() {
		if _, err := coordinator.Run(t.Context(), coordinating, nil); err != nil {
			t.Errorf("the coordinator: %v", err)
		}
	})
	runs.Go(func() {
		defer close(taken)
		_, err := helper.Run(t.Context(), helping, nil)
		if f, ok := errors.AsType[*device.Error](err); !ok || f.Outcome != device.Orphaned {
			t.Errorf("the helper: %v", err)
		}
	})
	owned := <-taken
	if owned == nil {
		t.Fatal("the helper has not taken its witness over")
	}
	if !bytes.Equal(recoverAll(t, owned, len(whole.Witness)), whole.Witness) {
		t.Error("the recovered witness differs")
	}
	resume := helper.pauseClock.begin()
	if _, err := owned.Recover(t.Context(), 0); !errors.Is(err, errPaused) {
		t.Errorf("a paused device gives %v", err)
	}
	resume()
	here.Close()
	if runs.Wait(); !owned.Kept() {
		t.Fatal("the helper has not kept its witness")
	}
	next := *whole
	next.Witness, next.KeptWitness = nil, owned
	helper.proveCircuit(t, &next, want)
	_, err := helper.Run(t.Context(), &next, nil)
	if f, ok := errors.AsType[*device.Error](err); owned.Kept() || !ok || f.Outcome != device.Unavailable {
		t.Errorf("after its proof, the witness gives %v", err)
	}
}
