package pipe

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strconv"
	"sync"
	"time"
)

// After some errors, a driver serves only a new process. The engine then exits at a moment when it has no call. The
// crate starts another engine for its next call, and repeats a call that the old engine has not answered.

const (
	// minRestartAge and maxRestartAge bound the age that an engine must reach before it exits (see restartAge).
	minRestartAge = 10 * time.Second
	maxRestartAge = 15 * time.Minute
	// idlePoll is how often an engine that wants to exit looks for a moment without calls.
	idlePoll = 20 * time.Millisecond
	// followUpTimeout is how long a failed call keeps the engine. The crate then asks which row is wrong, and it
	// does not repeat that request.
	followUpTimeout = 10 * time.Second
)

var errRestart = errors.New("the engine exits to recover its GPU, and the next call starts a new engine")

// activity counts the calls of an engine.
type activity struct {
	mu      sync.Mutex
	calls   int  // guarded by mu
	stopped bool // guarded by mu
}

// begin counts a call, unless the engine has stopped.
func (a *activity) begin() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.stopped {
		a.calls++
	}
	return !a.stopped
}

func (a *activity) end() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.calls--
}

// stopIfIdle lets no further call begin if none is running, and reports whether that is so.
func (a *activity) stopIfIdle() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.stopped = a.calls == 0
	return a.stopped
}

// restartAge returns the age at which the engine may exit. An engine knows nothing of its predecessors, but they have
// all run within the client's life. To last at least as long therefore doubles the time between restarts.
func (g *GPU) restartAge() time.Duration {
	if !g.hasProved.Load() {
		return maxRestartAge
	}
	return min(max(g.clientAge, minRestartAge), maxRestartAge)
}

// parentAge returns how long the parent process had been running when this process started, or 0 if that is not known.
func parentAge() time.Duration {
	own, parent := startTime(os.Getpid()), startTime(os.Getppid())
	if own == 0 || parent == 0 {
		return 0
	}
	return own - parent
}

// startTime returns the time from the boot to the start of a process on Linux, or 0 if that is not known.
func startTime(pid int) time.Duration {
	const (
		tick       = 10 * time.Millisecond
		startField = 19 // counted from the field after the program's name, which may contain spaces
	)
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
	if len(fields) <= startField {
		return 0
	}
	ticks, _ := strconv.ParseInt(string(fields[startField]), 10, 64)
	return time.Duration(ticks) * tick
}

// restartWhenLost ends the engine after it has lost its GPU, once it is old enough and idle.
func (g *GPU) restartWhenLost(calls *activity, done <-chan struct{}) {
	started := time.Now()
	select {
	case <-g.lost:
	case <-done:
		return
	}
	for wait := g.restartAge() - time.Since(started); ; wait = idlePoll {
		select {
		case <-time.After(wait):
		case <-done:
			return
		}
		if calls.stopIfIdle() {
			g.giveUp(errRestart)
			return
		}
	}
}
