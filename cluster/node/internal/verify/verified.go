package verify

import (
	"sync"

	"rpp-node/cluster/state/fsm"
)

// verifiedSet remembers the proofs that this voter has most recently verified itself. A release record says that a
// quorum verified the proof. However, a Byzantine leader can briefly remove the other voters' votes and form a
// quorum alone, and Raft cannot prevent that. A voter therefore serves only proofs that it has verified against
// their jobs.
type verifiedSet struct {
	mu    sync.Mutex // guards the rest
	known map[verifiedProof]struct{}
	order []verifiedProof // a ring buffer once it is full
	next  int
}

type verifiedProof struct {
	job   fsm.JobID
	proof fsm.Digest
}

// maxVerified is the capacity of a verifiedSet. An evicted proof is verified again when it is needed.
const maxVerified = 1 << 14

func (v *verifiedSet) has(p verifiedProof) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, ok := v.known[p]
	return ok
}

func (v *verifiedSet) add(p verifiedProof) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if _, ok := v.known[p]; ok {
		return
	}
	if v.known == nil {
		v.known = map[verifiedProof]struct{}{}
	}
	v.known[p] = struct{}{}
	if len(v.order) < maxVerified {
		v.order = append(v.order, p)
		return
	}
	delete(v.known, v.order[v.next])
	v.order[v.next], v.next = p, (v.next+1)%maxVerified
}

// forget removes a proof, so that it is verified again before it is served.
func (v *verifiedSet) forget(p verifiedProof) {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.known, p)
}
