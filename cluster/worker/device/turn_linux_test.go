package device

import (
	"os"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// rival plays another process. A lock of an open file conflicts with the locks of this process.
type rival struct {
	*testing.T
	file *os.File
}

func newRival(t *testing.T, timeout time.Duration) (rival, *TurnLock) {
	file, err := NewTurnFile()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	return rival{t, file}, &TurnLock{fd: file.Fd(), timeout: timeout}
}

// try reports whether the rival could lock or unlock the file at once.
func (r rival) try(kind int16) bool {
	return syscall.FcntlFlock(r.file.Fd(), unix.F_OFD_SETLK, &syscall.Flock_t{Type: kind}) == nil
}

func TestTurnExcludesOthers(t *testing.T) {
	other, turn := newRival(t, time.Hour)
	if !other.try(syscall.F_WRLCK) {
		t.Fatal("the file cannot be locked")
	}
	taken := make(chan func())
	go func() { taken <- turn.Take() }()
	select {
	case <-taken:
		t.Fatal("the turn was granted while another process had it")
	case <-time.After(20 * time.Millisecond):
	}
	other.try(syscall.F_UNLCK)
	give := <-taken
	if other.try(syscall.F_WRLCK) {
		t.Error("another process has the turn, too")
	}
	if give(); !other.try(syscall.F_WRLCK) {
		t.Error("the turn was not given back")
	}
}

func TestTurnOfAHangingProcess(t *testing.T) {
	other, turn := newRival(t, time.Millisecond)
	other.try(syscall.F_WRLCK)
	turn.Take()()
	turn.timeout = time.Hour
	turn.Take()() // the first request is unanswered, so this call does not wait

	other.try(syscall.F_UNLCK)
	turn.requestMu.Lock() // waits until the first request has been answered
	defer turn.requestMu.Unlock()
	if !other.try(syscall.F_WRLCK) {
		t.Error("the process keeps a turn for which it had stopped waiting")
	}
}
