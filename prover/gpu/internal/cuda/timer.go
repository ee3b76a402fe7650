package cuda

import (
	"cmp"
	"time"
)

// span is the two events around a timed command.
type span struct{ start, end handle }

// StartTiming implements driver.Timer.
func (d *session) StartTiming() error {
	d.timing = true
	return nil
}

// queue is do for a call that adds one command to the compute stream, which may be timed.
func (d *session) queue(doing string, call func() status) error {
	if !d.timing {
		return d.do(doing, call)
	}
	return d.do(doing, func() status {
		var p span
		s := cmp.Or(cu.newEvent(&p.start, eventTimed), cu.newEvent(&p.end, eventTimed))
		if s == 0 {
			s = cmp.Or(cu.record(p.start, d.compute), call(), cu.record(p.end, d.compute))
		}
		if s != 0 {
			p.destroy()
			return s
		}
		d.spans = append(d.spans, p)
		return 0
	})
}

// Timings implements driver.Timer.
func (d *session) Timings() (times []time.Duration, err error) {
	err = d.do("reading the timed events", func() (s status) {
		for _, p := range d.spans {
			var milliseconds float32
			s = cmp.Or(s, cu.elapsed(&milliseconds, p.start, p.end), p.destroy())
			times = append(times, time.Duration(float64(milliseconds)*float64(time.Millisecond)))
		}
		return s
	})
	d.spans = nil
	return times, err
}

func (p span) destroy() (s status) {
	for _, event := range []handle{p.start, p.end} {
		if event != 0 {
			s = cmp.Or(s, cu.destroyEvent(event))
		}
	}
	return s
}
