package split

import "time"

// optionalClock reads a Clock that may be nil or have nil fields. Missing times are zero, and missing timers never
// fire.
type optionalClock Clock

func (c *optionalClock) now() time.Time {
	if c == nil || c.Now == nil {
		return time.Time{}
	}
	return c.Now()
}

func (c *optionalClock) after(d time.Duration) <-chan time.Time {
	if !c.hasTimeouts() {
		return nil
	}
	return c.After(d)
}

// hasTimeouts reports whether the clock can both read the time and set timers. Otherwise no member of a group counts
// as late.
func (c *optionalClock) hasTimeouts() bool { return c != nil && c.Now != nil && c.After != nil }

func (c *optionalClock) cpu() time.Duration {
	if c == nil || c.CPU == nil {
		return 0
	}
	return c.CPU()
}

// expired returns a channel that is ready at once.
func (c *optionalClock) expired() <-chan time.Time {
	ready := make(chan time.Time)
	close(ready)
	return ready
}
