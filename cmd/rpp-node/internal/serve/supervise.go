package serve

import (
	"context"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"rpp-node/cmd/rpp-node/internal/remote"
)

const (
	// stallTimeout is how long a step of a node's start or stop may make no progress.
	stallTimeout = 30 * time.Second
	// joinStallTimeout replaces it for a join, which waits for the voters under its own timeouts.
	joinStallTimeout = 2 * joinTimeout
	// gpuStallTimeout replaces it while other processes test the GPUs, each under its own timeout.
	gpuStallTimeout = time.Hour
	// progressCPU is the CPU time that counts as progress. The background work of a node needs less in stallTimeout.
	progressCPU = 500 * time.Millisecond
	// noticePause is the time between two notes on a step that is still running.
	noticePause = 10 * time.Second
	// abortTimeout is how long a step may take to end after a signal.
	abortTimeout = 3 * time.Second
)

// errAborted means that a signal has ended the work.
var errAborted error = abortedError{}

type abortedError struct{}

func (abortedError) Error() string { return "stopped by a signal" }

// Unwrap gives the error the code of every interrupted command.
func (abortedError) Unwrap() error { return context.Canceled }

// supervisor runs the start or the stop of a node, and gives up on it after a signal or without progress. A system
// call on a stalled disk cannot be interrupted, so the work has its own goroutine, and the process may exit without it.
type supervisor struct {
	err     io.Writer
	signals chan os.Signal // may be nil
	usage   func() resourceUsage

	progressed atomic.Bool // the work has reported progress since the latest tick

	mu   sync.Mutex
	step *step // guarded by mu
}

type step struct {
	name    string
	timeout time.Duration
}

// resourceUsage shows whether the process is working.
type resourceUsage struct {
	cpu    time.Duration
	blocks int64 // read from the disk; writes do not count, because the log is among them
}

func processUsage() resourceUsage {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // It fails only for invalid arguments.
	return resourceUsage{time.Duration(u.Utime.Nano() + u.Stime.Nano()), u.Inblock}
}

func newSupervisor(err io.Writer, signals chan os.Signal) *supervisor {
	return &supervisor{err: err, signals: signals, usage: processUsage}
}

// begin names the step that the work does next, as in "joining the cluster".
func (s *supervisor) begin(name string, timeout time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.step = &step{name, remote.Stretched(timeout)}
}

// noteProgress records progress that the resource usage does not show, such as a completed write to a slow disk.
func (s *supervisor) noteProgress() { s.progressed.Store(true) }

func (s *supervisor) current() *step {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.step
}

// run returns the error of work, errAborted, or a stuckError. The first step must have been named with begin.
func (s *supervisor) run(work func(context.Context) error) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- work(ctx) }()
	watched, used := s.current(), s.usage()
	var running, idle time.Duration // These count ticks, so a suspended machine does not use up the timeout.
	for tick := time.Tick(time.Second); ; {
		select {
		case err := <-done:
			return err
		case received := <-s.signals:
			cancel()
			return s.abort(received, done)
		case <-tick:
		}
		if now := s.current(); now != watched {
			watched, running, idle = now, 0, 0
		}
		if now := s.usage(); s.progressed.Swap(false) || now.cpu-used.cpu >= progressCPU || now.blocks != used.blocks {
			used, idle = now, 0
		}
		running += time.Second
		idle += time.Second
		if idle >= watched.timeout {
			return stuckError(fmt.Sprintf("no progress for %s while %s", idle, watched.name))
		}
		if running%noticePause == 0 {
			fmt.Fprintf(s.err, "still %s after %s\n", watched.name, running)
		}
	}
}

// abort waits a moment for work that was cancelled.
func (s *supervisor) abort(received os.Signal, done <-chan error) error {
	select {
	case err := <-done:
		if err == nil {
			s.keep(received)
			return nil
		}
	case <-s.signals:
	case <-time.After(abortTimeout):
	}
	return fmt.Errorf("%w while %s", errAborted, s.current().name)
}

// keep leaves a signal for whatever follows the work.
func (s *supervisor) keep(received os.Signal) {
	select {
	case s.signals <- received:
	default:
	}
}

// stuckError describes a step that has not ended.
type stuckError string

func (e stuckError) Error() string {
	return string(e) + "; check whether the disk of the data directory is stalled (see \"A disk stalls\" in the runbook)"
}
