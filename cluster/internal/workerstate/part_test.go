package workerstate

import (
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

func TestOnlyItsCoordinatorFindsAHelperPart(t *testing.T) {
	coordinator, granted := [32]byte{1}, Fence{1, 2}
	p := &Part{fence: Fence{2, 7}, Group: &internalv1.Crew{Seat: 1, Seats: []*internalv1.Seat{{Node: coordinator[:]}, {Fence: granted.Message()}}}}
	b := &State{parts: map[Fence]*Part{p.fence: p, {}: {}}}
	if b.HelperPart(coordinator, granted) != p || b.HelperPart([32]byte{2}, granted) != nil || b.HelperPart(coordinator, Fence{}) != nil {
		t.Error("a rank is for the node and the fence of its grant")
	}
}
