package view

import (
	"bytes"
	"slices"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
)

// userList is a worker's copy of the members that are not nodes. A certificate with a removed voter's issuer in its
// chain is valid only for a member, so a worker needs the list to accept attached traces and requests for metrics.
type userList struct {
	digest  []byte
	entries map[string]bool // see userEntry
}

// userEntry stands for a user in the list. It is a digest, so the list does not reveal the cluster's tenants.
func userEntry(id fsm.NodeID, role fsm.Role, tenant string) []byte {
	digest := fsm.DigestOf(slices.Concat(id[:], []byte{byte(role)}, []byte(tenant)))
	return digest[:]
}

func digestOfUsers(entries [][]byte) []byte {
	digest := fsm.DigestOf(bytes.Join(entries, nil))
	return digest[:]
}

// AddUsers adds the list of users to the leader's answer to a report, unless has is the digest of the current list.
func AddUsers(members []*fsm.Member, has []byte, resp *internalv1.ReportResponse) {
	var entries [][]byte
	for _, m := range members {
		if m.Role != fsm.RoleVoter && m.Role != fsm.RoleWorker {
			entries = append(entries, userEntry(m.ID, m.Role, m.Tenant))
		}
	}
	resp.UsersDigest = digestOfUsers(entries)
	if !bytes.Equal(has, resp.UsersDigest) {
		resp.Users = entries
	}
}

// UsersDigest returns the digest of the list of users that this worker has. The list is empty at first.
func (vw *View) UsersDigest() []byte {
	if known := vw.users.Load(); known != nil {
		return known.digest
	}
	return digestOfUsers(nil)
}

// LearnUsers stores the list of users from the leader's answer to a report, if the answer has a whole list.
func (vw *View) LearnUsers(resp *internalv1.ReportResponse) {
	if !bytes.Equal(resp.UsersDigest, digestOfUsers(resp.Users)) {
		return
	}
	next := &userList{digest: resp.UsersDigest, entries: map[string]bool{}}
	for _, entry := range resp.Users {
		next.entries[string(entry)] = true
	}
	vw.users.Store(next)
}
