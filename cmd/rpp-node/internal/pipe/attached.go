package pipe

import (
	"cmp"
	"context"
	"slices"
	"sync"
)

const (
	// defaultMemoryBytes stands in for the memory of a machine that does not report it.
	defaultMemoryBytes = 8 << 30
	// maxAttached bounds the unfinished attached jobs. Each one takes a stream, and a voter allows an identity 64.
	maxAttached = 32
	// maxFailures is how many failures are remembered until their jobs are collected.
	maxFailures = 1024
)

// attachedBudget is the memory that the traces of unfinished attached jobs may take together.
func (s *Server) attachedBudget() int64 {
	return cmp.Or(s.LimitBytes, cmp.Or(s.MemoryBytes, defaultMemoryBytes)/4)
}

// attachments are the attached jobs whose traces the engine holds. They are safe for concurrent use.
type attachments struct {
	mu      sync.Mutex
	held    []*attachment
	failed  []*attachment // removed, the oldest first
	bytes   int64
	removed chan struct{} // closed at the next removal; nil if nobody waits
}

// attachment is one submission of an attached job.
type attachment struct {
	job    [32]byte
	bytes  int64
	ctx    context.Context // ends when the engine gives the job up
	cancel context.CancelFunc
	// failure says why the engine could not serve the job. It is set before the attachment is removed.
	failure error
}

// add waits until the traces of one more job fit the budget and maxAttached. The first job always fits.
// This stops a program that submits faster than the cluster proves.
func (a *attachments) add(ctx context.Context, job [32]byte, bytes, budget int64) (*attachment, error) {
	var added *attachment
	err := a.until(ctx, func() bool {
		if len(a.held) >= maxAttached || len(a.held) > 0 && a.bytes+bytes > budget {
			return false
		}
		a.failed = slices.DeleteFunc(a.failed, isFor(job))
		added = &attachment{job: job, bytes: bytes}
		added.ctx, added.cancel = context.WithCancel(context.Background())
		a.held, a.bytes = append(a.held, added), a.bytes+bytes
		return true
	})
	return added, err
}

// remove forgets an attachment whose traces have been freed. It ignores nil.
func (a *attachments) remove(gone *attachment) {
	if gone == nil {
		return
	}
	gone.cancel()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.held, a.bytes = slices.DeleteFunc(a.held, func(h *attachment) bool { return h == gone }), a.bytes-gone.bytes
	if gone.failure != nil {
		a.failed = append(a.failed[max(0, len(a.failed)+1-maxFailures):], gone)
	}
	if a.removed != nil {
		close(a.removed)
		a.removed = nil
	}
}

// abandon gives a job up.
func (a *attachments) abandon(job [32]byte) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, h := range a.held {
		if h.job == job {
			h.cancel()
		}
	}
}

// wait returns when the engine no longer holds the traces of a job. It also returns the engine's failure to serve
// that job, if there was one.
func (a *attachments) wait(ctx context.Context, job [32]byte) (failure, err error) {
	err = a.until(ctx, func() bool {
		if i := slices.IndexFunc(a.failed, isFor(job)); i >= 0 {
			failure = a.failed[i].failure
		}
		return !slices.ContainsFunc(a.held, isFor(job))
	})
	return failure, err
}

func isFor(job [32]byte) func(*attachment) bool {
	return func(h *attachment) bool { return h.job == job }
}

// until calls done with the lock held, now and after every removal, until it returns true.
func (a *attachments) until(ctx context.Context, done func() bool) error {
	for {
		a.mu.Lock()
		if done() {
			a.mu.Unlock()
			return nil
		}
		if a.removed == nil {
			a.removed = make(chan struct{})
		}
		removed := a.removed
		a.mu.Unlock()
		select {
		case <-removed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
