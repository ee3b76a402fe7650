package worker

import (
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
)

// A download is repeated every downloadPause, for up to adoptionTimeout, while a leader has yet to adopt its part.
const (
	downloadPause   = 250 * time.Millisecond
	adoptionTimeout = 15 * time.Second
)

// underLease calls a download with a copy of the grant that has the part's current fence, which changes with each new
// session. An election must not fail the part, because its job would then avoid this worker, even if all others are busy.
func (w *Worker) underLease(p *part, g *internalv1.Grant, download func(held *internalv1.Grant) error) error {
	var giveUp <-chan time.Time
	for {
		w.mu.Lock()
		held := proto.CloneOf(g)
		held.Fence = p.Fence().Message()
		w.mu.Unlock()
		clear(held.Witness) // No download needs this copy of a secret.
		held.Witness = nil

		err := download(held)
		if !fault.Is(err, fault.CodeNoLease) && !fault.Is(err, fault.CodeNoLeader) && !fault.Is(err, fault.CodeUnreachable) {
			return err
		}
		if giveUp == nil {
			giveUp = time.After(adoptionTimeout)
		}
		select {
		case <-time.After(downloadPause):
		case <-giveUp:
			return err
		case <-p.ctx.Done():
			return err
		}
	}
}
