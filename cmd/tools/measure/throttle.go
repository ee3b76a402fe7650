package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// throttleTick is the time between two looks at the processes. It is also the most CPU time that a process can save up,
	// so a process that has waited for another process cannot catch up afterwards.
	throttleTick = 4 * time.Millisecond
	// childScan is the time between two searches for a child. A new device begins to calibrate itself soon after that time.
	childScan = 20 * time.Millisecond
)

// A throttle gives each of some processes the same share of one core, by stopping a process while it is over its share.
// Unlike a cgroup, it needs no privileges, and its pauses are short. It works only on Linux.
type throttle struct {
	stop    chan struct{}
	stopped sync.WaitGroup

	mu        sync.Mutex // guards the remaining fields
	share     float64
	processes map[int]*throttled
	childOf   map[int]int // by parent, the latest child, or 0
	children  int         // the number of children so far
}

type throttled struct {
	process *os.Process // On Linux, its signals cannot reach a later process with the same ID.
	budget
	paused bool
	idle   float64 // the share of a core that the process uses without any work
}

// allowance returns the share of a core that the process gets. The slowing does not stretch its timers, so they fire
// 1/share times as often during a proof as they would at full speed. The process gets the time of the excess back.
func (p *throttled) allowance(share float64) float64 { return share + p.idle*max(1-share, 0) }

// A budget is the CPU time that a process may still use.
type budget struct{ used, credit time.Duration }

// update takes the CPU time that the process has earned since the last call, and its total use. It reports whether the process must pause.
func (b *budget) update(earned, used time.Duration) (pause bool) {
	b.credit = min(b.credit+earned-(used-b.used), throttleTick)
	b.used = used
	return b.credit < 0
}

func startThrottle(share float64) *throttle {
	t := &throttle{share: share, stop: make(chan struct{}), processes: map[int]*throttled{}, childOf: map[int]int{}}
	last := time.Now()
	t.every(throttleTick, func() {
		now := time.Now()
		t.enforce(now.Sub(last))
		last = now
	})
	t.every(childScan, func() { t.addChildren() })
	return t
}

func (t *throttle) every(period time.Duration, work func()) {
	t.stopped.Go(func() {
		for ticks := time.Tick(period); ; {
			select {
			case <-t.stop:
				return
			case <-ticks:
				work()
			}
		}
	})
}

// end lets all processes run at full speed again.
func (t *throttle) end() {
	close(t.stop)
	t.stopped.Wait()
	for _, p := range t.processes {
		_ = p.process.Signal(syscall.SIGCONT) // It fails only if the process has ended.
		_ = p.process.Release()
	}
}

func (t *throttle) setShare(share float64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.share = share
}

// setIdle takes the share of a core that each of some throttled processes uses without any work.
func (t *throttle) setIdle(loads idleLoads) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for pid, p := range t.processes {
		p.idle = loads[pid]
	}
}

// add throttles a process.
func (t *throttle) add(pid int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.addLocked(pid)
}

func (t *throttle) addLocked(pid int) {
	if used, err := processCPUTime(pid); err == nil {
		process, _ := os.FindProcess(pid) // It always succeeds on Unix.
		t.processes[pid] = &throttled{process: process, budget: budget{used: used}}
	}
}

// addParent throttles the child of a process, and every child that replaces it.
func (t *throttle) addParent(pid int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.childOf[pid] = 0
}

// addChildren returns the number of children that it has ever found. It searches without the lock, because that can take long.
func (t *throttle) addChildren() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, parent := range slices.Collect(maps.Keys(t.childOf)) {
		if t.processes[t.childOf[parent]] != nil {
			continue
		}
		t.mu.Unlock()
		children := childrenOf(parent)
		t.mu.Lock()
		for _, child := range children {
			if t.processes[child] == nil {
				t.addLocked(child)
				t.childOf[parent] = child
				t.children++
			}
		}
	}
	return t.children
}

func (t *throttle) enforce(elapsed time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for pid, p := range t.processes {
		earned := time.Duration(p.allowance(t.share) * float64(elapsed))
		used, err := processCPUTime(pid)
		if err == nil && p.update(earned, used) != p.paused {
			p.paused = !p.paused
			signal := syscall.SIGCONT
			if p.paused {
				signal = syscall.SIGSTOP
			}
			err = p.process.Signal(signal)
		}
		if err != nil { // The process has ended.
			_ = p.process.Release()
			delete(t.processes, pid)
		}
	}
}

// processCPUTime reads the clock whose ID clock_getcpuclockid returns on Linux.
func processCPUTime(pid int) (time.Duration, error) {
	const schedulerClock = 2
	var now unix.Timespec
	err := unix.ClockGettime(int32(^pid<<3|schedulerClock), &now)
	return time.Duration(now.Nano()), err
}

// totalCPUTime omits the processes that have ended.
func totalCPUTime(pids []int) (total time.Duration) {
	for _, pid := range pids {
		if used, err := processCPUTime(pid); err == nil {
			total += used
		}
	}
	return total
}

func childrenOf(parents ...int) (children []int) {
	for _, parent := range parents {
		lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", parent)) // The pattern is valid.
		for _, list := range lists {
			text, _ := os.ReadFile(list) // The thread may have ended.
			for field := range strings.FieldsSeq(string(text)) {
				if child, err := strconv.Atoi(field); err == nil {
					children = append(children, child)
				}
			}
		}
	}
	return children
}
