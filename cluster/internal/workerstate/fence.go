package workerstate

import (
	"cmp"
	"fmt"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
)

// Fence is the fencing token that identifies a lease: the leader's Raft term and a sequence number. A later lease has a
// larger fence, so stale messages can be recognised.
type Fence struct{ Term, Sequence uint64 }

func (f Fence) String() string { return fmt.Sprintf("%d.%d", f.Term, f.Sequence) }

// Compare orders fences by term, then sequence.
func (f Fence) Compare(g Fence) int {
	return cmp.Or(cmp.Compare(f.Term, g.Term), cmp.Compare(f.Sequence, g.Sequence))
}

// FenceOf converts a fence from its wire format. A nil message gives the zero Fence.
func FenceOf(m *internalv1.Fence) Fence { return Fence{m.GetTerm(), m.GetSequence()} }

// Message converts the fence to its wire format.
func (f Fence) Message() *internalv1.Fence {
	return &internalv1.Fence{Term: f.Term, Sequence: f.Sequence}
}
