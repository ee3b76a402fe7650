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

// turnLockFD is the descriptor of that file in a device's process.
const turnLockFD = 4

// NewTurnFile returns a file for the processes of one GPU. It is the end of a pipe, which needs no writable
// folder. Linux can lock it; on other systems the processes go without turns.
func NewTurnFile() (*os.File, error) {
	unused, file, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	return file, unused.Close()
}

// TurnLock is one process's access to the turn.
type TurnLock struct {
	fd        uintptr
	timeout   time.Duration
	requestMu sync.Mutex // held from the request for the file's lock until that lock is released
}

// InheritedTurnLock returns the turn on the file that the worker has passed to this process. Take waits for at most the given time.
func InheritedTurnLock(timeout time.Duration) *TurnLock {
	return &TurnLock{fd: turnLockFD, timeout: timeout}
}

// Take waits until the process has the turn, or has waited for too long. It does not wait while a request
// that took too long is still unanswered. The caller must call give once.
func (t *TurnLock) Take() (release func()) {
	if !t.requestMu.TryLock() {
		return func() {}
	}
	granted := make(chan struct{})
	go func() {
		t.setFileLock(syscall.F_WRLCK)
		close(granted)
	}()
	unlock := func() {
		<-granted
		t.setFileLock(syscall.F_UNLCK)
		t.requestMu.Unlock()
	}
	select {
	case <-granted:
		return unlock
	case <-time.After(t.timeout):
		go unlock()
		return func() {}
	}
}

// setFileLock locks or unlocks the file. After an error, the process goes on as if it had the turn.
func (t *TurnLock) setFileLock(kind int16) {
	for syscall.FcntlFlock(t.fd, syscall.F_SETLKW, &syscall.Flock_t{Type: kind, Whence: io.SeekStart}) == syscall.EINTR {
	}
}
