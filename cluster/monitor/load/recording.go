package load

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Recording is the lines of a time, FromMS included and ToMS not. Each list is in the order of time.
type Recording struct {
	FromMS, ToMS int64
	Jobs         []Job
	Fleets       []Fleet
	Shed         []Shed
	Missing      []string // voters whose part could not be had

	lines, bytes int // read so far
}

type timed interface{ at() int64 }

func (j Job) at() int64   { return j.AtMS }
func (f Fleet) at() int64 { return f.AtMS }
func (s Shed) at() int64  { return s.AtMS }

// Settle orders what was appended, and widens the time to hold it. Without a beginning it begins
// with its first line.
func (r *Recording) Settle() error {
	ends := slices.Concat(order(r.Jobs), order(r.Fleets), order(r.Shed))
	for _, at := range ends {
		r.ToMS = max(r.ToMS, at+1)
	}
	r.FromMS = slices.Min(append(ends, r.ToMS, cmp.Or(r.FromMS, r.ToMS)))
	if r.ToMS-r.FromMS > MaxSpan.Milliseconds() {
		return fmt.Errorf("%w: it spans %d to %d ms, which is more than a year", ErrFormat, r.FromMS, r.ToMS)
	}
	return nil
}

// order sorts a list and returns its first and last time.
func order[T timed](list []T) []int64 {
	if len(list) == 0 {
		return nil
	}
	slices.SortStableFunc(list, func(a, b T) int { return cmp.Compare(a.at(), b.at()) })
	return []int64{list[0].at(), list[len(list)-1].at()}
}

// Offset is how long after its beginning a time is.
func (r *Recording) Offset(ms int64) time.Duration {
	return time.Duration(ms-r.FromMS) * time.Millisecond
}

// Span is how long it lasts.
func (r *Recording) Span() time.Duration { return r.Offset(r.ToMS) }

// Between is a part of it, which begins with the fleet of its time. An end of 0 does not bound.
func (r *Recording) Between(fromMS, toMS int64) *Recording {
	from := max(fromMS, r.FromMS)
	to := max(from, min(cmp.Or(toMS, r.ToMS), r.ToMS))
	part := &Recording{FromMS: from, ToMS: to, Jobs: between(r.Jobs, from, to), Shed: between(r.Shed, from, to), Missing: r.Missing}
	if before := between(r.Fleets, 0, from+1); len(before) > 0 && from < to {
		part.Fleets = append(part.Fleets, before[len(before)-1])
		part.Fleets[0].AtMS = from
	}
	part.Fleets = append(part.Fleets, between(r.Fleets, min(from+1, to), to)...)
	return part
}

func between[T timed](list []T, from, to int64) []T {
	first := func(ms int64) int {
		i, _ := slices.BinarySearchFunc(list, ms, func(x T, ms int64) int { return cmp.Compare(x.at(), ms) })
		return i
	}
	return list[first(from):first(to)]
}
