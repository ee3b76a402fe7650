package replica

import (
	"context"
	"errors"
	"slices"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/transfer/wipe"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/scheduler"
	"rpp-node/store/artifact"
)

// Server implements the calls of PeerService that store and read artifacts.
type Server struct {
	Leader   *leader.Leader // nil on a worker
	Recorder Recorder
	Replica  *Replica
}

// StoreWitness checks a witness against its digest and stores it on this voter.
func (srv *Server) StoreWitness(ctx context.Context, _ api.Caller, req *internalv1.StoreWitnessRequest) (*internalv1.StoreWitnessResponse, error) {
	defer api.BodyRecycler(ctx)()
	defer wipe.Request(req)
	if srv.Replica.Machine == nil {
		return nil, fault.New(fault.CodeDenied, "only voters store witnesses")
	}
	d := fsm.DigestOf(req.Witness)
	if string(d[:]) != string(req.Digest) {
		srv.Replica.Observer.Refused("witness", "", "digest mismatch")
		return nil, fault.New(fault.CodeCorrupt, "witness: digest mismatch")
	}
	var job fsm.JobID
	copy(job[:], req.Job)
	if err := srv.Replica.checkSent(ctx, req.Tenant, sealedFile(job, d, req.Witness)); err != nil {
		return nil, err
	}
	return &internalv1.StoreWitnessResponse{}, srv.Replica.storeFor(req.Tenant, job, d, req.Witness)
}

// Chunk serves a part of an artifact, if the caller may read the artifact.
func (srv *Server) Chunk(ctx context.Context, caller api.Caller, req *internalv1.ChunkRequest) (*internalv1.ChunkResponse, error) {
	d := artifact.Digest(req.Digest)
	info, err := srv.Replica.Artifacts.Stat(d)
	if err != nil {
		return srv.relayInput(ctx, caller, req, err)
	}
	if err := srv.mayRead(ctx, caller, info.Kind, req); err != nil {
		return nil, err
	}
	if err := api.ReserveAnswer(ctx, min(info.SizeBytes, artifact.ChunkBytes)); err != nil {
		return nil, err
	}
	data, count, size, err := srv.Replica.Artifacts.ReadChunk(d, int(req.Index))
	if errors.Is(err, artifact.ErrCorrupt) {
		srv.Replica.Inventory.suspect(fsm.Digest(d))
	}
	if errors.Is(err, artifact.ErrChunk) {
		return nil, fault.New(fault.CodeField, "index: %w", err)
	}
	if err != nil {
		return srv.relayInput(ctx, caller, req, err)
	}
	data, remaining, err := pieceOf(data, req)
	if err != nil {
		return nil, err
	}
	api.ShrinkAnswer(ctx, int64(len(data))) // Only the piece stays in memory while a slow link carries it.
	return &internalv1.ChunkResponse{Data: data, Count: uint32(count), Size: uint64(size), Remaining: remaining}, nil
}

// relayInput answers a request that this node's own copy has failed to answer. If the caller's job is proved from the
// artifact, the piece comes from another voter. A quorum without this leader may have stored the witness, the circuit or
// the child's proof, or the local copy may be damaged. The piece is not stored, so the worker does not wait for this disk.
func (srv *Server) relayInput(ctx context.Context, caller api.Caller, req *internalv1.ChunkRequest, failure error) (*internalv1.ChunkResponse, error) {
	if len(req.Job) == 0 {
		return nil, ArtifactError(failure)
	}
	if err := srv.leased(ctx, caller, req); err != nil {
		return nil, err
	}
	rep := srv.Replica
	if digest := fsm.Digest(req.Digest); !rep.isWriting(digest) {
		rep.Inventory.suspect(digest)
	}
	if err := api.ReserveAnswer(ctx, artifact.ChunkBytes); err != nil {
		return nil, err
	}
	resp := rep.readRemotePiece(ctx, req)
	if resp == nil {
		return nil, ArtifactError(failure)
	}
	api.ShrinkAnswer(ctx, int64(len(resp.Data)))
	return resp, nil
}

func (srv *Server) mayRead(ctx context.Context, caller api.Caller, kind artifact.Kind, req *internalv1.ChunkRequest) error {
	switch kind {
	case artifact.Key:
		return identity.Allow(caller.Identity, identity.ArtifactKey, "")
	case artifact.Proof:
		return srv.allowHolder(ctx, caller, req, identity.ArtifactProof, "proof.deny")
	case artifact.Witness:
		return srv.allowHolder(ctx, caller, req, identity.ArtifactWitness, "witness.deny")
	}
	return fault.New(fault.CodeDenied, "artifacts of kind %s cannot be downloaded", kind)
}

// allowHolder lets voters read an artifact, and workers that hold a lease on a job that is proved from it. It records
// a refusal in the audit log as the action denied.
func (srv *Server) allowHolder(ctx context.Context, caller api.Caller, req *internalv1.ChunkRequest, action identity.Action, denied string) error {
	if caller.Role != identity.Voter {
		if err := srv.leased(ctx, caller, req); err != nil {
			srv.Recorder.Record(caller, denied, fsm.Digest(req.Digest).String())
			return err
		}
	}
	return identity.AllowHolder(caller.Identity, action, caller.Role != identity.Voter)
}

// leased returns an error unless the caller holds a lease on the job of the request, and this job is proved from the
// requested artifact.
func (srv *Server) leased(ctx context.Context, caller api.Caller, req *internalv1.ChunkRequest) error {
	if srv.Leader == nil || len(req.Job) != 32 {
		return fault.New(fault.CodeNoLease, "a request for a witness or a proof must go to the leader, and must name the job and the fence of the lease")
	}
	var name string
	var matches bool
	srv.Replica.Machine.View(func(s *fsm.State) {
		if m, ok := s.Member(fsm.NodeID(caller.ID)); ok {
			name = m.Name
		}
		j, ok := s.Job(fsm.JobID(req.Job))
		matches = ok && isInput(s, j, fsm.Digest(req.Digest))
	})
	if !matches {
		return fault.New(fault.CodeNoLease, "the witness or proof does not belong to that job")
	}
	return srv.Leader.MayRead(ctx, name, fsm.JobID(req.Job), scheduler.Fence{Term: req.Fence.GetTerm(), Sequence: req.Fence.GetSequence()})
}

// isInput reports whether a job is proved from an artifact. It ignores the kind of the artifact, because the witness
// of an import is also a proof.
func isInput(s *fsm.State, j *fsm.Job, d fsm.Digest) bool {
	// An attached job can name the digest of another tenant's stored witness.
	return jobspec.KindOfJob(&j.Statement).Witness == jobspec.FromVoters && j.WitnessDigest == d || isCircuitBlob(s, j, d) || isChildProof(s, j, d)
}

func isCircuitBlob(s *fsm.State, j *fsm.Job, d fsm.Digest) bool {
	c, ok := s.CircuitOf(j)
	return ok && c.HasBlob(d)
}

func isChildProof(s *fsm.State, j *fsm.Job, d fsm.Digest) bool {
	digests, err := jobspec.ChildProofs(s, j)
	return err == nil && slices.Contains(digests, d)
}
