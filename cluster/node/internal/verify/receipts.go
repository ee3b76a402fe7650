package verify

import (
	"context"
	"errors"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

const (
	// registeredRequestsMax is how many proofs of registered circuits the leader has at one voter at a time. That leaves most
	// of the voter's slots, and at least a third of its memory for request bodies, to witnesses and built-in families.
	registeredRequestsMax = 4
	// turnTimeout limits the wait for a turn, so that a voter that hangs does not keep proof files in the leader's
	// memory. The leader asks again if it still needs the receipt.
	turnTimeout = 30 * time.Second
	// residentBytes bounds the files that the requests for one voter keep in memory. It exceeds what the leader holds of
	// unreleased proofs, so only a voter that lags behind the releases reaches it. That voter downloads the proofs later.
	residentBytes = leaderstate.HeldProofBytesMax * 3 / 2
	// These bound the files that are read from the disk for one voter. The built-in families have their own memory, so that
	// they never wait for the slow proofs of a registered circuit. A file counts as at least loadedBytesMin, which leaves
	// most of the voter's slots for calls free.
	loadedRegisteredBytes, loadedBuiltInBytes = 20 << 20, 4 << 20
	loadedBytesMin                            = 512 << 10
)

// Voters is the part of receipts.Collector that this package uses.
type Voters interface {
	Receipt(ctx context.Context, voter fsm.NodeID, request majority.ReceiptRequest) (fsm.Receipt, error)
}

// FairReceipts asks voters for receipts. The jobs of built-in families are passed on at once. The jobs of registered
// circuits wait at the leader, where the tenants take turns for each voter. Otherwise one tenant's slow proofs could
// fill a voter's slots for calls, and the voter would refuse the proofs of all other tenants.
type FairReceipts struct {
	Machine *fsm.Machine
	Voters  Voters
	// Artifacts has the proofs of the requests without a file.
	Artifacts *artifact.Store

	mu     sync.Mutex
	queues map[fsm.NodeID]*voterQueue // guarded by mu
}

// voterQueue limits the requests for one voter.
type voterQueue struct {
	turns                                     *FairQueue
	resident, loadedRegistered, loadedBuiltIn share.Budget
}

// Receipt asks a voter to store and verify a proof, and returns the voter's checked receipt.
func (f *FairReceipts) Receipt(ctx context.Context, voter fsm.NodeID, request majority.ReceiptRequest) (fsm.Receipt, error) {
	tenant := ""
	f.Machine.View(func(s *fsm.State) {
		if j, ok := s.Job(request.Job); ok {
			tenant = j.Owner()
		}
	})
	return f.inTurn(ctx, tenant, voter, request)
}

// inTurn asks when it is the tenant's turn. An empty tenant means a built-in family.
func (f *FairReceipts) inTurn(ctx context.Context, tenant string, voter fsm.NodeID, request majority.ReceiptRequest) (fsm.Receipt, error) {
	q := f.queueOf(voter)
	resident := q.resident.Try(share.Privileged, int64(len(request.File)))
	if resident == nil {
		return fsm.Receipt{}, fault.New(fault.CodeOverload, "the voter has yet to answer for %d MiB of earlier proofs", residentBytes>>20)
	}
	defer resident.Release()
	budget := &q.loadedBuiltIn
	if tenant != "" {
		budget = &q.loadedRegistered
		waiting, cancel := context.WithTimeout(ctx, turnTimeout)
		defer cancel()
		done, err := q.turns.Acquire(waiting, tenant)
		if err != nil {
			return fsm.Receipt{}, fault.New(fault.CodeOverload, "the voter is still verifying other proofs of registered circuits: %w", err)
		}
		defer done()
	}
	if request.File == nil {
		loaded, err := f.load(ctx, budget, &request)
		if errors.Is(err, artifact.ErrNotFound) || errors.Is(err, artifact.ErrCorrupt) {
			return fsm.Receipt{}, majority.ErrProofLost
		}
		if err != nil {
			return fsm.Receipt{}, err
		}
		defer loaded.Release()
	}
	return f.Voters.Receipt(ctx, voter, request)
}

// load waits for memory, and reads the file of a request from the disk.
func (f *FairReceipts) load(ctx context.Context, budget *share.Budget, request *majority.ReceiptRequest) (*share.Claim, error) {
	info, err := f.Artifacts.Stat(artifact.Digest(request.Digest))
	if err != nil {
		return nil, err
	}
	waiting, cancel := context.WithTimeout(ctx, turnTimeout)
	defer cancel()
	claim, err := budget.Wait(waiting, share.Privileged, max(info.SizeBytes, loadedBytesMin))
	if err != nil {
		return nil, fault.New(fault.CodeOverload, "the voter is still verifying earlier proofs: %w", err)
	}
	request.File, err = f.Artifacts.Get(info.Digest)
	if err != nil {
		claim.Release()
		return nil, err
	}
	return claim, nil
}

func (f *FairReceipts) queueOf(voter fsm.NodeID) *voterQueue {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.queues == nil {
		f.queues = map[fsm.NodeID]*voterQueue{}
	}
	if f.queues[voter] == nil {
		f.queues[voter] = &voterQueue{
			turns: NewFairQueue(registeredRequestsMax), resident: share.Budget{Size: residentBytes},
			loadedRegistered: share.Budget{Size: loadedRegisteredBytes}, loadedBuiltIn: share.Budget{Size: loadedBuiltInBytes},
		}
	}
	return f.queues[voter]
}
