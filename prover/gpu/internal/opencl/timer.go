package opencl

import (
	"cmp"
	"time"
)

// StartTiming implements driver.Timer. It replaces the queue, because OpenCL 1.2 cannot enable profiling later.
func (d *session) StartTiming() error {
	var s status
	profiled := cl.queue(d.context, d.device, queueProfiling, &s)
	if s == 0 {
		s = cmp.Or(cl.finish(d.queue), cl.releaseQueue(d.queue))
		d.queue, d.timing = profiled, true
	}
	return s.err("creating a command queue with profiling")
}

// enqueue makes a call that adds one command to the queue. It asks for the command's event only if that is to be timed.
func (d *session) enqueue(doing string, call func(event *handle) status) error {
	if !d.timing {
		return call(nil).err(doing)
	}
	var event handle
	s := call(&event)
	if s == 0 {
		d.events = append(d.events, event)
	}
	return s.err(doing)
}

// Timings implements driver.Timer.
func (d *session) Timings() (times []time.Duration, err error) {
	var s status
	for _, event := range d.events {
		var start, end uint64 // nanoseconds
		s = cmp.Or(s, cl.profile(event, commandStart, 8, &start, nil), cl.profile(event, commandEnd, 8, &end, nil), cl.releaseEvent(event))
		times = append(times, time.Duration(end-start))
	}
	d.events = nil
	return times, s.err("reading the timed events")
}
