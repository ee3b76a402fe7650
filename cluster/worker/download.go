package worker

import (
	"context"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wait"
	"rpp-node/cluster/internal/transfer/pacing"
)

// After an election or a broken session, a download for a part (a device's work on one job) fails until the leader has
// adopted the part's lease from the worker's new session. It is retried every downloadRetryDelay, for up to
// adoptionTimeout without progress.
const (
	downloadRetryDelay = 250 * time.Millisecond
	adoptionTimeout    = 15 * time.Second
)

// downloadWithRetry calls download, and retries while the leader is missing, unreachable or unaware of the lease. Each
// try gets a copy of the grant (the leader's message that assigned the part) with the part's current fence (lease ID),
// which changes with each new session. An election must not fail the part, because the leader would then avoid this
// worker for the job, even if all other workers are busy.
func (w *Worker) downloadWithRetry(p *part, g *internalv1.Grant, download func(ctx context.Context, current *internalv1.Grant) error) error {
	var giveUpAt time.Time
	furthestBytes := 0
	for {
		w.mu.Lock()
		current := proto.CloneOf(g)
		current.Fence = p.Fence().Message()
		w.mu.Unlock()
		clear(current.Witness) // No download needs this copy of a secret.
		current.Witness = nil

		began := time.Now()
		var try downloadTry
		err := download(pacing.WithProgress(p.ctx, try.add), current)
		if !fault.Is(err, fault.CodeNoLease) && !fault.Is(err, fault.CodeNoLeader) && !fault.Is(err, fault.CodeUnreachable) {
			return err
		}
		// Each try begins at the first byte. Only a try that gets further than all earlier ones restores the whole time,
		// because otherwise a link that always breaks early would hold the part for ever.
		switch bytes, advancedAt := try.result(); {
		case giveUpAt.IsZero(), bytes > furthestBytes:
			furthestBytes = bytes
			giveUpAt = time.Now().Add(adoptionTimeout)
		case bytes > 0:
			giveUpAt = giveUpAt.Add(advancedAt.Sub(began))
		}
		if !wait.Sleep(p.ctx, downloadRetryDelay) || time.Now().After(giveUpAt) {
			return err
		}
	}
}

// downloadTry records the progress of one try of a download.
type downloadTry struct {
	mu         sync.Mutex // guards the following
	bytes      int
	advancedAt time.Time
}

func (t *downloadTry) add(bytes int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.bytes += bytes
	t.advancedAt = time.Now()
}

func (t *downloadTry) result() (bytes int, advancedAt time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.bytes, t.advancedAt
}
