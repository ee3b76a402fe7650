package span

import "time"

// Task is what one core does from beginning to end, apart from the tasks of its loops.
type Task []Step

// Step is serial work, followed by a parallel loop that may be empty. The next step begins when all
// tasks of the loop have ended.
type Step struct {
	Serial time.Duration
	Loop   []Task
}

// Work is the CPU time of the task and of all tasks within it.
func (t Task) Work() (work time.Duration) {
	for _, s := range t {
		work += s.Serial
		for _, inner := range s.Loop {
			work += inner.Work()
		}
	}
	return work
}

// Span is the CPU time of the longest chain of dependent work in the task.
func (t Task) Span() (span time.Duration) {
	for _, s := range t {
		var longest time.Duration
		for _, inner := range s.Loop {
			longest = max(longest, inner.Span())
		}
		span += s.Serial + longest
	}
	return span
}
