package pacing

import (
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// transit holds the leases whose grant or report is on its way. The worker's own heartbeats do
// not list them, and the scheduler would take that for their loss.
type transit struct {
	mu     sync.Mutex
	leases []*carried // guarded by mu
}

type carried struct {
	device string
	fence  *internalv1.Fence
	until  time.Time // zero until the message has been delivered
}

// add holds a lease until the time that is passed to the returned function.
func (t *transit) add(device string, fence *internalv1.Fence) (end func(until time.Time)) {
	c := &carried{device: device, fence: fence}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.leases = append(t.leases, c)
	return func(until time.Time) {
		t.mu.Lock()
		defer t.mu.Unlock()
		c.until = until
	}
}

// list adds the leases to a heartbeat. A delivered lease that the heartbeat lists by itself is
// the worker's business from then on.
func (t *transit) list(h *internalv1.Heartbeat, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.leases = slices.DeleteFunc(t.leases, func(c *carried) bool {
		delivered := !c.until.IsZero()
		if delivered && !now.Before(c.until) {
			return true
		}
		same := func(f *internalv1.Fence) bool { return proto.Equal(f, c.fence) }
		for _, d := range h.Devices {
			switch {
			case d.Name != c.device:
			case same(d.Running) || slices.ContainsFunc(d.Waiting, same):
				return delivered
			default:
				d.Waiting = append(d.Waiting, c.fence)
			}
		}
		return false
	})
}
