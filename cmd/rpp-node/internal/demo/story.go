package demo

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"rpp-node/cmd/internal/terminal"
)

const barWidth = 20

// story prints each event of the demo on a line, as it happens. On a terminal, one further line shows the current work.
type story struct {
	out   io.Writer
	notes *terminal.Notes
	began time.Time

	advanced func() // if not nil, it is called for each line and for each change of a count
	counted  string // the latest count, guarded by mu

	mu sync.Mutex // orders the lines of out and notes, which can share a terminal
}

// heading begins a part of the demo.
func (s *story) heading(title string) { s.line("\n" + title) }

// say prints an event, and when it happened.
func (s *story) say(format string, args ...any) {
	s.line(fmt.Sprintf("%6.1f s  %s", time.Since(s.began).Seconds(), fmt.Sprintf(format, args...)))
}

func (s *story) line(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notes.Clear()
	fmt.Fprintln(s.out, text)
	s.advance()
}

func (s *story) advance() {
	if s.advanced != nil {
		s.advanced()
	}
}

// working shows the current work, but only on a terminal.
func (s *story) working(what string) {
	if !s.notes.Rewritten() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notes.Say("          " + what)
}

// count is working with a progress bar.
func (s *story) count(done, all int, what string) {
	s.mu.Lock()
	if now := fmt.Sprint(done, what); now != s.counted {
		s.counted = now
		s.advance()
	}
	s.mu.Unlock()
	if all > 0 {
		s.working(fmt.Sprintf("[%-*s] %d of %d %s", barWidth, strings.Repeat("#", barWidth*done/all), done, all, what))
	}
}
