package sim

import (
	"time"
	"unsafe"
)

// A time from time.Now holds two readings: the wall clock, which an operator or NTP may step, and
// the monotonic clock, which only advances. Two such times are compared by their monotonic readings,
// and any other pair by the wall clock. The simulator must make such times to show what a step does
// to code that mixes both kinds, and package time has no function for that.

// reading has the layout of time.Time, which TestClockJump checks.
type reading struct {
	wall      uint64 // a flag, 33 bits of seconds since 1885, and 30 bits of nanoseconds
	monotonic int64
	location  *time.Location
}

// unixFrom1885 is the start of Unix time, in seconds since 1885.
const unixFrom1885 = (85*365 + 20) * 24 * 3600

// withMonotonic is a time as time.Now returns it.
func withMonotonic(wall time.Time, monotonic time.Duration) time.Time {
	r := reading{1<<63 | uint64(wall.Unix()+unixFrom1885)<<30 | uint64(wall.Nanosecond()), int64(monotonic), time.UTC}
	return *(*time.Time)(unsafe.Pointer(&r))
}

// jumpClock steps the wall clock of one node, or of all, forwards or backwards by a second up to three
// hours. The clocks are put right later in half of the cases, and otherwise stay wrong.
func (w *world) jumpClock() {
	step, h := pick(w, []time.Duration{5 * time.Second, 2 * time.Minute, 3 * time.Hour}), faultClockForward
	step = w.between(time.Second, step)
	if w.chance(0.5) {
		step, h = -step, faultClockBack
	}
	nodes := w.nodes()
	if v := w.leading(); v != nil && w.chance(0.4) {
		nodes = []*node{v.node}
	} else if w.chance(0.8) {
		nodes = []*node{pick(w, nodes)}
	}
	w.hit(h)
	w.tracef("fault: the clocks of %v jump by %v", names(nodes), step)
	jump := func(d time.Duration) {
		for _, n := range nodes {
			n.offset += d
		}
	}
	jump(step)
	if w.chance(0.5) {
		w.later(20*time.Second, func() { jump(-step) })
	}
}
