package commit

import (
	"context"
	"math"
	"sync"

	"golang.org/x/sync/semaphore"

	"rpp-node/cluster/fault"
)

// rwLock is a readers-writer lock whose waits end with their context. The zero value is ready for use.
type rwLock struct {
	once    sync.Once
	weights *semaphore.Weighted
}

// These weights give the two modes of an rwLock.
const (
	shared    = 1
	exclusive = math.MaxInt32
)

func (r *rwLock) acquire(ctx context.Context, mode int64) (release func(), _ error) {
	r.once.Do(func() { r.weights = semaphore.NewWeighted(exclusive) })
	if err := r.weights.Acquire(ctx, mode); err != nil {
		return nil, fault.New(fault.CodeNoLeader, "an earlier change is not committed yet: %w", err)
	}
	return func() { r.weights.Release(mode) }, nil
}

// Lock is a mutex that may be held while a change is committed, because a wait for it ends with its context. The zero
// value is ready for use.
type Lock struct{ lock rwLock }

// Acquire waits for the lock, and returns the function that releases it.
func (l *Lock) Acquire(ctx context.Context) (release func(), _ error) {
	return l.lock.acquire(ctx, exclusive)
}
