package reporting

import (
	"maps"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
)

// The states of a circuit key on a node.
const (
	KeyReady   = "ready"
	KeyMissing = "missing"
	keyUnknown = "unknown"
)

// Table holds the latest report that each node has sent to this leader over an authenticated connection. It is not
// replicated, because a new leader receives new reports within seconds.
type Table struct {
	mu  sync.Mutex
	all map[fsm.NodeID]Report
}

// Report is what a node has reported about itself.
type Report struct {
	At             time.Time
	Held           map[fsm.Digest]bool
	LogVersion     uint32
	AuditSequence  uint64
	AuditHead      fsm.Digest
	Release        string // the software version
	Settled        bool   // no clone of the node can be running, so its addresses are reliable
	APIAddress     string
	GossipAddress  string
	AvailableBytes uint64 // a voter's space for new jobs; 0 if it is not known
	Operator       []byte // see self.Self.Operator
	CapacityBytes  uint64 // see replica.Replica.CapacityBytes

	SyncTime, LeaderSyncTime time.Duration // see succession.Voter

	Findings []*rppv1.HealthFinding
	Status   []byte // a worker's description of itself, as in gossip

	Devices  *internalv1.DevicesReport
	Settings *internalv1.SettingsProposal // only valid values; nil from a worker
}

// MaxAge is the age at which a report expires.
const MaxAge = 5 * Interval

// Put replaces a node's report.
func (r *Table) Put(id fsm.NodeID, rep Report) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[fsm.NodeID]Report{}
	}
	r.all[id] = rep
}

// Last returns the time of a node's latest report.
func (r *Table) Last(id fsm.NodeID) (at time.Time, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	rep, ok := r.all[id]
	return rep.At, ok
}

// LastFault returns the fault that a worker named in its latest report, or "".
func (r *Table) LastFault(id fsm.NodeID) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	said := &rppv1.Member{}
	if proto.Unmarshal(r.all[id].Status, said) != nil {
		return ""
	}
	return said.Fault
}

// Keep forgets the report of every node for which wanted returns false.
func (r *Table) Keep(wanted func(fsm.NodeID) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.all, func(id fsm.NodeID, _ Report) bool { return !wanted(id) })
}

// KeyState returns KeyReady or KeyMissing for a key on a node, or "unknown" if the node has no recent report.
func (r *Table) KeyState(id fsm.NodeID, fingerprint fsm.Digest, now time.Time) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	rep, ok := r.all[id]
	switch {
	case !ok || now.Sub(rep.At) > MaxAge:
		return keyUnknown
	case rep.Held[fingerprint]:
		return KeyReady
	}
	return KeyMissing
}

// Fresh returns the reports that have not expired.
func (r *Table) Fresh(now time.Time) map[fsm.NodeID]Report {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := map[fsm.NodeID]Report{}
	for id, rep := range r.all {
		if now.Sub(rep.At) <= MaxAge {
			out[id] = rep
		}
	}
	return out
}

// MergeDescription copies into m a node's encoded description of itself, as exchanged by gossip push/pull.
func MergeDescription(m *rppv1.Member, payload []byte) {
	said := &rppv1.Member{}
	if proto.Unmarshal(payload, said) != nil {
		return
	}
	m.Version, m.Health, m.Reasons, m.DiskFreeBytes = said.Version, said.Health, said.Reasons, said.DiskFreeBytes
	m.Machine, m.CertificateEndMs, m.Findings = said.Machine, said.CertificateEndMs, said.Findings
	m.Fault = said.Fault
	if len(m.Devices) == 0 {
		m.Devices = said.Devices
	}
}

// FreshOf returns the report of one node, or the zero Report if it has expired.
func (r *Table) FreshOf(id fsm.NodeID, now time.Time) Report {
	r.mu.Lock()
	defer r.mu.Unlock()
	if rep := r.all[id]; now.Sub(rep.At) <= MaxAge {
		return rep
	}
	return Report{}
}
