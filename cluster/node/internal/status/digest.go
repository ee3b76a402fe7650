package status

import (
	"sync"
	"time"

	"rpp-node/cluster/fsm"
)

// stateDigest caches the digest of the replicated state that status pages show, with its log index. Computing the
// digest costs as much as a snapshot, so it is recomputed at most once per digestPause, and only if the applied
// index has changed.
type stateDigest struct {
	mu     sync.Mutex // guards the rest
	made   time.Time
	index  uint64
	digest fsm.Digest
}

func (d *stateDigest) of(m *fsm.Machine, now time.Time) (index uint64, digest fsm.Digest) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.made.IsZero() && now.Sub(d.made) < digestPause {
		return d.index, d.digest
	}
	var applied uint64
	m.View(func(s *fsm.State) { applied = s.AppliedIndex() })
	if d.made.IsZero() || applied != d.index {
		var snapshot *fsm.Snapshot
		m.View(func(s *fsm.State) { snapshot = s.Snapshot() })
		d.index, d.digest = snapshot.AppliedIndex(), snapshot.Digest()
	}
	d.made = now
	return d.index, d.digest
}
