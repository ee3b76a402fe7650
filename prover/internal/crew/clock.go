package crew

import "time"

// Clock lets a crew see who is late. Without one nobody is.
type Clock struct {
	Now   func() time.Time
	After func(time.Duration) <-chan time.Time
}

func (c *Clock) now() time.Time {
	if c == nil {
		return time.Time{}
	}
	return c.Now()
}

func (c *Clock) after(d time.Duration) <-chan time.Time {
	if c == nil {
		return nil
	}
	return c.After(d)
}
