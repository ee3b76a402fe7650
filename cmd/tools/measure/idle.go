package main

import (
	"fmt"
	"time"
)

const (
	// idleWindow is long enough for the frequent timers of a node, such as those of its heartbeats and its gossip.
	idleWindow = 2 * time.Second
	// idleLoadMax is the share of a core above which a process still has work, such as loading a key.
	idleLoadMax = 0.02
	// idleWindowsMax ends the wait for processes that never become idle.
	idleWindowsMax = 60
)

// idleLoads has, by process ID, the share of a core that a process uses while it has no work.
type idleLoads map[int]float64

func (l idleLoads) total(pids []int) (cores float64) {
	for _, pid := range pids {
		cores += l[pid]
	}
	return cores
}

// measureIdleLoads waits for two windows in a row in which all processes are idle. It returns the lower load of each
// process, so that the end of some work does not count as idle load.
func measureIdleLoads(pids []int, cpuTime func(pid int) (time.Duration, error), sleep func(time.Duration)) (idleLoads, error) {
	used, previous := map[int]time.Duration{}, idleLoads{}
	for window := range idleWindowsMax {
		lower, idle := idleLoads{}, window >= 2 // The first pass only reads the clocks.
		for _, pid := range pids {
			now, err := cpuTime(pid)
			if err != nil {
				return nil, fmt.Errorf("read the CPU time of process %d: %w", pid, err)
			}
			load := float64(now-used[pid]) / float64(idleWindow)
			idle = idle && max(load, previous[pid]) <= idleLoadMax
			lower[pid] = min(load, previous[pid])
			used[pid], previous[pid] = now, load
		}
		if idle {
			return lower, nil
		}
		sleep(idleWindow)
	}
	return nil, fmt.Errorf("a worker or a device without a job still used over %g of a core after %v", idleLoadMax, idleWindowsMax*idleWindow)
}
