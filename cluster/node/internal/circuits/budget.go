package circuits

import (
	"maps"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// leastCharge is what a registration counts, however small the circuit is. It bounds the number of files.
const leastCharge = 64 << 10

// budget limits how fast a tenant stores circuits, because the blobs of removed circuits stay on the voters' disks
// for an hour. A tenant may store its whole quota at once, and regains it in an hour.
type budget struct {
	mu     sync.Mutex
	fullAt map[string]time.Time // when each tenant will have its whole budget again
}

// charge counts the bytes of a circuit, or refuses them.
func (b *budget) charge(tenant string, bytes uint64, now time.Time) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.DeleteFunc(b.fullAt, func(_ string, at time.Time) bool { return !at.After(now) })
	owed := time.Duration(float64(max(bytes, leastCharge)) / fsm.MaxTenantCircuitBytes * float64(time.Hour))
	if at, ok := b.fullAt[tenant]; ok {
		owed += at.Sub(now)
	}
	if owed > time.Hour {
		return fault.New(fault.CodeOverload, "tenant %s registers circuits faster than the limit of %d MiB or %d circuits an hour",
			tenant, fsm.MaxTenantCircuitBytes>>20, fsm.MaxTenantCircuitBytes/leastCharge).
			After(max(owed-time.Hour, time.Second))
	}
	if b.fullAt == nil {
		b.fullAt = map[string]time.Time{}
	}
	b.fullAt[tenant] = now.Add(owed)
	return nil
}
