package reports

import (
	"maps"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
)

// What a node may say of a key.
const (
	KeyReady   = "ready"
	KeyMissing = "missing"
	keyUnknown = "unknown"
)

// Table is what nodes have told this leader of themselves, over their authenticated
// connections. It is not replicated: a new leader is told anew within seconds.
type Table struct {
	mu  sync.Mutex
	all map[fsm.NodeID]Report
}

type Report struct {
	At            time.Time
	Held          map[fsm.Digest]bool
	LogVersion    uint32
	AuditSequence uint64
	AuditHead     fsm.Digest
	Release       string // of the program
	Settled       bool   // no other process may be the node: where it is counts
	APIAddress    string // addresses, empty if it does not say
	GossipAddress string

	HasHealth bool // the node has told its health; an older release does not
	Findings  []*rppv1.HealthFinding
	Status    []byte // a worker's description of itself, as in gossip
}

// MaxAge is when a report says nothing any more.
const MaxAge = 5 * Interval

func (r *Table) Put(id fsm.NodeID, rep Report) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[fsm.NodeID]Report{}
	}
	r.all[id] = rep
}

// Last is when a node reported last.
func (r *Table) Last(id fsm.NodeID) (at time.Time, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	rep, ok := r.all[id]
	return rep.At, ok
}

// Keep forgets the reports of the nodes that are not wanted.
func (r *Table) Keep(wanted func(fsm.NodeID) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.all, func(id fsm.NodeID, _ Report) bool { return !wanted(id) })
}

// KeyState says how a node stands with a key.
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

// Fresh lists the reports that still count.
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

// MergeDescription adds what a node says of itself by push and pull.
func MergeDescription(m *rppv1.Member, payload []byte) {
	said := &rppv1.Member{}
	if proto.Unmarshal(payload, said) != nil {
		return
	}
	m.Version, m.Health, m.Reasons, m.DiskFreeBytes = said.Version, said.Health, said.Reasons, said.DiskFreeBytes
	m.Machine, m.CertificateEndMs, m.Findings = said.Machine, said.CertificateEndMs, said.Findings
	if len(m.Devices) == 0 {
		m.Devices = said.Devices
	}
}
