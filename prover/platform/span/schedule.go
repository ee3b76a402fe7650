package span

import (
	"cmp"
	"slices"
	"time"
)

// LoopCost is what Time assumes that it takes to start the workers of a loop and to wait for them.
const LoopCost = 10 * time.Microsecond

// running is a task in a schedule.
type running struct {
	steps   Task // those that are left
	parent  *running
	waiting int           // tasks of its loop that have not ended
	until   time.Duration // when its serial work ends
}

// Time is how long the task takes on so many cores, at least one, if no core is idle while a task is
// ready. The tasks of a loop start in order, and those of the latest loop start first.
func (t Task) Time(cores int) (now time.Duration) {
	ready := []*running{{steps: t}} // the next one last
	var busy []*running             // the first to end last
	for len(ready)+len(busy) > 0 {
		var r *running
		if len(ready) > 0 && len(busy) < max(1, cores) {
			if r, ready = ready[len(ready)-1], ready[:len(ready)-1]; len(r.steps) == 0 {
				if p := r.parent; p != nil {
					if p.waiting--; p.waiting == 0 {
						ready = append(ready, p)
					}
				}
				continue
			}
			if r.until = now + r.steps[0].Serial; cores > 1 && len(r.steps[0].Loop) > 0 {
				r.until += LoopCost
			}
			at, _ := slices.BinarySearchFunc(busy, r, func(a, b *running) int { return cmp.Compare(b.until, a.until) })
			busy = slices.Insert(busy, at, r)
			continue
		}
		r, busy = busy[len(busy)-1], busy[:len(busy)-1]
		loop := r.steps[0].Loop
		now, r.steps, r.waiting = r.until, r.steps[1:], len(loop)
		if len(loop) == 0 {
			ready = append(ready, r)
		}
		for _, inner := range slices.Backward(loop) {
			ready = append(ready, &running{steps: inner, parent: r})
		}
	}
	return now
}
