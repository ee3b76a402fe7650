package span

import (
	"testing"
	"time"
)

const ms = time.Millisecond

// record runs a computation on a clock that advances when it works, and by a microsecond at each reading.
func record(run func(r *Recorder, work func(time.Duration))) *Recording {
	var now time.Duration
	clock := func() time.Duration { now += time.Microsecond; return now }
	return Record(clock, func(r *Recorder) { run(r, func(d time.Duration) { now += d }) })
}

func TestNestedLoops(t *testing.T) {
	rec := record(func(r *Recorder, work func(time.Duration)) {
		work(1 * ms)
		r.Stage("flat")
		r.Run(4, func(i int) { work(time.Duration(i+1) * ms) })
		work(2 * ms)
		r.Stage("nested")
		r.Run(2, func(int) {
			work(1 * ms)
			r.Run(3, func(int) { work(5 * ms) })
			work(2 * ms)
		})
	})
	if len(rec.Stages) != 2 {
		t.Fatalf("%d stages, want 2", len(rec.Stages))
	}
	for i, want := range []struct {
		name       string
		work, span time.Duration
	}{{"flat", 13 * ms, 7 * ms}, {"nested", 36 * ms, 8 * ms}} {
		if s := rec.Stages[i]; s.Name != want.name || s.Task.Work() != want.work || s.Task.Span() != want.span {
			t.Errorf("stage %q has work %v and span %v, want %+v", s.Name, s.Task.Work(), s.Task.Span(), want)
		}
	}
	whole := rec.Whole()
	if got := whole.Time(1); got != whole.Work() {
		t.Errorf("one core takes %v, want the work, %v", got, whole.Work())
	}
	if got, want := whole.Time(6), whole.Span()+3*LoopCost; got != want {
		t.Errorf("six cores take %v, want the span and three loops, %v", got, want)
	}
	// One core runs the tasks of 1 and 3 ms, and the other those of 2 and 4 ms.
	if got, want := rec.Stages[0].Task.Time(2), 9*ms+LoopCost; got != want {
		t.Errorf("two cores take %v for the first stage, want %v", got, want)
	}
}
