package child

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"sync"
	"testing"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/usercircuit/shapetest"
)

// scriptedLink delivers its pieces once, and ends as soon as the device has sent something.
type scriptedLink struct {
	pieces chan []byte
	ended  chan struct{}
	end    func()

	mu     sync.Mutex
	sent   [][]byte // guarded by mu
	closed bool     // guarded by mu
}

func newScriptedLink(pieces [][]byte) *scriptedLink {
	l := &scriptedLink{pieces: make(chan []byte, len(pieces)), ended: make(chan struct{})}
	l.end = sync.OnceFunc(func() { close(l.ended) })
	for _, piece := range pieces {
		l.pieces <- piece
	}
	return l
}

func (l *scriptedLink) Receive([]byte) (*internalv1.Piece, error) {
	select {
	case piece := <-l.pieces:
		return &internalv1.Piece{Data: piece}, nil
	case <-l.ended:
		return nil, io.EOF
	}
}

func (l *scriptedLink) Send(m *internalv1.Piece) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return io.ErrClosedPipe
	}
	l.sent = append(l.sent, bytes.Clone(m.Data))
	l.end()
	return nil
}

func (l *scriptedLink) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	l.end()
}

// runInGroup runs a task in a group of two, and returns what the device has sent to the other participant.
func (r *rig) runInGroup(t *testing.T, task worker.Task, role device.Role, receives [][]byte) (sent [][]byte, err error) {
	l := newScriptedLink(receives)
	task.Role, task.Links, task.Cut = role, []worker.Link{l}, device.Cut{LogShards: 1}
	_, err = r.Run(t.Context(), &task, nil)
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sent, err
}

// dropAfterStart sends a task early, and takes it back after the process has begun it. Its messages stay unread.
func (r *rig) dropAfterStart(t *testing.T, task *worker.Task) {
	t.Helper()
	r.Next(task)
	output, err := r.current.stdout.SyscallConn()
	if err == nil {
		err = output.Read(func(fd uintptr) bool {
			ready, _ := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0)
			return ready > 0
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	r.Next(nil)
}

// oversizedTask returns a task that needs about a gigabyte. A small process evicts all other keys for it, and then declines it.
func oversizedTask(t *testing.T) *worker.Task {
	d := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 8, LogArity: 1,
		Tables: []shapetest.Table{{LogRows: 15, Free: 1, Derived: 1, Terms: 1, Degree: 2}},
	}
	var traces bytes.Buffer
	if err := definition.WriteTraces(&traces, d.Traces(rand.New(rand.NewPCG(1, 2)))); err != nil {
		t.Fatal(err)
	}
	return registeredTask(t, d.System(t), definition.EncodeStatement(d.Statement()), traces.Bytes())
}

// A helper answers its invitation, whatever has happened to its key or its process just before.
func TestSplitSurvivesTheTaskBeforeIt(t *testing.T) {
	split, _ := goldenTask(t, "07-uni-babybear-poseidon2")
	large := oversizedTask(t)
	invitation, err := open(t, nil).runInGroup(t, *split, device.Coordinates, nil)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		evictions uint64
		before    func(*testing.T, *rig)
	}{
		"a job has evicted the key": {1, func(t *testing.T, r *rig) {
			if _, err := r.Run(t.Context(), large, nil); err == nil {
				t.Fatal("the large job fits the limit")
			}
		}},
		"a job that was taken back has evicted the key": {1, func(t *testing.T, r *rig) { r.dropAfterStart(t, large) }},
		"a job that was taken back has begun":           {0, func(t *testing.T, r *rig) { r.dropAfterStart(t, split) }},
	} {
		t.Run(name, func(t *testing.T) {
			r := open(t, func(o *Options) { o.Env = append(o.Env, limitVariable+"=134217728") })
			r.keep(t, new(*split))
			r.keep(t, new(*large))
			c.before(t, r)
			answer, err := r.runInGroup(t, *split, device.Helps, invitation[:1])
			if e, ok := errors.AsType[*device.Error](err); len(answer) == 0 || !ok || e.Outcome != device.Orphaned {
				t.Errorf("the helper has sent %d pieces and ended with %v, want an answer before it loses its coordinator", len(answer), err)
			}
			if got := r.Keys().Evictions; got != c.evictions {
				t.Errorf("%d keys were evicted, want %d", got, c.evictions)
			}
		})
	}
}
