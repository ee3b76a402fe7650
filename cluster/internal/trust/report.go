package trust

import (
	"bytes"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
)

// A worker names its record in each report, and the leader answers with its own record if that differs. Releases up to
// 0.5.0 exchange separate lists of workers, users and removed members instead.

// Describe adds the digests of the record to a report.
func (r *Record) Describe(req *internalv1.ReportRequest) {
	req.TrustDigest = r.digest[:]
	req.WorkersDigest = digestOfList(r.message.Workers)
	req.UsersDigest = digestOfList(r.message.Users)
}

// Answer adds the record to the answer to a worker's report.
func (r *Record) Answer(req *internalv1.ReportRequest, resp *internalv1.ReportResponse) {
	if len(req.TrustDigest) > 0 {
		resp.Trust = r.Update(req.TrustDigest)
		return
	}
	resp.RecoveredMs = r.message.RecoveredMs
	for _, id := range r.message.Removed {
		resp.Revoked = append(resp.Revoked, &internalv1.Revoked{Id: id})
	}
	resp.WorkersDigest, resp.Workers = unlessKnown(r.message.Workers, req.WorkersDigest)
	if len(req.UsersDigest) > 0 {
		resp.UsersDigest, resp.Users = unlessKnown(r.message.Users, req.UsersDigest)
	}
}

// Answered returns the leader's record, from its answer to a report that described r.
func (r *Record) Answered(resp *internalv1.ReportResponse) *Record {
	switch {
	case resp.Trust.GetRecord() != nil:
		return New(resp.Trust.Record)
	case resp.Trust != nil:
		return r
	}
	m := &internalv1.TrustRecord{
		RecoveredMs:  resp.RecoveredMs,
		Index:        r.message.Index,
		ListsWorkers: len(resp.WorkersDigest) > 0,
		Workers:      listWith(resp.WorkersDigest, r.message.Workers, resp.Workers),
		Users:        listWith(resp.UsersDigest, r.message.Users, resp.Users),
	}
	for _, voter := range resp.Voters {
		m.Voters = append(m.Voters, voter.Id)
	}
	for _, removed := range resp.Revoked {
		m.Removed = append(m.Removed, removed.Id)
	}
	return New(m)
}

func digestOfList(entries [][]byte) []byte {
	digest := fsm.DigestOf(bytes.Join(entries, nil))
	return digest[:]
}

// unlessKnown returns the digest of the entries. It also returns the entries, unless known is that digest.
func unlessKnown(entries [][]byte, known []byte) (digest []byte, changed [][]byte) {
	digest = digestOfList(entries)
	if bytes.Equal(known, digest) {
		return digest, nil
	}
	return digest, entries
}

// listWith reverses unlessKnown.
func listWith(digest []byte, known, sent [][]byte) [][]byte {
	if bytes.Equal(digest, digestOfList(known)) {
		return known
	}
	return sent
}
