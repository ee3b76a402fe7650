package view

import (
	"maps"
	"sync"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/raft"
)

// introductionTime is how long an introduction counts. The leader then has told this node of the voter, or the
// node asks again.
const introductionTime = 30 * time.Second

// introductions holds the voters that a known voter has named, but that this node has no record of.
type introductions struct {
	mu       sync.Mutex // guards all fields
	at       map[identity.NodeID]time.Time
	stranger bool // a voter was neither recorded nor introduced
}

// Introduce notes the voters in the status that a known voter has returned.
func (vw *View) Introduce(members []*rppv1.Member) {
	in, now := &vw.introduced, vw.Self.Now()
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.at == nil {
		in.at = map[identity.NodeID]time.Time{}
	}
	maps.DeleteFunc(in.at, func(_ identity.NodeID, at time.Time) bool { return now.Sub(at).Abs() >= introductionTime })
	for _, m := range members {
		id, err := identity.ParseNodeID(m.Id)
		if err == nil && m.Role == identity.Voter.String() && len(in.at) < 2*raft.ServerCountMax {
			in.at[id] = now
		}
	}
}

func (vw *View) isIntroduced(id identity.NodeID) bool {
	in := &vw.introduced
	in.mu.Lock()
	defer in.mu.Unlock()
	if vw.Self.Now().Sub(in.at[id]).Abs() < introductionTime {
		return true
	}
	in.stranger = true
	return false
}

// MetStranger reports whether IsMember has refused a voter since the previous call.
func (vw *View) MetStranger() (met bool) {
	in := &vw.introduced
	in.mu.Lock()
	defer in.mu.Unlock()
	met, in.stranger = in.stranger, false
	return met
}
