package device

import (
	"io"
	"os"
	"sync"
	"syscall"
	"time"
)

// The processes that share a GPU take turns at the longest steps of a proof. Otherwise their proofs would synchronise,
// and would all leave the GPU idle at the same time (docs/internals/worker.md). The turn is a lock on a file that they
// all inherit, so the operating system releases it if a process dies. It only improves throughput: a process that
// cannot get the turn in time continues without it.

// turnLockFD is the descriptor under which a device's process inherits the lock file.
const turnLockFD = 4

// NewTurnFile returns the file that the processes of one GPU lock. It is one end of a pipe, so it needs no writable
// directory. Linux can lock a pipe; on other systems the processes run without turns.
func NewTurnFile() (*os.File, error) {
	unused, file, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	return file, unused.Close()
}

// TurnLock is one process's handle on the lock of the shared file.
type TurnLock struct {
	fd        uintptr
	timeout   time.Duration
	requestMu sync.Mutex // held from the request for the file's lock until that lock is released
}

// InheritedTurnLock returns the lock on the file that the worker has passed to this process. Take waits for at most
// timeout.
func InheritedTurnLock(timeout time.Duration) *TurnLock {
	return &TurnLock{fd: turnLockFD, timeout: timeout}
}

// Take waits until the process has the turn, or until the timeout. It returns at once, without the turn, while an
// earlier request of this process is still waiting for the lock or holding it. In every case, the caller must call
// release once.
func (t *TurnLock) Take() (release func()) {
	locked := t.requestMu.TryLock()
	if !locked {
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
		// The blocked system call cannot be cancelled, so release the lock as soon as it is granted.
		go unlock()
		return func() {}
	}
}

// setFileLock locks or unlocks the file. After an error, the process goes on as if it had the turn.
func (t *TurnLock) setFileLock(kind int16) {
	for syscall.FcntlFlock(t.fd, syscall.F_SETLKW, &syscall.Flock_t{Type: kind, Whence: io.SeekStart}) == syscall.EINTR {
	}
}
