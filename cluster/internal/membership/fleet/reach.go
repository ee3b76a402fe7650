package fleet

import (
	"maps"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/state/fsm"
)

const (
	// retryMin is the pause after a first failed probe, whose failure may be transient. Each
	// further failure doubles it, up to pauseMax, which is also the pause after a success.
	retryMin = 2 * time.Second
	pauseMax = time.Minute
	// sessionsLast is how long a list of sessions counts.
	sessionsLast = 10 * time.Second
)

// Reach is ready for use as the zero value.
type Reach struct {
	mu       sync.Mutex // guards the rest
	probes   map[fsm.NodeID]*probe
	sessions []fsm.NodeID
	listed   time.Time // when sessions was set
}

type probe struct {
	address      string
	running      bool
	outboundOnly bool
	ended        time.Time
	pause        time.Duration
}

// Due says whether a worker should be probed at its address now. If so, the caller must call Probed.
func (t *Reach) Due(id fsm.NodeID, address string, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.probe(id)
	if age := now.Sub(p.ended); p.running || p.address == address && age >= 0 && age < p.pause {
		return false
	}
	p.address, p.running = address, true
	return true
}

func (t *Reach) probe(id fsm.NodeID) *probe {
	if t.probes == nil {
		t.probes = map[fsm.NodeID]*probe{}
	}
	if t.probes[id] == nil {
		t.probes[id] = &probe{}
	}
	return t.probes[id]
}

// Probed records whether a worker answered, and says whether that changes OutboundOnly.
func (t *Reach) Probed(id fsm.NodeID, answered bool, now time.Time) (changed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.probe(id)
	switch {
	case answered:
		p.pause = pauseMax
	case p.outboundOnly:
		p.pause = min(2*p.pause, pauseMax)
	default:
		p.pause = retryMin
	}
	changed = p.outboundOnly == answered
	p.running, p.outboundOnly, p.ended = false, !answered, now
	return changed
}

// OutboundOnly says whether the latest probe of a worker failed.
func (t *Reach) OutboundOnly(id fsm.NodeID) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.probes[id] != nil && t.probes[id].outboundOnly
}

// Keep forgets the probes of the workers that are not wanted.
func (t *Reach) Keep(wanted func(fsm.NodeID) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.probes, func(id fsm.NodeID, _ *probe) bool { return !wanted(id) })
}

// SetSessions records which workers have a live session with the leader.
func (t *Reach) SetSessions(workers []fsm.NodeID, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sessions, t.listed = workers, now
}

// Sessions lists the workers with a live session, or none if the list is out of date.
func (t *Reach) Sessions(now time.Time) []fsm.NodeID {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now.Sub(t.listed).Abs() > sessionsLast {
		return nil
	}
	return slices.Clone(t.sessions)
}
