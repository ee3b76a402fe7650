package backups

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

const (
	// lookupBatch is the number of digests in one call of KeepFiles.
	lookupBatch = 1024
	// lookupTimeout limits such a call.
	lookupTimeout = 5 * time.Second
)

// RestoreProof stores a proof, or a blob of a registered circuit, on a majority of the voters before the restore that
// refers to it. A proof that no restored job refers to is garbage-collected.
func (bs *Service) RestoreProof(ctx context.Context, _ api.Caller, req *rppv1.RestoreProofRequest) (*rppv1.RestoreProofResponse, error) {
	bs.Retention.Hold(bs.Self.Now())
	if len(req.ProofFile) > 0 {
		if err := bs.store(req); err != nil {
			return nil, err
		}
	} else if !bs.Replica.Has(fsm.Digest(req.Digest)) {
		return &rppv1.RestoreProofResponse{}, nil
	}
	if err := bs.spread(ctx, &internalv1.KeepFilesRequest{Digests: [][]byte{req.Digest}, Fetch: true, CircuitBlobs: req.CircuitBlob}); err != nil {
		return nil, err
	}
	return &rppv1.RestoreProofResponse{Stored: true}, nil
}

func storedKind(circuitBlob bool) artifact.Kind {
	if circuitBlob {
		return artifact.Witness // a circuit is stored as secretly as a witness
	}
	return artifact.Proof
}

func (bs *Service) store(req *rppv1.RestoreProofRequest) error {
	if fsm.DigestOf(req.ProofFile) != fsm.Digest(req.Digest) {
		return fault.New(fault.CodeBackup, "the proof does not match its digest; it was damaged in transit")
	}
	err := bs.Replica.Admit(int64(len(req.ProofFile)))
	if err == nil {
		err = bs.Stores.Artifacts.PutChecked(storedKind(req.CircuitBlob), artifact.Digest(req.Digest), req.ProofFile)
	}
	return bs.Replica.DiskError(err)
}

// spread returns when a majority of the voters has fetched the files.
func (bs *Service) spread(ctx context.Context, req *internalv1.KeepFilesRequest) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	voters := bs.Commit.Voters()
	answers := make(chan error, len(voters))
	for _, voter := range voters {
		go func() {
			_, err := bs.keepOn(ctx, voter, req)
			answers <- err
		}()
	}
	var stored int
	var failure error
	for range voters {
		if err := <-answers; err != nil {
			failure = err
		} else {
			stored++
		}
		if stored > len(voters)/2 {
			return nil
		}
	}
	if fault.Is(failure, fault.CodeDiskFull) {
		return failure
	}
	return fault.New(fault.CodeNoQuorum, "the file could not be stored on a majority of voters: %v", failure)
}

// KeepFiles suspends this voter's garbage collection for a restore, and says which of the files the voter has.
func (bs *Service) KeepFiles(ctx context.Context, _ api.Caller, req *internalv1.KeepFilesRequest) (*internalv1.KeepFilesResponse, error) {
	bs.Retention.Hold(bs.Self.Now())
	resp := &internalv1.KeepFilesResponse{}
	for _, digest := range req.Digests {
		if req.Fetch {
			if err := bs.Replica.Ensure(ctx, storedKind(req.CircuitBlobs), fsm.Digest(digest)); err != nil {
				return nil, bs.Replica.DiskError(err)
			}
		}
		resp.Stored = append(resp.Stored, bs.Replica.Has(fsm.Digest(digest)))
	}
	return resp, nil
}

// keepOn calls KeepFiles on a voter, which may be this node.
func (bs *Service) keepOn(ctx context.Context, voter fsm.NodeID, req *internalv1.KeepFilesRequest) (stored []bool, err error) {
	if voter == bs.Self.ID {
		resp, err := bs.KeepFiles(ctx, api.Caller{}, req)
		return resp.GetStored(), err
	}
	client, ok := bs.Peers.Of(voter)
	if !ok {
		return nil, fault.New(fault.CodeNoMember, "voter %s has no address", voter)
	}
	resp, err := client.Peer.KeepFiles(ctx, req)
	if err != nil {
		return nil, api.FromError(err)
	}
	if len(resp.Stored) != len(req.Digests) {
		return nil, fault.New(fault.CodeField, "voter %s answered for %d of %d files", voter, len(resp.Stored), len(req.Digests))
	}
	return resp.Stored, nil
}

// goneFiles returns the files of a backup's state that no voter has. This leader need not belong to the majority that
// has stored a file, so a majority must answer.
func (bs *Service) goneFiles(restored *fsm.State) (map[fsm.Digest]bool, error) {
	gone := map[fsm.Digest]bool{}
	restored.References(func(_ fsm.ArtifactKind, d fsm.Digest) {
		if !bs.Replica.Has(d) {
			gone[d] = true
		}
	})
	voters := bs.Commit.Voters()
	var silent int
	for _, voter := range voters {
		if err := bs.dropStored(voter, gone); err != nil {
			silent++
		}
	}
	if len(voters)-silent <= len(voters)/2 {
		return nil, fault.New(fault.CodeNoLeader, "a majority of the voters did not say which files they have, so nothing was restored")
	}
	if silent > 0 { // Those voters may have any file that the present state lists.
		for d := range bs.Replica.Referenced() {
			delete(gone, fsm.Digest(d))
		}
	}
	return gone, nil
}

// dropStored removes the files that a voter has from a set.
func (bs *Service) dropStored(voter fsm.NodeID, files map[fsm.Digest]bool) error {
	var digests [][]byte
	for d := range files {
		digests = append(digests, d[:])
	}
	for batch := range slices.Chunk(digests, lookupBatch) {
		ctx, cancel := context.WithTimeout(context.Background(), lookupTimeout)
		stored, err := bs.keepOn(ctx, voter, &internalv1.KeepFilesRequest{Digests: batch})
		cancel()
		if err != nil {
			return err
		}
		for i, digest := range batch {
			if stored[i] {
				delete(files, fsm.Digest(digest))
			}
		}
	}
	return nil
}
