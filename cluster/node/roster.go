package node

import (
	"bytes"
	"context"
	"sync"
	"sync/atomic"
	"time"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// A worker's certificate is valid only while the worker is a member. Voters look that up in
// the replicated state. Workers, which call each other too, get the roster from the leader.

// roster is the set of workers that are members.
type roster struct {
	digest  []byte
	workers map[fsm.NodeID]bool
}

// reporter is a node's side of its reports to the leader.
type reporter struct {
	mu    sync.Mutex // held during a report, so that answers are applied in order
	began time.Time  // of the latest report; guarded by mu
	ok    bool       // whether the leader answered it; guarded by mu

	leaving atomic.Bool            // the node is shutting down
	roster  atomic.Pointer[roster] // nil until a leader sends one, which earlier releases never do
}

// reportNow reports to the leader. Callers that wait for the same report share it.
func (n *Node) reportNow(ctx context.Context) bool {
	r, asked := &n.reporter, time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.began.After(asked) {
		r.began = time.Now()
		r.ok = n.report(ctx)
	}
	return r.ok
}

// farewell tells the leader that this worker shuts down, so that nothing waits for it.
func (n *Node) farewell() {
	if n.role != identity.Worker || n.known.Load() == nil || n.killed.Load() || n.Fault() != nil || n.reporter.leaving.Swap(true) {
		return
	}
	ctx, cancel := context.WithTimeout(n.ctx, farewellTimeout)
	defer cancel()
	n.report(ctx)
}

// describe adds the reporter's part to a report.
func (r *reporter) describe(req *internalv1.ReportRequest) {
	req.Leaving = r.leaving.Load()
	if known := r.roster.Load(); known != nil {
		req.WorkersDigest = known.digest
	}
}

// learn takes the roster from the leader's answer.
func (r *reporter) learn(resp *internalv1.ReportResponse) {
	switch known := r.roster.Load(); {
	case len(resp.WorkersDigest) == 0:
		r.roster.Store(nil)
	case known == nil || !bytes.Equal(known.digest, resp.WorkersDigest):
		next := &roster{digest: resp.WorkersDigest, workers: map[fsm.NodeID]bool{}}
		for _, id := range resp.Workers {
			if len(id) == len(fsm.NodeID{}) {
				next.workers[fsm.NodeID(id)] = true
			}
		}
		if len(next.workers) > 0 { // the roster has this worker at least
			r.roster.Store(next)
		}
	}
}

// tellRoster adds the roster to the answer for a worker that lacks the present one.
func (n *Node) tellRoster(has []byte, resp *internalv1.ReportResponse) {
	var ids [][]byte
	for _, m := range n.workerMembers() {
		ids = append(ids, m.ID[:])
	}
	digest := digestOf(bytes.Join(ids, nil))
	if resp.WorkersDigest = digest[:]; !bytes.Equal(has, digest[:]) {
		resp.Workers = ids
	}
}

// onRoster reports whether a worker is a member, as far as this node knows now.
func (n *Node) onRoster(id identity.NodeID) (member bool) {
	if n.machine == nil {
		known := n.reporter.roster.Load()
		return known == nil || known.workers[fsm.NodeID(id)]
	}
	n.machine.View(func(s *fsm.State) {
		m, ok := s.Member(fsm.NodeID(id))
		member = ok && m.Role == fsm.RoleWorker
	})
	return member
}

// isWorker is onRoster for a handshake. A worker that has just joined may arrive before the
// news of it, so the node asks the leader before it refuses.
func (n *Node) isWorker(id identity.NodeID) bool {
	if n.onRoster(id) {
		return true
	}
	ctx, cancel := context.WithTimeout(n.ctx, newsPatience)
	defer cancel()
	if n.machine == nil {
		return n.reportNow(ctx) && n.onRoster(id)
	}
	return n.leader != nil && n.catchUp(ctx) == nil && n.onRoster(id)
}
