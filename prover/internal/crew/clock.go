package crew

import "time"

// Clock lets a crew see who is late. Without one nobody is.
type Clock struct {
	Now   func() time.Time
	After func(time.Duration) <-chan time.Time // nil if nobody is ever late
	CPU   func() time.Duration                 // the CPU time of this process for this proof; may be nil
}

func (c *Clock) now() time.Time {
	if c == nil {
		return time.Time{}
	}
	return c.Now()
}

func (c *Clock) after(d time.Duration) <-chan time.Time {
	if !c.watches() {
		return nil
	}
	return c.After(d)
}

// watches reports whether a member can be late.
func (c *Clock) watches() bool { return c != nil && c.After != nil }

func (c *Clock) cpu() time.Duration {
	if c == nil || c.CPU == nil {
		return 0
	}
	return c.CPU()
}
