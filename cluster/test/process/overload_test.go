//go:build linux

package process

import (
	"time"

	"rpp-node/cluster/config"
)

// queueJobs is how many jobs the cluster of this scenario takes at once.
const queueJobs = 16

func smallQueue(_ string, c *config.Config) {
	c.Limits.QueueJobs, c.Limits.TenantJobs = queueJobs, queueJobs
}

// overload has as many clients as there are places, then 64 more. The cluster must refuse calls, and go on releasing jobs.
func overload(r *rig) {
	l := r.start(0)
	l.batch(4, func() {})
	for _, clients := range []int{queueJobs, queueJobs + 64} {
		released, refused := l.released.Load(), l.refused.Load()
		end := l.more(clients)
		time.Sleep(10 * time.Second)
		err := r.await("released jobs, and refusals if the clients are too many", func() bool {
			return l.released.Load() >= released+queueJobs && (clients == queueJobs || l.refused.Load() > refused)
		})
		end()
		if err != nil {
			r.t.Errorf("%d clients: %v", clients, err)
		}
	}
}
