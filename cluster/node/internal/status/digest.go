package status

import (
	"sync"
	"time"

	"rpp-node/cluster/state/fsm"
)

// stateDigest caches the checksum of the replicated state that status pages show, with its log index. The checksum is
// recomputed at most once per digestPause, and only if the applied index has changed.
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
		d.index, d.digest = m.Checksum()
	}
	d.made = now
	return d.index, d.digest
}
