package lifecycle

import (
	"context"
	"sync"
	"time"
)

// Group is a set of goroutines that stop together.
type Group struct {
	ctx    context.Context
	cancel context.CancelFunc
	origin time.Time // the start of every period of Next
	failed chan struct{}

	mu      sync.Mutex // guards fault, and is held while a goroutine is added
	fault   error
	running sync.WaitGroup
}

// NewGroup returns a group whose context has the values of ctx, but ends only with Stop.
func NewGroup(ctx context.Context) *Group {
	g := &Group{origin: time.Now(), failed: make(chan struct{})}
	g.ctx, g.cancel = context.WithCancel(context.WithoutCancel(ctx))
	return g
}

// Context returns the context that Stop cancels.
func (g *Group) Context() context.Context { return g.ctx }

// Go runs f in a new goroutine. After Stop it returns false and does not run f.
func (g *Group) Go(f func(context.Context)) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ctx.Err() != nil {
		return false
	}
	g.running.Go(func() { f(g.ctx) })
	return true
}

// Stop cancels the context. Wait then waits for every goroutine that Go has started.
func (g *Group) Stop() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.cancel()
}

// Wait returns when all goroutines have ended.
func (g *Group) Wait() { g.running.Wait() }

// Next fires at the next multiple of a period. Periodic loops use it to wake at the same moments,
// because waking the process costs more than most of their rounds.
func (g *Group) Next(period time.Duration) <-chan time.Time {
	return time.After(period - time.Since(g.origin)%period)
}

// Fail records why the node must stop. Only the first fault is kept, because later faults usually
// follow from it.
func (g *Group) Fail(err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.fault == nil {
		g.fault = err
		close(g.failed)
	}
}

// Err returns the first fault, or nil.
func (g *Group) Err() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.fault
}

// Failed is closed at the first fault.
func (g *Group) Failed() <-chan struct{} { return g.failed }
