package fsm

import (
	"crypto/sha256"
	"crypto/subtle"
	"sync"

	"rpp-node/cluster/internal/base/wire"
)

// Voters that have applied the same log up to the same index have the same checksum, so a comparison reveals a voter
// that has diverged. The checksum covers everything that a snapshot has, but its cost does not grow with the jobs: the
// records that accumulate over time enter it through a running sum. It detects faults, and does not resist forgery.

// recordSum is the exclusive or of the hashes of all jobs, aggregations and usage records. A nil sum ignores changes.
type recordSum struct {
	version uint32        // the log version in which the records are encoded
	initial func() Digest // the sum at its creation; the first call reads those records, and needs no lock
	changes Digest        // the sum of the records that were added or removed since then
	encoder *wire.Coder
}

// newRecordSum copies only pointers to the records.
func newRecordSum(s *State) *recordSum {
	snap := s.Snapshot()
	return &recordSum{version: snap.version, initial: sync.OnceValue(snap.sumRecords), encoder: wire.NewWriter()}
}

func (snap *Snapshot) sumRecords() Digest {
	r := &recordSum{version: snap.version, encoder: wire.NewWriter()}
	for _, j := range snap.jobs {
		r.replaceJob(nil, j)
	}
	for _, a := range snap.aggregations {
		r.toggleAggregation(a)
	}
	for _, u := range snap.usage {
		r.toggleUsage(u)
	}
	return r.changes
}

func (r *recordSum) total() Digest {
	if r == nil {
		return Digest{}
	}
	return xorDigests(r.initial(), r.changes)
}

func xorDigests(a, b Digest) (sum Digest) {
	subtle.XORBytes(sum[:], a[:], b[:])
	return sum
}

// toggle adds the record that is in the encoder to the sum, or takes it out again.
func (r *recordSum) toggle() {
	r.changes = xorDigests(r.changes, sha256.Sum256(r.encoder.Written()))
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
// restore or a change of the log version reads every record, but does not delay Apply.
func (m *Machine) Checksum() (index uint64, checksum Digest) {
	snap, records := m.captureForChecksum()
	return snap.applied, xorDigests(snap.Digest(), records.total())
}

// captureForChecksum returns a snapshot, and a copy of the sum of the records that it omits.
func (m *Machine) captureForChecksum() (*Snapshot, *recordSum) {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.state
	if s.recordSum == nil || s.recordSum.version != s.LogVersion() {
		s.recordSum = newRecordSum(s)
	}
	return s.snapshotWithoutBulk(), new(*s.recordSum)
}
