package replica

import (
	"context"
	"fmt"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
)

// A tenant's circuit can be a secret, so its blobs are stored like witnesses: encrypted on disk, and
// served to a worker only under a lease. Storing a blob pins it, also if it is there already. The pin
// protects it from garbage collection until the registration is committed.

// StoreCircuitFor stores a tenant's circuit that keys.OpenCircuit has checked, and returns when a quorum of the
// voters has synced it. The voters that have not answered by then fetch it after its registration.
// Values in pieces must have been stored before.
func (rep *Replica) StoreCircuitFor(ctx context.Context, tenant string, blobs fsm.CircuitBlobs, body, values []byte) error {
	// The leader serves the circuit to the workers, so it must be among the quorum.
	if err := rep.storeCircuit(tenant, blobs, body, values); err != nil {
		return err
	}
	req := &internalv1.StoreCircuitRequest{
		Body: body, Fingerprint: blobs.Fingerprint[:], Values: values, ValuesDigest: blobs.ValuesDigest[:], PieceDigests: []byte(blobs.Pieces),
		Tenant: tenant,
	}
	return rep.completeQuorum(ctx, func(ctx context.Context, voter fsm.NodeID) error { return rep.storeCircuitOn(ctx, voter, req) })
}

// StorePieceFor is StoreCircuitFor for one piece of a circuit's values. This node must have computed the digest itself.
func (rep *Replica) StorePieceFor(ctx context.Context, tenant string, digest fsm.Digest, piece []byte) error {
	if err := rep.storeFor(tenant, fsm.JobID{}, digest, piece); err != nil {
		return err
	}
	return rep.completeQuorum(ctx, func(ctx context.Context, voter fsm.NodeID) error {
		return rep.StoreWitnessOn(ctx, voter, tenant, fsm.JobID{}, digest, piece)
	})
}

// lateVoterWaitMin is the least time that a voter gets after the quorum. The quorum may have been faster than a healthy
// voter's new connection.
const lateVoterWaitMin = 250 * time.Millisecond

// completeQuorum calls store for all other voters, and returns when they and this node are a quorum. The remaining voters
// then get as much time again. A healthy voter thus has every piece of an upload, and counts it after an election.
func (rep *Replica) completeQuorum(ctx context.Context, store func(context.Context, fsm.NodeID) error) error {
	var voters []fsm.NodeID
	rep.Machine.View(func(s *fsm.State) { voters = s.Voters() })
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	began := time.Now()
	answers := make(chan error, len(voters))
	for _, voter := range voters {
		if voter == rep.ID {
			answers <- nil
		} else {
			go func() { answers <- store(ctx, voter) }()
		}
	}
	lacking := len(voters)/2 + 1
	failed := error(fault.New(fault.CodeNoMember, "no voter is known"))
	for i := range voters {
		if err := <-answers; err != nil {
			if !fault.Is(failed, fault.CodeStorageQuota) { // This refusal says more than a voter that is down.
				failed = err
			}
		} else if lacking--; lacking == 0 {
			await(answers, len(voters)-i-1, max(time.Since(began), lateVoterWaitMin))
			return nil
		}
	}
	if fault.Of(failed).Kind == fault.NoSpace || fault.Is(failed, fault.CodeStorageQuota) {
		return failed
	}
	return fault.New(fault.CodeNoQuorum, "the circuit could not be stored on a majority of voters: %w", failed)
}

// await waits for so many answers, but at most for the given time.
func await(answers <-chan error, count int, timeout time.Duration) {
	end := time.After(timeout)
	for range count {
		select {
		case <-answers:
		case <-end:
			return
		}
	}
}

func (rep *Replica) storeCircuitOn(ctx context.Context, voter fsm.NodeID, req *internalv1.StoreCircuitRequest) error {
	c, ok := rep.Peers.Of(voter)
	if !ok {
		return fault.New(fault.CodeNoMember, "voter %s has no address", voter)
	}
	if _, err := c.Peer.StoreCircuit(replicating(ctx), req); err != nil {
		return api.FromError(err)
	}
	return nil
}

func (rep *Replica) storeCircuit(tenant string, blobs fsm.CircuitBlobs, body, values []byte) error {
	if err := rep.storeFor(tenant, fsm.JobID{}, blobs.Fingerprint, body); err != nil || len(values) == 0 {
		return err
	}
	return rep.storeFor(tenant, fsm.JobID{}, blobs.ValuesDigest, values)
}

// StoreCircuit checks a circuit against its digests and the cluster's limits, and stores it on this voter.
func (srv *Server) StoreCircuit(ctx context.Context, _ api.Caller, req *internalv1.StoreCircuitRequest) (*internalv1.StoreCircuitResponse, error) {
	if srv.Replica.Machine == nil {
		return nil, fault.New(fault.CodeDenied, "only voters store circuits")
	}
	blobs, err := openStored(req)
	if err != nil {
		return nil, err
	}
	if string(blobs.Fingerprint[:]) != string(req.Fingerprint) || string(blobs.ValuesDigest[:]) != string(req.ValuesDigest) {
		return nil, fault.New(fault.CodeCorrupt, "circuit: digest mismatch")
	}
	files := blobs.Files()
	if blobs.Pieces != "" { // The request has only the body.
		files = files[:1]
	}
	if err := srv.Replica.checkSent(ctx, req.Tenant, files...); err != nil {
		return nil, err
	}
	return &internalv1.StoreCircuitResponse{}, srv.Replica.storeCircuit(req.Tenant, blobs, req.Body, req.Values)
}

func openStored(req *internalv1.StoreCircuitRequest) (fsm.CircuitBlobs, error) {
	if len(req.PieceDigests) > 0 && len(req.Values) == 0 {
		return keys.OpenInPieces(req.Body, fsm.Pieces(req.PieceDigests))
	}
	blobs, _, err := keys.OpenCircuit(req.Body, req.Values)
	return blobs, err
}

// CircuitBlob returns a blob of a registered circuit. If the local copy is missing or
// damaged, it is fetched from another voter. It never returns an artifact that no registration names.
func (rep *Replica) CircuitBlob(ctx context.Context, digest fsm.Digest) ([]byte, error) {
	registered := false
	if rep.Machine != nil {
		rep.Machine.View(func(s *fsm.State) { registered = s.HasCircuitBlob(digest) })
	}
	if !registered {
		return nil, fault.New(fault.CodeNoCircuit, "no registered circuit has the blob %s", digest)
	}
	b, err := rep.Witness(ctx, digest)
	if fault.Is(err, fault.CodeFileLost) {
		lost := fault.New(fault.CodeFileLost, "no voter has the file %s of the registered circuit", digest)
		lost.Remedy = "register the circuit again with 'rpp-node circuits register', which keeps its jobs and their proofs"
		return nil, lost
	} else if err != nil {
		return nil, fmt.Errorf("registered circuit: %w", err)
	}
	return b, nil
}

// HasLost reports whether the repair has found that no voter has one of a circuit's blobs.
func (rep *Replica) HasLost(blobs fsm.CircuitBlobs) bool {
	for d := range blobs.Blobs() {
		if rep.Inventory.isAbsent(d) && !rep.Has(d) {
			return true
		}
	}
	return false
}
