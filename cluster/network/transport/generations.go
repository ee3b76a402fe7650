package transport

import (
	"crypto/tls"
	"net/http"
	"slices"
	"sync"
	"time"
)

// generations carries calls. A connection counts only as long as the certificates that it
// was opened with, so calls move on to new connections when this side has another
// certificate, and when half of what was left to the other side's is over. What goes on over
// the old ones ends by itself.
type generations struct {
	make        func(*generation) *http.Transport
	credentials Credentials // nil: none
	now         func() time.Time

	mu      sync.Mutex
	current *generation       // under mu
	former  []*http.Transport // under mu; they may still carry something
}

// generation is the connections that calls use for a while.
type generation struct {
	*http.Transport
	shown *tls.Certificate // by this side

	mu    sync.Mutex
	until time.Time // under mu; zero while no connection was opened
}

// formerMax is how many former generations are told to close what is idle. What an older one
// has open ends with its certificate.
const formerMax = 4

func (g *generations) RoundTrip(r *http.Request) (*http.Response, error) {
	return g.fresh().RoundTrip(r)
}

// CloseIdleConnections is for http.Client.
func (g *generations) CloseIdleConnections() {
	g.mu.Lock()
	all := slices.Clone(g.former)
	if g.current != nil {
		all = append(all, g.current.Transport)
	}
	g.mu.Unlock()
	for _, t := range all {
		t.CloseIdleConnections()
	}
}

// fresh is the generation for a call that begins.
func (g *generations) fresh() *generation {
	var shown *tls.Certificate
	if g.credentials != nil {
		shown = g.credentials.Certificate()
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.current != nil && g.current.shown == shown && !g.current.over(g.now()) {
		return g.current
	}
	if g.current != nil {
		g.former = append(g.former, g.current.Transport)
		if len(g.former) > formerMax {
			g.former = slices.Delete(g.former, 0, 1)
		}
		for _, t := range g.former {
			t.CloseIdleConnections()
		}
	}
	g.current = &generation{shown: shown}
	g.current.Transport = g.make(g.current)
	return g.current
}

func (g *generation) over(now time.Time) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return !g.until.IsZero() && now.After(g.until)
}

// opened notes a connection to a node whose certificate lasts until end.
func (g *generation) opened(now, end time.Time) {
	until := now.Add(max(end.Sub(now)/2, time.Minute))
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.until.IsZero() || until.Before(g.until) {
		g.until = until
	}
}
