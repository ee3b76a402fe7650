package device

import (
	"io"
	"os"
	"sync"
	"syscall"
	"time"
)

// The processes that share a GPU take turns at the longest steps of a proof (docs/internals/worker.md). The turn is a lock on a
// file that they all inherit, so the operating system takes it back from a process that dies.

// standardTurn is the descriptor of that file in a device's process.
const standardTurn = 4

// NewTurnFile returns a file for the processes of one GPU. It is the end of a pipe, which needs no writable
// folder. Linux can lock it; on other systems the processes go without turns.
func NewTurnFile() (*os.File, error) {
	unused, file, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	return file, unused.Close()
}

// Turn is one process's access to the turn.
type Turn struct {
	file    uintptr
	timeout time.Duration
	asked   sync.Mutex // held from the request for the file's lock until that lock is released
}

// StandardTurn returns the turn on the file that the worker has passed to this process. Take waits for at most the given time.
func StandardTurn(timeout time.Duration) *Turn { return &Turn{file: standardTurn, timeout: timeout} }

// Take waits until the process has the turn, or has waited for too long. It does not wait while a request
// that took too long is still unanswered. The caller must call give once.
func (t *Turn) Take() (give func()) {
	if !t.asked.TryLock() {
		return func() {}
	}
	granted := make(chan struct{})
	go func() {
		t.lock(syscall.F_WRLCK)
		close(granted)
	}()
	release := func() {
		<-granted
		t.lock(syscall.F_UNLCK)
		t.asked.Unlock()
	}
	select {
	case <-granted:
		return release
	case <-time.After(t.timeout):
		go release()
		return func() {}
	}
}

// lock locks or unlocks the file. After an error, the process goes on as if it had the turn.
func (t *Turn) lock(kind int16) {
	for syscall.FcntlFlock(t.file, syscall.F_SETLKW, &syscall.Flock_t{Type: kind, Whence: io.SeekStart}) == syscall.EINTR {
	}
}
