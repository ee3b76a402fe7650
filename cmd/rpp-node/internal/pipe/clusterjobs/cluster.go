package clusterjobs

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/singleflight"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
)

// For a client that can prove without the cluster, the engine gives up sooner than a command does.
const (
	// refusedTimeout applies while the nodes refuse connections, and silentTimeout while they are
	// silent or have no leader.
	refusedTimeout = time.Second
	silentTimeout  = 10 * time.Second
	// downPause is the time for which calls fail at once after the cluster was found to be down.
	downPause = 30 * time.Second
)

const (
	// transferTimeout is how long the upload of a job or the download of a proof may make no progress.
	transferTimeout = 5 * time.Minute
	// OutageTimeout is how long the engine waits for a cluster that has accepted the job or may be receiving large
	// values, and for the cluster of a client that cannot prove without it.
	OutageTimeout = 30 * time.Second
	// checkPause lies between two checks that the cluster of a running job is still up.
	checkPause = 5 * time.Second
)

// Cluster is the engine's connection to the cluster of one identity. It is safe for concurrent use.
type Cluster struct {
	// Open returns a client for the identity. It is called at the first use.
	Open func(context.Context) (*caller.Caller, error)
	// MaxWorkers limits the workers of every job, unless it is 0. A request can set a lower limit.
	MaxWorkers uint32
	// AttachedBytes is the memory that the traces of unfinished attached jobs may take together.
	AttachedBytes int64

	mu        sync.Mutex // guards the following
	client    *caller.Caller
	down      error
	downUntil time.Time
	upAt      time.Time // when a check last found the cluster up

	checks   singleflight.Group
	attached attachments
}

// connect returns the client. It calls the cluster only to renew an expired certificate.
func (c *Cluster) connect(ctx context.Context) (*caller.Caller, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client != nil {
		return c.client, nil
	}
	client, err := c.Open(ctx)
	if err != nil {
		return nil, IdentityError{Err: err}
	}
	c.client = client
	return client, nil
}

// IdentityError says that the identity's directory cannot be used.
type IdentityError struct{ Err error }

func (e IdentityError) Error() string { return e.Err.Error() }

func (e IdentityError) Unwrap() error { return e.Err }

// CheckIdentity refuses an identity that cannot submit jobs. A cluster that is down is no error.
func (c *Cluster) CheckIdentity(ctx context.Context) error {
	to, err := c.connect(ctx)
	if err != nil {
		return err
	}
	return cmp.Or(to.CheckAccepted(ctx), to.CheckSubmitter())
}

// KnownDown returns the error of a recent call that found the cluster down, or nil.
func (c *Cluster) KnownDown() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Now().Before(c.downUntil) {
		return c.down
	}
	return nil
}

// probe makes a small call. For a client with a fallback, it has a short timeout, and remembers whether the cluster is down.
func (c *Cluster) probe(ctx context.Context, hasFallback bool, ask func(context.Context) error) error {
	within := func(timeout time.Duration) error {
		return ask(api.WithStallLimit(ctx, api.StallLimit{After: timeout}))
	}
	if !hasFallback {
		return within(OutageTimeout)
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
	c.down, c.downUntil = nil, time.Time{}
	if isDown(err) {
		c.down, c.downUntil = err, time.Now().Add(downPause)
	}
	return err
}

// whileUp runs work, and ends it once the cluster has not answered for the given time. The client
// library alone would try again for as long as the work may take.
func (c *Cluster) whileUp(ctx context.Context, to *caller.Caller, timeout time.Duration, work func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(checkPause):
			}
			if err := c.checkUp(to, timeout); err != nil {
				cancel(err)
			}
		}
	}()
	if err := work(ctx); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	return nil
}

// checkUp returns an error if the cluster does not answer for the given time. All waiting jobs share one request.
func (c *Cluster) checkUp(to *caller.Caller, timeout time.Duration) error {
	_, err, _ := c.checks.Do(timeout.String(), func() (any, error) {
		c.mu.Lock()
		recent := time.Since(c.upAt) < checkPause
		c.mu.Unlock()
		if recent {
			return nil, nil
		}
		ctx := api.WithStallLimit(context.Background(), api.StallLimit{After: timeout})
		if _, err := to.Jobs.List(ctx, &rppv1.ListRequest{Limit: 1}); isDown(err) {
			return nil, err
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.upAt = time.Now()
		return nil, nil
	})
	return err
}

func isDown(err error) bool { return err != nil && fault.Of(err).Kind == fault.Unavailable }
