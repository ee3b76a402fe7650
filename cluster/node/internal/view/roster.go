package view

import (
	"bytes"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
)

// A roster is the set of workers that are members. A worker's certificate is valid only while the
// worker is a member. Voters look that up in the replicated state. Workers, which also call each
// other, get the roster from the leader.
type roster struct {
	digest  []byte
	workers map[fsm.NodeID]bool
}

// RosterDigest returns the digest of the roster that this worker has, or nil.
func (vw *View) RosterDigest() []byte {
	if known := vw.roster.Load(); known != nil {
		return known.digest
	}
	return nil
}

// LearnRoster stores the roster from the leader's answer to a report.
func (vw *View) LearnRoster(resp *internalv1.ReportResponse) {
	switch known := vw.roster.Load(); {
	case len(resp.WorkersDigest) == 0:
		vw.roster.Store(nil)
	case known == nil || !bytes.Equal(known.digest, resp.WorkersDigest):
		next := &roster{digest: resp.WorkersDigest, workers: map[fsm.NodeID]bool{}}
		for _, id := range resp.Workers {
			if len(id) == len(fsm.NodeID{}) {
				next.workers[fsm.NodeID(id)] = true
			}
		}
		if len(next.workers) > 0 { // a valid roster contains at least this worker
			vw.roster.Store(next)
		}
	}
}
