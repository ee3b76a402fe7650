package child

import (
	"sync"
	"time"

	"rpp-node/cluster/worker"
)

// cpuMeter adds up the CPU time of the processes that a device has started, except those of pre-empting tasks.
type cpuMeter struct {
	mu          sync.Mutex
	exitedTotal time.Duration              // guarded by mu; the sum for the processes that have exited
	running     map[*process]time.Duration // guarded by mu; the latest reading of each process
}

func (m *cpuMeter) add(p *process) {
	m.total() // Called for its side effect: it removes the exited processes from running.
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.running == nil {
		m.running = map[*process]time.Duration{}
	}
	m.running[p] = 0
}

// total returns the CPU time so far. The result never falls, because a reading that is lower than the previous one,
// such as the 0 of a failed reading, is ignored.
func (m *cpuMeter) total() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	var running time.Duration
	for p, previous := range m.running {
		if p.hasExited() {
			m.exitedTotal += max(previous, p.state.UserTime()+p.state.SystemTime())
			delete(m.running, p)
			continue
		}
		m.running[p] = max(previous, cpuTimeOf(p.cmd.Process.Pid))
		running += m.running[p]
	}
	return m.exitedTotal + running
}

// CPUTime implements worker.CPUTimer. Outside Linux, it counts a process only after the process has exited.
func (d *Device) CPUTime() time.Duration { return d.cpuMeter.total() }

var _ worker.CPUTimer = (*Device)(nil)
