package pipe

import (
	"context"
	"errors"
	"sync"
	"syscall"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
)

// The client can prove without the cluster, so the engine gives up sooner than a command does.
const (
	// refusedTimeout applies while the nodes refuse connections, and silentTimeout while they are
	// silent or have no leader.
	refusedTimeout = time.Second
	silentTimeout  = 10 * time.Second
	// downPause is the time for which calls fail at once after the cluster was found to be down.
	downPause = 30 * time.Second
)

// Cluster is the engine's connection to the cluster of one identity. It is safe for concurrent use.
type Cluster struct {
	// Open returns a client for the identity. It is called at the first use.
	Open func(context.Context) (*caller.Caller, error)
	// MaxWorkers limits the workers of every job, unless it is 0. A request can set a lower limit.
	MaxWorkers uint32

	mu        sync.Mutex // guards the following
	client    *caller.Caller
	down      error
	downUntil time.Time

	attached attachments
}

// connect returns the client. It calls the cluster only to renew an expired certificate.
func (c *Cluster) connect(ctx context.Context) (*caller.Caller, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client != nil {
		return c.client, nil
	}
	client, err := c.Open(api.WithStallLimit(ctx, api.StallLimit{After: silentTimeout}))
	if err != nil {
		return nil, identityError{err}
	}
	c.client = client
	return client, nil
}

// identityError says that the identity's directory cannot be used.
type identityError struct{ error }

func (e identityError) Unwrap() error { return e.error }

// knownDown returns the error of a recent call that found the cluster down, or nil.
func (c *Cluster) knownDown() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Now().Before(c.downUntil) {
		return c.down
	}
	return nil
}

// probe makes a small call with a short timeout, and remembers whether the cluster is down.
func (c *Cluster) probe(ctx context.Context, ask func(context.Context) error) error {
	within := func(timeout time.Duration) error {
		return ask(api.WithStallLimit(ctx, api.StallLimit{After: timeout}))
	}
	err := within(refusedTimeout)
	if isDown(err) && !errors.Is(err, syscall.ECONNREFUSED) {
		err = within(silentTimeout)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.down, c.downUntil = nil, (time.Time{}); isDown(err) {
		c.down, c.downUntil = err, time.Now().Add(downPause)
	}
	return err
}

func isDown(err error) bool { return err != nil && fault.Of(err).Kind == fault.Unavailable }
