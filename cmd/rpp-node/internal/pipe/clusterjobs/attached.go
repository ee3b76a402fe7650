package clusterjobs

import (
	"context"
	"slices"
	"sync"

	"rpp-node/cluster/client/caller"
)

const (
	// maxAttached bounds the unfinished attached jobs. Each one tells the leader regularly that its caller is present.
	maxAttached = 256
	// maxRemembered is how many failures and replacements are remembered until their jobs are collected.
	maxRemembered = 1024
)

// attachments are the attached jobs whose traces the engine holds. They are safe for concurrent use.
type attachments struct {
	mu         sync.Mutex
	held       []*attachment
	remembered []*attachment // removed, the oldest first
	bytes      int64
	removed    chan struct{} // closed at the next removal; nil if nobody waits
}

// attachment is one submission of an attached job.
type attachment struct {
	// job is the ID that the client knows. If that is an earlier job with the same idempotency key, and loses its
	// traces, the submission replaces it by a job with another ID.
	job        [32]byte
	submission *caller.CircuitJob // nil once the attachment is removed
	bytes      int64
	key        string // the idempotency key by which a program can collect the job, or empty

	ctx    context.Context // ends when the engine gives the job up
	cancel context.CancelFunc
	// replacement is the job that has replaced job, or nil. The lock of the attachments guards both.
	replacement *[32]byte
	// failure says why the engine could not serve the job. It is set before the attachment is removed.
	failure error
}

// add waits until the traces of one more job fit the budget and maxAttached. The first job always fits.
// This stops a program that submits faster than the cluster proves.
func (a *attachments) add(ctx context.Context, added *attachment, budget int64) error {
	return a.until(ctx, func() bool {
		if len(a.held) >= maxAttached || len(a.held) > 0 && a.bytes+added.bytes > budget {
			return false
		}
		a.remembered = slices.DeleteFunc(a.remembered, isFor(added.job))
		added.ctx, added.cancel = context.WithCancel(context.Background())
		a.held = append(a.held, added)
		a.bytes += added.bytes
		return true
	})
}

// accepted notes the ID under which the cluster has accepted the submission.
func (a *attachments) accepted(held *attachment, job [32]byte) {
	a.mu.Lock()
	defer a.mu.Unlock()
	held.job = job
}

// follows notes the job that a submission waits for.
func (a *attachments) follows(held *attachment, job [32]byte) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if job != held.job {
		held.replacement = &job
	}
}

// current returns the job that has replaced a job, or else that job.
func (a *attachments) current(job [32]byte) [32]byte {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, h := range slices.Concat(a.held, a.remembered) {
		if h.job == job && h.replacement != nil {
			return *h.replacement
		}
	}
	return job
}

// remove forgets an attachment whose traces have been freed.
func (a *attachments) remove(gone *attachment) {
	gone.cancel()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.held, a.bytes = slices.DeleteFunc(a.held, func(h *attachment) bool { return h == gone }), a.bytes-gone.bytes
	gone.submission = nil
	if gone.failure != nil || gone.replacement != nil {
		a.remembered = append(a.remembered[max(0, len(a.remembered)+1-maxRemembered):], gone)
	}
	if a.removed != nil {
		close(a.removed)
		a.removed = nil
	}
}

// stop gives up the submissions of a job that have an idempotency key, or all of them if key is empty.
func (a *attachments) stop(job [32]byte, key string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, h := range a.held {
		if h.job == job && (key == "" || h.key == key) {
			h.cancel()
		}
	}
}

// stopOneWithoutKey gives up one submission of a job, and returns it or nil. Other calls may have submitted the same job.
func (a *attachments) stopOneWithoutKey(job [32]byte) *caller.CircuitJob {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, h := range a.held {
		if h.job == job && h.key == "" && h.ctx.Err() == nil {
			h.cancel()
			return h.submission
		}
	}
	return nil
}

// wait returns when the engine no longer holds the traces of a job. It also returns the engine's failure to serve
// that job, if there was one.
func (a *attachments) wait(ctx context.Context, job [32]byte) (failure, err error) {
	err = a.until(ctx, func() bool {
		if i := slices.IndexFunc(a.remembered, isFor(job)); i >= 0 {
			failure = a.remembered[i].failure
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
