package child

import (
	"cmp"
	"os"
	"sync"
	"syscall"
	"time"
)

// stuckState counts the processes of a device that have not exited within killTimeout of being killed. A process that
// waits inside a GPU driver ignores even SIGKILL. The device is stuck while the count is positive.
type stuckState struct {
	mu      sync.Mutex
	count   int           // guarded by mu
	changed chan struct{} // guarded by mu; created by Stuck, and closed when count changes
}

func (s *stuckState) add(delta int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.count += delta
	if s.changed != nil {
		close(s.changed)
		s.changed = nil
	}
}

// Stuck implements worker.StuckReporter. The returned channel is closed when the answer may have changed.
func (d *Device) Stuck() (stuck bool, changed <-chan struct{}) {
	s := &d.stuck
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.changed == nil {
		s.changed = make(chan struct{})
	}
	return s.count > 0, s.changed
}

// killGroup sends SIGKILL to a process that has not been reaped, and to its process group.
func killGroup(p *os.Process) {
	_ = syscall.Kill(-p.Pid, syscall.SIGKILL)
	_ = p.Kill()
}

// awaitExitAfterKill waits for a killed process to exit. If that takes longer than killTimeout, it unblocks the
// goroutines that wait for the process, and marks the device as stuck until the process does exit.
func (p *process) awaitExitAfterKill() {
	d := p.device
	deadline := time.NewTimer(cmp.Or(d.o.killTimeout, killTimeout))
	defer deadline.Stop()
	select {
	case <-p.done:
		return
	case <-deadline.C:
	}
	d.o.Log.Error("a device process cannot be killed, so the device gets no work until it ends", "device", d.o.Name, "pid", p.cmd.Process.Pid)
	d.stuck.add(1)
	close(p.abandoned)
	// Closing the pipes interrupts blocked reads and writes.
	p.stdin.Close()
	p.stdout.Close()
	<-p.done
	d.o.Log.Info("the device process that could not be killed has ended", "device", d.o.Name, "pid", p.cmd.Process.Pid)
	d.stuck.add(-1)
}

// hasExited reports whether the process has exited. Only then may p.state be read.
func (p *process) hasExited() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}
