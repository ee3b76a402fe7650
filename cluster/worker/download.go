package worker

import (
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
)

// After an election or a broken session, a download for a part (a device's work on one job) fails until the leader has
// adopted the part's lease from the worker's new session. It is retried every downloadRetryDelay, for up to
// adoptionTimeout.
const (
	downloadRetryDelay = 250 * time.Millisecond
	adoptionTimeout    = 15 * time.Second
)

// downloadWithRetry calls download, and retries while the leader is missing, unreachable or unaware of the lease. Each
// try gets a copy of the grant (the leader's message that assigned the part) with the part's current fence (lease ID),
// which changes with each new session. An election must not fail the part, because the leader would then avoid this
// worker for the job, even if all other workers are busy.
func (w *Worker) downloadWithRetry(p *part, g *internalv1.Grant, download func(current *internalv1.Grant) error) error {
	var timeout <-chan time.Time
	for {
		w.mu.Lock()
		current := proto.CloneOf(g)
		current.Fence = p.Fence().Message()
		w.mu.Unlock()
		clear(current.Witness) // No download needs this copy of a secret.
		current.Witness = nil

		err := download(current)
		if !fault.Is(err, fault.CodeNoLease) && !fault.Is(err, fault.CodeNoLeader) && !fault.Is(err, fault.CodeUnreachable) {
			return err
		}
		if timeout == nil {
			timeout = time.After(adoptionTimeout)
		}
		select {
		case <-time.After(downloadRetryDelay):
		case <-timeout:
			return err
		case <-p.ctx.Done():
			return err
		}
	}
}
