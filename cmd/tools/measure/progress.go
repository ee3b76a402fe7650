package main

import (
	"fmt"
	"io"
	"sync"
	"time"

	"rpp-node/cmd/internal/terminal"
)

// A progress shows the current activity. A terminal gets one line that changes, and a log gets a line twice a minute.
type progress struct {
	notes   *terminal.Notes
	started time.Time
	stop    chan struct{}
	stopped sync.WaitGroup

	mu       sync.Mutex
	activity string // guarded by mu
}

func startProgress(w io.Writer, activity string) *progress {
	p := &progress{notes: terminal.NewNotes(w), started: time.Now(), stop: make(chan struct{}), activity: activity}
	period := 30 * time.Second
	if p.notes.Rewritten() {
		period = time.Second
	}
	p.notes.Say(activity)
	p.stopped.Go(func() {
		for {
			select {
			case <-p.stop:
				return
			case <-time.After(period):
				p.mu.Lock()
				p.notes.Say(fmt.Sprintf("%s (%v)", p.activity, time.Since(p.started).Round(time.Second)))
				p.mu.Unlock()
			}
		}
	})
	return p
}

func (p *progress) set(activity string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.activity = activity
}

// print writes a line that stays.
func (p *progress) print(w io.Writer, text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.notes.Clear()
	fmt.Fprintln(w, text)
}

func (p *progress) end() {
	close(p.stop)
	p.stopped.Wait()
	p.notes.Clear()
}
