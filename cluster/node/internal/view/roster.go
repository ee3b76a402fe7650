package view

import (
	"bytes"
	"slices"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
)

// A roster is a worker's copy of a list of members. Voters look members up in the replicated state, and workers get
// two rosters from the leader:
//   - The workers. Workers call each other, and a worker's certificate is valid only while the worker is a member.
//   - The users. A certificate with a removed voter's issuer in its chain is valid only for a member, so a worker
//     needs this roster to accept attached traces and requests for metrics.
//
// A report carries the digest of each roster, and the answer carries the entries only if they have changed.
type roster struct {
	digest  []byte
	entries map[string]bool
}

// rosterOf returns the roster in the leader's answer, or nil if the answer does not have all of its entries.
func rosterOf(digest []byte, entries [][]byte) *roster {
	if !bytes.Equal(digest, digestOfEntries(entries)) {
		return nil
	}
	r := &roster{digest: digest, entries: map[string]bool{}}
	for _, entry := range entries {
		r.entries[string(entry)] = true
	}
	return r
}

// has reports whether an entry is on the roster. r may be nil.
func (r *roster) has(entry []byte) bool { return r != nil && r.entries[string(entry)] }

func digestOfEntries(entries [][]byte) []byte {
	digest := fsm.DigestOf(bytes.Join(entries, nil))
	return digest[:]
}

// unlessKnown returns the digest of the entries. It also returns the entries, unless known is that digest.
func unlessKnown(entries [][]byte, known []byte) (digest []byte, changed [][]byte) {
	digest = digestOfEntries(entries)
	if bytes.Equal(known, digest) {
		return digest, nil
	}
	return digest, entries
}

// userEntry stands for a user on the roster. It is a digest, so the roster does not reveal the cluster's tenants.
func userEntry(id fsm.NodeID, role fsm.Role, tenant string) []byte {
	digest := fsm.DigestOf(slices.Concat(id[:], []byte{byte(role)}, []byte(tenant)))
	return digest[:]
}

// AddWorkers adds the roster of workers to the leader's answer to a report.
func AddWorkers(members []*fsm.Member, req *internalv1.ReportRequest, resp *internalv1.ReportResponse) {
	var entries [][]byte
	for _, m := range members {
		if m.Role == fsm.RoleWorker {
			entries = append(entries, m.ID[:])
		}
	}
	resp.WorkersDigest, resp.Workers = unlessKnown(entries, req.WorkersDigest)
}

// AddUsers adds the roster of users to the leader's answer to a report, if the worker's release asks for it.
func AddUsers(members []*fsm.Member, req *internalv1.ReportRequest, resp *internalv1.ReportResponse) {
	if len(req.UsersDigest) == 0 {
		return
	}
	var entries [][]byte
	for _, m := range members {
		if m.Role != fsm.RoleVoter && m.Role != fsm.RoleWorker {
			entries = append(entries, userEntry(m.ID, m.Role, m.Tenant))
		}
	}
	resp.UsersDigest, resp.Users = unlessKnown(entries, req.UsersDigest)
}

// AddRosterDigests adds the digests of this node's rosters to its report. The roster of users is empty at first.
func (vw *View) AddRosterDigests(req *internalv1.ReportRequest) {
	if known := vw.workers.Load(); known != nil {
		req.WorkersDigest = known.digest
	}
	req.UsersDigest = digestOfEntries(nil)
	if known := vw.users.Load(); known != nil {
		req.UsersDigest = known.digest
	}
}

// LearnRosters stores the rosters from the leader's answer to a report.
func (vw *View) LearnRosters(resp *internalv1.ReportResponse) {
	switch workers := rosterOf(resp.WorkersDigest, resp.Workers); {
	case len(resp.WorkersDigest) == 0: // The leader runs a release without rosters.
		vw.workers.Store(nil)
	case workers != nil && len(workers.entries) > 0: // A valid roster contains at least this worker.
		vw.workers.Store(workers)
	}
	if users := rosterOf(resp.UsersDigest, resp.Users); users != nil {
		vw.users.Store(users)
	}
}
