package caller

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/feed"
)

// The pause between two attempts to feed one lease doubles within these bounds. The first is short, because the caller
// often hears of a lease just before its worker does.
const leastFeedPause, mostFeedPause = 10 * time.Millisecond, 500 * time.Millisecond

// silentFeedMax is how long an attempt may send no chunk once the job has a newer lease. A path that loses all packets
// also loses the worker's refusal, and would keep the caller from feeding that lease.
const silentFeedMax = 30 * time.Second

// feeder feeds the leases of one attached job, one at a time.
type feeder struct {
	send    func(context.Context, *rppv1.Feed) error
	changed chan struct{}

	mu      sync.Mutex  // guards the following
	waiting *rppv1.Feed // the lease that waits for the traces, or nil
	newest  feed.Fence  // of all leases so far
	node    []byte      // the worker of the latest attempt
	abandon func()      // ends that attempt
	moved   time.Time   // when that attempt began, or last sent a chunk
}

func newFeeder(send func(context.Context, *rppv1.Feed) error) *feeder {
	return &feeder{send: send, changed: make(chan struct{}, 1), abandon: func() {}}
}

func fenceOf(lease *rppv1.Feed) feed.Fence {
	return feed.Fence{Term: lease.GetTerm(), Sequence: lease.GetSequence()}
}

// follow tells the feeder which lease waits now. An attempt that advances ends only if another worker has the job,
// because a new leader renumbers a lease, and does not know it for a moment.
func (f *feeder) follow(lease *rppv1.Feed) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.set(lease)
}

// offer is follow for an answer that may have been overtaken. It accepts only a lease that is newer than all others.
func (f *feeder) offer(lease *rppv1.Feed) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if fence := fenceOf(lease); cmp.Or(cmp.Compare(fence.Term, f.newest.Term), cmp.Compare(fence.Sequence, f.newest.Sequence)) > 0 {
		f.set(lease)
	}
}

func (f *feeder) set(lease *rppv1.Feed) {
	if lease != nil {
		if f.newest = fenceOf(lease); !bytes.Equal(lease.Node, f.node) {
			f.abandon()
		}
	}
	if fenceOf(lease) != fenceOf(f.waiting) {
		select {
		case f.changed <- struct{}{}:
		default:
		}
	}
	f.waiting = lease
}

// run feeds each lease until it has the traces or has rejected them. When the context ends, run returns the error
// of the last attempt that ended by itself.
func (f *feeder) run(ctx context.Context) (last error) {
	var settled feed.Fence
	for pause := leastFeedPause; ctx.Err() == nil; {
		var again <-chan time.Time
		attempt, cancel := context.WithCancel(ctx)
		if lease := f.begin(settled, cancel); lease != nil {
			go f.abandonIfSilent(attempt, fenceOf(lease), cancel)
			err := f.send(attempt, lease)
			if attempt.Err() == nil {
				last = err
			}
			if err == nil || errors.Is(err, feed.ErrRejected) {
				settled = fenceOf(lease)
			} else {
				again, pause = time.After(pause), min(2*pause, mostFeedPause)
			}
		}
		cancel()
		select {
		case <-ctx.Done():
		case <-again:
		case <-f.changed:
			pause = leastFeedPause
		}
	}
	return last
}

// begin returns the lease to feed now, or nil.
func (f *feeder) begin(settled feed.Fence, abandon func()) *rppv1.Feed {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.waiting == nil || fenceOf(f.waiting) == settled {
		return nil
	}
	f.node = f.waiting.Node
	f.abandon = abandon
	f.moved = time.Now()
	return f.waiting
}

// advanced notes that the running attempt has sent a chunk.
func (f *feeder) advanced() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.moved = time.Now()
}

// abandonIfSilent applies silentFeedMax to the attempt for a fence. It returns when that attempt has ended.
func (f *feeder) abandonIfSilent(attempt context.Context, fence feed.Fence, abandon func()) {
	for {
		select {
		case <-attempt.Done():
			return
		case <-time.After(time.Second):
		}
		f.mu.Lock()
		silent := f.newest != fence && time.Since(f.moved) >= silentFeedMax
		f.mu.Unlock()
		if silent {
			abandon()
		}
	}
}
