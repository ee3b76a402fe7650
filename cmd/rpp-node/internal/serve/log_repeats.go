package serve

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

// What a log says again and again, it says repeatFree times, then once in repeatSpan with the
// count of what was left out, until it has been quiet for that long.
const (
	repeatFree = 10
	repeatSpan = time.Minute
	repeatKeys = 1024 // kinds of lines that are counted; further ones pass
)

// repeats is a handler that counts lines instead of repeating them. Lines are alike if level,
// text, job and error code are: what happens to each job once is kept, however many there are,
// and a frequent error does not hide a rare one.
type repeats struct {
	slog.Handler
	by  string // what the lines of this logger have in common
	all *repeatCounts
}

type repeatCounts struct {
	mu    sync.Mutex
	lines map[string]*alikeLines // under mu
	swept time.Time              // under mu
}

type alikeLines struct {
	since time.Time // of the present span
	count int       // in it
	left  int       // left out and not yet told
	calm  bool      // the last span left nothing out
	last  slog.Record
	to    slog.Handler
}

func withoutRepeats(h slog.Handler) slog.Handler {
	return &repeats{Handler: h, all: &repeatCounts{lines: map[string]*alikeLines{}}}
}

func (r *repeats) WithAttrs(list []slog.Attr) slog.Handler {
	next := *r
	next.Handler = r.Handler.WithAttrs(list)
	for _, a := range list {
		next.by += a.String() + " "
	}
	return &next
}

func (r *repeats) WithGroup(name string) slog.Handler {
	next := *r
	next.Handler, next.by = r.Handler.WithGroup(name), r.by+name+"."
	return &next
}

func (r *repeats) Handle(ctx context.Context, line slog.Record) error {
	key := r.by + line.Level.String() + line.Message
	line.Attrs(func(a slog.Attr) bool {
		if a.Key == "job" || a.Key == "code" {
			key += a.Value.String()
		}
		return true
	})
	due, show := r.all.take(key, line, r.Handler)
	for _, d := range due {
		d.last.AddAttrs(slog.Int("repeated", d.left))
		if err := d.to.Handle(ctx, d.last); err != nil {
			return err
		}
	}
	if !show {
		return nil
	}
	return r.Handler.Handle(ctx, line)
}

// take counts a line. It returns what was left out and is to be told, and whether the line is
// to be shown.
func (c *repeatCounts) take(key string, line slog.Record, to slog.Handler) (due []alikeLines, show bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if now := line.Time; now.Sub(c.swept) >= time.Second || now.Before(c.swept) {
		c.swept = now
		due = c.sweep(now)
	}
	l := c.lines[key]
	if l == nil {
		if len(c.lines) >= repeatKeys {
			return due, true
		}
		l = &alikeLines{since: line.Time, calm: true}
		c.lines[key] = l
	}
	l.count++
	if l.calm && l.count <= repeatFree {
		return due, true
	}
	l.left++
	l.last, l.to = line.Clone(), to
	return due, false
}

// sweep ends the spans that are over, and forgets what has been quiet in one.
func (c *repeatCounts) sweep(now time.Time) (due []alikeLines) {
	for key, l := range c.lines {
		if age := now.Sub(l.since); age >= 0 && age < repeatSpan {
			continue
		}
		if l.left == 0 {
			delete(c.lines, key)
			continue
		}
		due = append(due, *l)
		l.since, l.count, l.left, l.calm = now, 0, 0, false
	}
	return due
}
