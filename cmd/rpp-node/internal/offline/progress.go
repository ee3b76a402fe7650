package offline

import (
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"rpp-node/cmd/internal/terminal"
	"rpp-node/prover/stark"
)

// Stages measures the stages of one proof and shows them as they begin: on one line that
// is rewritten on a terminal, as plain lines elsewhere.
type Stages struct {
	Out   io.Writer // nil to measure only
	notes *terminal.Notes
	log   *slog.Logger // nil for none
	label string
	Took  map[string]float64 // milliseconds
	Order []string

	mu    sync.Mutex // guards the rest
	last  stark.Stage
	since time.Time
}

func NewStages(w io.Writer, label string) *Stages {
	return &Stages{Out: w, notes: terminal.NewNotes(w), label: label, Took: map[string]float64{}}
}

// Begin is told when a stage begins.
func (s *Stages) Begin(next stark.Stage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if s.last != "" {
		s.Took[string(s.last)] += float64(now.Sub(s.since).Microseconds()) / 1000
		s.Order = append(s.Order, string(s.last))
		if s.log != nil {
			s.log.Debug("stage", "family", s.label, "stage", string(s.last), "ms", s.Took[string(s.last)])
		}
		if s.Out != nil && !s.notes.Rewritten() {
			fmt.Fprintf(s.Out, "%s: %-16s %8.1f ms\n", s.label, s.last, s.Took[string(s.last)])
		}
	}
	s.last, s.since = next, now
	s.show(now)
}

// show puts the stage on the terminal's line, and for how long it goes on.
func (s *Stages) show(now time.Time) {
	switch took := now.Sub(s.since).Truncate(time.Second); {
	case s.Out == nil || !s.notes.Rewritten() || s.last == "":
	case s.last == stark.StageDone:
		s.notes.Clear()
	case took > 0:
		s.notes.Say(fmt.Sprintf("%s: %s, %s", s.label, s.last, took))
	default:
		s.notes.Say(fmt.Sprintf("%s: %s", s.label, s.last))
	}
}

// run shows every second that the stages go on, until it is told to end: then the line is
// free for others.
func (s *Stages) run() (end func()) {
	if s.Out == nil || !s.notes.Rewritten() {
		return func() {}
	}
	stop := make(chan struct{})
	var ticking sync.WaitGroup
	ticking.Go(func() {
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for {
			select {
			case <-stop:
				return
			case now := <-tick.C:
				s.mu.Lock()
				s.show(now)
				s.mu.Unlock()
			}
		}
	})
	return func() {
		close(stop)
		ticking.Wait()
		s.notes.Clear()
	}
}

// total is what all stages took.
func (s *Stages) total() float64 {
	t := 0.0
	for _, ms := range s.Took {
		t += ms
	}
	return t
}

// NotifyAll is a function that is told of stages and tells these, in order.
func NotifyAll(begin ...func(stark.Stage)) func(stark.Stage) {
	return func(s stark.Stage) {
		for _, b := range begin {
			b(s)
		}
	}
}
