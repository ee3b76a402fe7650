package fsm

import (
	"crypto/sha256"
	"crypto/subtle"

	"rpp-node/cluster/internal/wire"
)

// Voters that have applied the same log up to the same index have the same checksum, so a comparison reveals a voter
// that has diverged. The checksum covers everything that a snapshot has, but its cost does not grow with the jobs: the
// records that accumulate over time enter it through a running sum. It detects faults, and does not resist forgery.

// checksumVersion is the log version that every voter must support for Checksum to use the running sum. Earlier releases
// show the digest of the snapshot, and all voters must show the same value.
const checksumVersion = 11

// recordSum is the exclusive or of the hashes of all jobs, aggregations and usage records. A nil sum ignores changes.
type recordSum struct {
	version uint32 // the log version in which the records are encoded
	sum     Digest
	encoder *wire.Coder
}

func newRecordSum(s *State) *recordSum {
	r := &recordSum{version: s.LogVersion(), encoder: wire.NewWriter()}
	for j := range s.allJobs.jobs() {
		r.replaceJob(nil, j)
	}
	for _, a := range s.aggregations {
		r.toggleAggregation(a)
	}
	for _, u := range s.usage {
		r.toggleUsage(u)
	}
	return r
}

// toggle adds the record that is in the encoder to the sum, or takes it out again.
func (r *recordSum) toggle() {
	hash := sha256.Sum256(r.encoder.Written())
	subtle.XORBytes(r.sum[:], r.sum[:], hash[:])
	r.encoder.Reset()
}

func (r *recordSum) replaceJob(old, new *Job) {
	for _, j := range [...]*Job{old, new} {
		if r != nil && j != nil {
			j.serializeRecord(r.encoder, r.version)
			r.toggle()
		}
	}
}

func (r *recordSum) toggleAggregation(a *Aggregation) {
	if r != nil {
		a.serialize(r.encoder)
		r.toggle()
	}
}

func (r *recordSum) toggleUsage(u *Usage) {
	if r != nil {
		u.serialize(r.encoder)
		r.toggle()
	}
}

// Checksum returns the applied index, and the checksum of the state at that index. The first call after a start, a
// restore or a change of the log version reads every record.
func (m *Machine) Checksum() (index uint64, checksum Digest) {
	snap, records := m.captureForChecksum()
	checksum = snap.Digest()
	subtle.XORBytes(checksum[:], checksum[:], records[:])
	return snap.applied, checksum
}

// captureForChecksum returns a snapshot, and the sum of the records that it omits.
func (m *Machine) captureForChecksum() (*Snapshot, Digest) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.state
	if s.MinVoterVersion() < checksumVersion {
		return s.Snapshot(), Digest{}
	}
	if s.recordSum == nil || s.recordSum.version != s.LogVersion() {
		s.recordSum = newRecordSum(s)
	}
	return s.snapshotWithoutBulk(), s.recordSum.sum
}
