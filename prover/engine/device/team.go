package device

import (
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
)

// team runs the loops of a CPU with more than two workers. The caller of a loop works on it, and
// helpers join whichever loop has ranges left. Nested loops therefore share the same workers, and no
// loop depends on a helper to end.
//
// Go wakes idle threads one after another, so that waking a hundred takes longer than most loops of a
// proof. A helper without work therefore polls for a moment before it ends, and usually finds the next loop.
type team struct {
	size  int // the most helpers at once
	polls int // how often an idle helper looks for a loop

	open atomic.Pointer[[]*loop] // the loops in progress, the latest last; replaced under mu, and never changed

	mu      sync.Mutex // taken twice for each loop and once when a helper ends, but not for a range
	helpers int
	wanted  int // helpers that the open loops can use
}

// Helpers poll for 0.1 to 0.2 ms, but only if there are at least pollingWorkers, each with its own core.
const (
	idlePolls      = 1 << 18
	pollingWorkers = 8
)

func newTeam(workers int) *team {
	t := &team{size: workers - 1}
	if workers >= pollingWorkers && workers <= min(runtime.NumCPU(), runtime.GOMAXPROCS(0)) {
		t.polls = idlePolls
	}
	t.open.Store(new([]*loop))
	return t
}

// run returns when all ranges of the loop are done. The caller always runs the first range.
func (t *team) run(l *loop) {
	l.left.Store(int64(l.n))
	l.done.Add(1)
	from, to := l.take()
	for range t.add(l) {
		go t.help(l)
	}
	defer t.remove(l)
	l.run(from, to)
	l.finish(to - from + l.work())
	for i := 0; i < t.polls && l.left.Load() > 0; i++ { // a sleeping thread would take long to wake
	}
	l.wait()
}

// finish records that so many indices are done, and tells the loop's caller if that completes the loop.
func (l *loop) finish(count int) {
	if count > 0 && l.left.Add(int64(-count)) == 0 {
		l.done.Done()
	}
}

// add opens a loop, and returns how many helpers to start.
func (t *team) add(l *loop) (missing int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.open.Store(new(append(slices.Clip(*t.open.Load()), l)))
	t.wanted += l.workers - 1
	missing = max(0, min(t.wanted, t.size)-t.helpers)
	t.helpers += missing
	return missing
}

func (t *team) remove(l *loop) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.open.Store(new(slices.DeleteFunc(slices.Clone(*t.open.Load()), func(o *loop) bool { return o == l })))
	t.wanted -= l.workers - 1
}

// help works on the open loops until no new one comes. It begins with the loop for which it was started, whose
// long tasks would otherwise wait behind the loops that the first task opens.
func (t *team) help(first *loop) {
	first.finish(first.work())
	for {
		open := t.open.Load()
		for _, l := range slices.Backward(*open) {
			if l.next.Load() < int64(l.n) {
				l.finish(l.work())
			}
		}
		for i := 0; i < t.polls && t.open.Load() == open; i++ {
		}
		if t.open.Load() == open && t.leave(open) {
			return
		}
	}
}

// leave ends a helper's membership, unless the open loops are no longer those that it has seen.
func (t *team) leave(seen *[]*loop) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.open.Load() != seen {
		return false
	}
	t.helpers--
	return true
}
