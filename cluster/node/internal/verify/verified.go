package verify

import (
	"sync"

	"rpp-node/cluster/fsm"
)

// verifiedSet remembers proofs that this voter has verified itself, the latest of them. A release
// says that a quorum did; but who leads can take the other voters' votes for a moment and be a
// quorum alone, and Raft has no means against it. So no voter hands out what it has not seen
// to be a proof of that job.
type verifiedSet struct {
	mu    sync.Mutex // guards the rest
	known map[verifiedProof]struct{}
	order []verifiedProof // a ring, once it is full
	next  int
}

type verifiedProof struct {
	job   fsm.JobID
	proof fsm.Digest
}

// maxVerified bounds them: one that is not remembered is verified again.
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

// Forget has a proof verified again before it is handed out.
func (v *verifiedSet) forget(p verifiedProof) {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.known, p)
}
