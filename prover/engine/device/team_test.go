package device

import (
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
)

// Nested loops cover every index once, and never run more tasks at a time than there are workers,
// whether or not idle helpers poll.
func TestTeamNests(t *testing.T) {
	const workers, outer, inner = 5, 7, 300
	for _, polls := range []int{0, 1 << 10} {
		c := NewCPU(workers)
		c.team.polls = polls
		for range 20 {
			var running atomic.Int32
			seen := make([]int, outer*inner)
			Each(c, outer, func(i int) {
				c.For(inner, func(from, to int) {
					if n := running.Add(1); n > workers {
						t.Errorf("%d tasks run on %d workers", n, workers)
					}
					runtime.Gosched()
					for k := from; k < to; k++ {
						seen[i*inner+k]++
					}
					running.Add(-1)
				})
			})
			if slices.Min(seen) != 1 || slices.Max(seen) != 1 {
				t.Fatalf("%d polls: indices were seen from %d to %d times", polls, slices.Min(seen), slices.Max(seen))
			}
		}
	}
}

// A loop gets all workers, also while the helpers of the loop before are ending.
func TestTeamRecruitsAllWorkers(t *testing.T) {
	const workers = 16
	c := NewCPU(workers)
	for range 50 {
		var arrived atomic.Int32
		all := make(chan struct{})
		c.For(workers, func(int, int) {
			if arrived.Add(1) == workers {
				close(all)
			}
			<-all
		})
		if arrived.Load() != workers {
			t.Fatalf("%d tasks ran, want %d", arrived.Load(), workers)
		}
	}
}

// A proof keeps its own work in call 0, so that its caller can recover if the system refuses it memory.
func TestEachRunsTheFirstCallOnTheCaller(t *testing.T) {
	c := NewCPU(4)
	c.team.polls = 1 << 10
	try := func() (cause any) {
		defer func() { cause = recover() }()
		begun := make(chan struct{})
		Each(c, 2, func(i int) {
			if i == 0 {
				<-begun
				panic("no memory")
			}
			close(begun)
		})
		return nil
	}
	for range 100 {
		if cause := try(); cause != "no memory" || len(*c.team.open.Load()) > 0 {
			t.Fatalf("recovered %v, with %d loops still open", cause, len(*c.team.open.Load()))
		}
	}
}

func TestBothCallsRunTogetherOnTwoWorkers(t *testing.T) {
	begun, ended := make(chan struct{}), false
	defer func() {
		if cause := recover(); cause != "no memory" || !ended {
			t.Errorf("recovered %v; the second call has ended: %v", cause, ended)
		}
	}()
	Both(NewCPU(2), func() {
		begun <- struct{}{}
		panic("no memory")
	}, func() {
		<-begun
		ended = true
	})
}

type counter struct{ tasks []int }

func (c *counter) Run(n int, task func(int)) {
	c.tasks = append(c.tasks, n)
	for i := range n {
		task(i)
	}
}

func TestRecordedCutsLikeTheWorkers(t *testing.T) {
	const workers, n = 32, 5000
	var real atomic.Int32
	NewCPU(workers).For(n, func(int, int) { real.Add(1) })
	var c counter
	next := 0
	NewRecorded(workers, &c).For(n, func(from, to int) {
		if from != next {
			t.Errorf("a range begins at %d, want %d", from, next)
		}
		next = to
	})
	if next != n || !slices.Equal(c.tasks, []int{int(real.Load())}) {
		t.Errorf("recorded loops of %v tasks up to index %d, want one of %d tasks up to %d", c.tasks, next, real.Load(), n)
	}
}
