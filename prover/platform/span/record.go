package span

import (
	"runtime"
	"time"
)

// Stage is a named part of a recording.
type Stage struct {
	Name string
	Task Task
}

// Recording is the stages of a computation, in order.
type Recording struct{ Stages []Stage }

// Whole returns all stages as one task.
func (r *Recording) Whole() (whole Task) {
	for _, s := range r.Stages {
		whole = append(whole, s.Task...)
	}
	return whole
}

// Recorder notes the CPU time of tasks. It belongs to the goroutine that called Record.
type Recorder struct {
	clock   func() time.Duration
	reading time.Duration // what it costs to read the clock
	last    time.Duration // the latest reading
	stages  []Stage       // those that have ended
	name    string        // of the current stage
	steps   Task          // of the current task, so far
}

// Record calls run and returns what it has done. The clock gives the CPU time of the calling thread,
// to which the goroutine is locked meanwhile. Work on other goroutines is not recorded.
func Record(clock func() time.Duration, run func(*Recorder)) *Recording {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	r := &Recorder{clock: clock}
	r.calibrate()
	run(r)
	r.Stage("")
	return &Recording{Stages: r.stages}
}

// calibrate measures the cost of reading the clock, which the computation would not have.
func (r *Recorder) calibrate() {
	const tries = 16
	r.lap()
	least := r.lap()
	for range tries {
		least = min(least, r.lap())
	}
	r.reading = least
}

// lap returns the time since the last call.
func (r *Recorder) lap() time.Duration {
	before := r.last
	r.last = r.clock()
	return max(0, r.last-before-r.reading)
}

// end returns the current task, and begins another.
func (r *Recorder) end() Task {
	t := append(r.steps, Step{Serial: r.lap()})
	r.steps = nil
	return t
}

// Stage begins a stage. It must not be called within a loop. What precedes the first call is part of
// the first stage.
func (r *Recorder) Stage(name string) {
	if r.name != "" || name == "" {
		r.stages = append(r.stages, Stage{r.name, r.end()})
	}
	r.name = name
}

// Run calls task for 0 to n-1 in order, and records the calls as one parallel loop. A task may call
// Run again. Tasks must not wait for each other.
func (r *Recorder) Run(n int, task func(i int)) {
	outer := r.end()
	loop := make([]Task, n)
	for i := range loop {
		task(i)
		loop[i] = r.end()
	}
	outer[len(outer)-1].Loop = loop
	r.steps = outer
}
