package device

import (
	"sync"
	"sync/atomic"

	"rpp-node/prover/platform/memory"
)

// lanes is a multiple of what the kernels do at once, so that ranges of it leave no tails.
const lanes = 64

// loop is one call of For. It hands out ranges as workers become free. The ranges get shorter towards
// the end, where the other workers wait for the last one.
type loop struct {
	n, workers        int
	longest, shortest int // of a range
	body              func(from, to int)
	next              atomic.Int64          // the first index that nobody has taken
	left              atomic.Int64          // indices that are not done; only a team counts them
	done              sync.WaitGroup        // for whoever called For
	refused           atomic.Pointer[error] // set once a range has failed with an error of package memory
}

func newLoop(n, workers int, body func(from, to int)) *loop {
	longest := max(1, n/(8*workers))
	return &loop{n: n, workers: workers, longest: longest, shortest: max(n/(128*workers), min(longest, lanes)), body: body}
}

// take returns the next range, which is empty if there is none.
func (l *loop) take() (from, to int) {
	grain := l.longest
	if l.shortest < grain {
		grain = max(l.shortest, min(grain, (l.n-int(l.next.Load()))/(2*l.workers)))
	}
	if grain > lanes {
		grain -= grain % lanes
	}
	to = int(l.next.Add(int64(grain)))
	return min(to-grain, l.n), min(to, l.n)
}

// work runs ranges until there are none to take, and returns their total length.
func (l *loop) work() (count int) {
	for from, to := l.take(); from < to; from, to = l.take() {
		l.run(from, to)
		count += to - from
	}
	return count
}

// run runs one range, unless the loop has run out of memory. Nobody could recover from a panic on a worker's
// goroutine, so wait repeats it for the caller.
func (l *loop) run(from, to int) {
	if l.refused.Load() != nil {
		return
	}
	if err := l.try(from, to); err != nil {
		l.refused.Store(new(err))
	}
}

func (l *loop) try(from, to int) (err error) {
	defer memory.Catch(&err)
	l.body(from, to)
	return nil
}

// wait returns when no worker uses the loop's buffers any more.
func (l *loop) wait() {
	l.done.Wait()
	if err := l.refused.Load(); err != nil {
		panic(*err)
	}
}

// spawn runs the loop on new goroutines, one for each worker.
func (l *loop) spawn() {
	for range l.workers {
		l.done.Go(func() { l.work() })
	}
	l.wait()
}

// record gives the loop's ranges to a recorder.
func (l *loop) record(r Recorder) {
	var ranges [][2]int
	for from, to := l.take(); from < to; from, to = l.take() {
		ranges = append(ranges, [2]int{from, to})
	}
	r.Run(len(ranges), func(i int) { l.body(ranges[i][0], ranges[i][1]) })
}
