package devices

import (
	"sync"
	"time"

	"rpp-node/cluster/worker"
)

// CPUTime returns the CPU time that the devices have used. It includes the running tasks if the system can measure them.
func (dh *Host) CPUTime() time.Duration {
	var measured time.Duration
	for _, p := range dh.started().preloaders {
		if d, ok := p.device.(worker.CPUTimer); ok {
			measured += d.CPUTime()
		}
	}
	return max(measured, time.Duration(dh.cpu.Load()))
}

// KeyLookups returns, by family, how often the devices have found the key of a task in memory, and how often not.
func (dh *Host) KeyLookups() map[string]worker.Lookups {
	all := map[string]worker.Lookups{}
	for _, p := range dh.started().preloaders {
		use, _ := worker.KeysOf(p.device)
		for family, n := range use.ByFamily {
			all[family] = worker.Lookups{Hits: all[family].Hits + n.Hits, Misses: all[family].Misses + n.Misses}
		}
	}
	return all
}

// recentProofs measures how much CPU time the latest whole proofs on CPU devices have received.
type recentProofs struct {
	mu        sync.Mutex
	cpu, wall time.Duration // guarded by mu; each proof halves the weight of the earlier proofs
}

func (r *recentProofs) add(cpu, wall time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cpu, r.wall = r.cpu/2+cpu, r.wall/2+wall
}

// cores returns the average number of cores that those proofs have used, or 0 if there was no proof.
func (r *recentProofs) cores() float64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.wall <= 0 {
		return 0
	}
	return float64(r.cpu) / float64(r.wall)
}
