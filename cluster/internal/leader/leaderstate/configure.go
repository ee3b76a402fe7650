package leaderstate

import (
	"errors"
	"maps"
	"slices"
	"time"

	"rpp-node/scheduler"
)

// errHeartbeatIntervalChanged ends a session (a worker's connection to the leader), because a worker learns the interval
// of its heartbeats only when a session begins.
var errHeartbeatIntervalChanged = errors.New("the interval between heartbeats has changed")

// Configure replaces the scheduler's configuration, which must be valid, and the heartbeat interval. A new interval
// closes all sessions, so that the workers reconnect and learn it.
func (t *Term) Configure(c scheduler.Config, heartbeat time.Duration) {
	if c != t.cfg.Scheduler {
		t.cfg.Scheduler = c
		t.step(scheduler.Configured{Config: c})
	}
	if heartbeat != t.cfg.Heartbeat {
		t.cfg.Heartbeat = heartbeat
		for _, worker := range slices.Sorted(maps.Keys(t.sessions)) {
			t.emit(CloseSession{t.sessions[worker], errHeartbeatIntervalChanged})
		}
	}
}
