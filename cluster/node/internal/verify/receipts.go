package verify

import (
	"context"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/release"
)

const (
	// registeredRequestsMax is how many proofs of registered circuits the leader has at one voter at a time. That leaves most
	// of the voter's slots, and at least a third of its memory for request bodies, to witnesses and built-in families.
	registeredRequestsMax = 4
	// turnTimeout limits the wait for a turn, so that a voter that hangs does not keep proof files in the leader's
	// memory. The leader asks again if it still needs the receipt.
	turnTimeout = 30 * time.Second
)

// Voters is the part of receipts.Collector that this package uses.
type Voters interface {
	Receipt(ctx context.Context, voter fsm.NodeID, request release.ReceiptRequest) (fsm.Receipt, error)
}

// FairReceipts asks voters for receipts. The jobs of built-in families are passed on at once. The jobs of registered
// circuits wait at the leader, where the tenants take turns for each voter. Otherwise one tenant's slow proofs could
// fill a voter's slots for calls, and the voter would refuse the proofs of all other tenants.
type FairReceipts struct {
	Machine *fsm.Machine
	Voters  Voters

	mu     sync.Mutex
	queues map[fsm.NodeID]*FairQueue // guarded by mu
}

// Receipt asks a voter to store and verify a proof, and returns the voter's checked receipt.
func (f *FairReceipts) Receipt(ctx context.Context, voter fsm.NodeID, request release.ReceiptRequest) (fsm.Receipt, error) {
	tenant := ""
	f.Machine.View(func(s *fsm.State) {
		if j, ok := s.Job(request.Job); ok {
			tenant = j.Owner()
		}
	})
	return f.inTurn(ctx, tenant, voter, request)
}

// inTurn asks when it is the tenant's turn. An empty tenant means a built-in family.
func (f *FairReceipts) inTurn(ctx context.Context, tenant string, voter fsm.NodeID, request release.ReceiptRequest) (fsm.Receipt, error) {
	if tenant != "" {
		waiting, cancel := context.WithTimeout(ctx, turnTimeout)
		defer cancel()
		done, err := f.queueOf(voter).Acquire(waiting, tenant)
		if err != nil {
			return fsm.Receipt{}, fault.New(fault.CodeOverload, "the voter is still verifying other proofs of registered circuits: %w", err)
		}
		defer done()
	}
	return f.Voters.Receipt(ctx, voter, request)
}

func (f *FairReceipts) queueOf(voter fsm.NodeID) *FairQueue {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.queues == nil {
		f.queues = map[fsm.NodeID]*FairQueue{}
	}
	if f.queues[voter] == nil {
		f.queues[voter] = NewFairQueue(registeredRequestsMax)
	}
	return f.queues[voter]
}
