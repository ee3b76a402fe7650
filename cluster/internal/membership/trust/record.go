package trust

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
)

// Record is an immutable trust record.
type Record struct {
	message *internalv1.TrustRecord
	digest  fsm.Digest

	voters, workers, users, removed set
}

type set map[[32]byte]bool

func setOf(entries [][]byte) set {
	s := make(set, len(entries))
	for _, entry := range entries {
		if len(entry) == 32 {
			s[[32]byte(entry)] = true
		}
	}
	return s
}

// New returns the record of a message, which must not be modified afterwards.
func New(m *internalv1.TrustRecord) *Record {
	content := proto.CloneOf(m)
	content.Index = 0
	return &Record{
		message: m,
		digest:  fsm.DigestOf(marshal(content)),
		voters:  setOf(m.Voters),
		workers: setOf(m.Workers),
		users:   setOf(m.Users),
		removed: setOf(m.Removed),
	}
}

func marshal(m *internalv1.TrustRecord) []byte {
	encoded, _ := proto.MarshalOptions{Deterministic: true}.Marshal(m) // Only text fields can be invalid, and there are none.
	return encoded
}

// Of derives the record of a replicated state, at an index of the log.
func Of(s *fsm.State, index uint64) *Record {
	issuer := s.Issuer()
	m := &internalv1.TrustRecord{RecoveredMs: s.RecoveredMS(), Index: index, ListsWorkers: true, Roots: issuer.Roots, IssuerChain: issuer.Chain}
	for _, member := range s.Members() {
		switch member.Role {
		case fsm.RoleVoter:
			m.Voters = append(m.Voters, member.ID[:])
		case fsm.RoleWorker:
			m.Workers = append(m.Workers, member.ID[:])
		default:
			entry := userEntry(member.ID, member.Role, member.Tenant)
			m.Users = append(m.Users, entry[:])
		}
	}
	lastRemovalMS := s.RecoveredMS()
	for _, r := range s.Revocations() {
		m.Removed = append(m.Removed, r.ID[:])
		lastRemovalMS = max(lastRemovalMS, r.AtMS)
	}
	switch {
	case len(m.Voters) == 0: // The first voter has not registered itself yet, so it has shared no key.
		for _, id := range s.Voters() {
			m.Voters = append(m.Voters, id[:])
		}
	case s.LogVersion() >= fsm.IssuerVersion && lastRemovalMS != 0:
		m.ExposedUntilMs = max(lastRemovalMS, issuer.SignedMS)
	}
	return New(m)
}

// userEntry stands for a user. It is a digest, so that the record does not reveal the cluster's tenants to workers.
func userEntry(id fsm.NodeID, role fsm.Role, tenant string) fsm.Digest {
	return fsm.DigestOf(slices.Concat(id[:], []byte{byte(role)}, []byte(tenant)))
}

// Message returns the record for an API message. The caller must not modify it.
func (r *Record) Message() *internalv1.TrustRecord { return r.message }

// Digest is equal for records that differ only in their index.
func (r *Record) Digest() fsm.Digest { return r.digest }

// Update returns the answer to a node whose record has that digest.
func (r *Record) Update(digest []byte) *internalv1.ReadTrustResponse {
	if slices.Equal(digest, r.digest[:]) {
		return &internalv1.ReadTrustResponse{}
	}
	return &internalv1.ReadTrustResponse{Record: r.message}
}

// Updated returns the record of the node whose Update has answered the digest of r.
func (r *Record) Updated(answer *internalv1.ReadTrustResponse) *Record {
	if answer.Record == nil {
		return r
	}
	return New(answer.Record)
}

// IsEmpty reports whether the record says nothing, like the record of a missing file.
func (r *Record) IsEmpty() bool { return proto.Size(r.message) == 0 }

// Index returns the log index of the record.
func (r *Record) Index() uint64 { return r.message.Index }

// Continues reports whether r can be a later record of the same log. No later record undoes a removal.
func (r *Record) Continues(earlier *Record) bool {
	for id := range earlier.removed {
		if !r.removed[id] {
			return false
		}
	}
	return r.message.RecoveredMs == earlier.message.RecoveredMs && r.Index() > earlier.Index()
}

// CountsEqual reports whether two records have the same numbers of voters, users and removed members.
func (r *Record) CountsEqual(other *Record) bool {
	return len(r.voters) == len(other.voters) && len(r.users) == len(other.users) && len(r.removed) == len(other.removed)
}
