package view

import (
	"sync/atomic"

	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
)

// View is a node's knowledge of its cluster. All methods may be called concurrently.
type View struct {
	Self    *self.Self
	Machine *fsm.Machine // nil on a worker

	// Handshakes ask the view while Raft is still opening, so these two are set atomically.
	raft   atomic.Pointer[raft.Node]
	leader atomic.Pointer[leader.Leader]

	told atomic.Pointer[Told] // nil on a voter, and before a worker's first report

	preloads preloadRequests
	trust    trustCopy
}

// New returns the view of a node. machine is nil on a worker.
func New(s *self.Self, machine *fsm.Machine) *View {
	return &View{Self: s, Machine: machine, preloads: preloadRequests{changed: make(chan struct{})}}
}

// Follow makes the view of a voter follow its Raft node and its leader logic.
func (vw *View) Follow(r *raft.Node, l *leader.Leader) {
	vw.raft.Store(r)
	vw.leader.Store(l)
}

// Leading reports whether this node leads the cluster. The leader logic starts after Raft's election, and stops
// only after Raft has stepped down, so both must agree.
func (vw *View) Leading() bool {
	l := vw.leader.Load()
	return l != nil && l.Leading() && vw.raft.Load().State() == raft.Leader
}

// RaftLeader returns the leader that Raft knows. Both results are empty on a worker, and while
// there is no leader.
func (vw *View) RaftLeader() (id, address string) {
	if r := vw.raft.Load(); r != nil {
		return r.Leader()
	}
	return "", ""
}

// Told returns the leader's latest answer to this worker, or nil.
func (vw *View) Told() *Told { return vw.told.Load() }

// Learn stores the leader's answer and returns the previous answer.
func (vw *View) Learn(t *Told) (previous *Told) { return vw.told.Swap(t) }
