package offline

import (
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/engine/stark"
)

// Stages measures the stages of one proof. A terminal shows the current stage on one line that is rewritten.
// Unless Brief is set, each stage also gets a line with its time when it ends.
type Stages struct {
	Out   io.Writer // nil to measure only
	Brief bool      // Brief progress outside a terminal is one line per terminal.LogPause.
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
	return &Stages{Out: w, notes: terminal.NewNotes(w), label: label, Took: map[string]float64{}, since: time.Now()}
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
		if s.Out != nil && !s.Brief {
			s.notes.Clear()
			fmt.Fprintf(s.Out, "%s: %-16s %8.1f ms\n", s.label, output.StepName(string(s.last)), s.Took[string(s.last)])
		}
	}
	s.last, s.since = next, now
	if s.notes.Rewritten() {
		s.show(now)
	}
}

// show reports the current stage, and for how long it has run.
func (s *Stages) show(now time.Time) {
	stage := cmp.Or(output.StepName(string(s.last)), "preparing")
	switch took := now.Sub(s.since).Truncate(time.Second); {
	case s.Out == nil:
	case s.last == stark.StageDone:
		s.notes.Clear()
	case took > 0:
		s.notes.Say(fmt.Sprintf("%s: %s, %s", s.label, stage, took))
	default:
		s.notes.Say(fmt.Sprintf("%s: %s", s.label, stage))
	}
}

// run shows the progress at regular intervals until end is called, which clears the terminal's line.
func (s *Stages) run() (end func()) {
	if s.Out == nil {
		return func() {}
	}
	pause := terminal.LogPause
	if s.notes.Rewritten() {
		pause = time.Second
	}
	stop := make(chan struct{})
	var ticking sync.WaitGroup
	ticking.Go(func() {
		tick := time.NewTicker(pause)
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
