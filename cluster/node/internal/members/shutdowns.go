package members

import (
	"maps"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/internal/membership/fleet"
	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cluster/state/fsm"
)

// shutdownMemory is long enough for Prometheus to see a shutdown, which its recording rules then remember.
const shutdownMemory = 10 * time.Minute

// shutdowns remembers the workers that have recently shut down. The replicated state forgets the address of such a
// worker at once, and a pool worker altogether.
type shutdowns struct {
	mu     sync.Mutex
	recent map[fsm.NodeID]shutdown // guarded by mu
}

type shutdown struct {
	name, address string
	at            time.Time
}

// add keeps the first record of a shutdown, which has the address.
func (s *shutdowns) add(m *fsm.Member, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.expire(now)
	if s.recent == nil {
		s.recent = map[fsm.NodeID]shutdown{}
	}
	if _, known := s.recent[m.ID]; !known {
		s.recent[m.ID] = shutdown{name: m.Name, address: m.APIAddress, at: now}
	}
}

func (s *shutdowns) remove(id fsm.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.recent, id)
}

func (s *shutdowns) expire(now time.Time) {
	maps.DeleteFunc(s.recent, func(_ fsm.NodeID, r shutdown) bool { return now.Sub(r.at).Abs() > shutdownMemory })
}

// nodes lists the voters and workers among the members, and the former members that have recently shut down.
func (s *shutdowns) nodes(members []*fsm.Member, stopped func(*fsm.Member) bool, now time.Time) []metrics.Node {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.expire(now)
	byName := map[string]metrics.Node{}
	recordOf := map[string]fsm.NodeID{}
	for id, r := range s.recent {
		byName[r.name] = metrics.Node{Name: r.name, Address: r.address, Stopped: true}
		recordOf[r.name] = id
	}
	for _, m := range members {
		if m.Role != fsm.RoleVoter && m.Role != fsm.RoleWorker {
			continue
		}
		n := metrics.Node{Name: m.Name, Address: m.APIAddress, Stopped: stopped(m)}
		if n.Address == "" {
			n.Address = s.recent[m.ID].address
		}
		byName[m.Name] = n
		if id, known := recordOf[m.Name]; known && id != m.ID { // The record would hide a crash of the name's new owner.
			delete(s.recent, id)
		}
	}
	return slices.Collect(maps.Values(byName))
}

// noteShutdown records whether a worker's latest report has announced its shutdown.
func (mgr *Manager) noteShutdown(id fsm.NodeID, leaving bool) {
	if !leaving {
		mgr.shutdowns.remove(id)
		return
	}
	var member *fsm.Member
	mgr.Machine.View(func(s *fsm.State) { member, _ = s.Member(id) })
	if member != nil {
		mgr.shutdowns.add(member, mgr.Self.Now())
	}
}

// Nodes lists the cluster's nodes for the metrics of a voter.
func (mgr *Manager) Nodes() []metrics.Node {
	var members []*fsm.Member
	mgr.Machine.View(func(s *fsm.State) { members = s.Members() })
	stopped := func(m *fsm.Member) bool { return departed(m) || mgr.fleet.Presence(m.ID) == fleet.Left }
	return mgr.shutdowns.nodes(members, stopped, mgr.Self.Now())
}
