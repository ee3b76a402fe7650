package demo

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"rpp-node/cmd/internal/terminal"
)

const barWidth = 20

// progress is one line on a terminal, with a bar and the latest event. Elsewhere it is a plain line for each event.
type progress struct {
	notes *terminal.Notes
	began time.Time

	mu         sync.Mutex
	bar, event string // guarded by mu
}

// say shows an event, and when it happened.
func (p *progress) say(event string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.event = event
	p.show()
}

// begin is say for an event that begins a phase, and so ends the bar of the previous phase.
func (p *progress) begin(event string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.bar, p.event = "", event
	p.show()
}

// detail is say for what only a terminal shows.
func (p *progress) detail(event string) {
	if p.notes.Rewritten() {
		p.say(event)
	}
}

// count moves the bar, which only a terminal shows.
func (p *progress) count(done, all int) {
	if !p.notes.Rewritten() || all == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.bar = fmt.Sprintf("[%-*s] %d/%d  ", barWidth, strings.Repeat("#", barWidth*done/all), done, all)
	p.show()
}

func (p *progress) show() {
	p.notes.Say(fmt.Sprintf("%6.2f s  %s%s", time.Since(p.began).Seconds(), p.bar, p.event))
}
