package replica

import (
	"context"
	"errors"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/leader"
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
func (srv *Server) StoreWitness(_ context.Context, _ api.Caller, req *internalv1.StoreWitnessRequest) (*internalv1.StoreWitnessResponse, error) {
	if srv.Replica.Machine == nil {
		return nil, fault.New(fault.CodeDenied, "only voters store witnesses")
	}
	d := fsm.DigestOf(req.Witness)
	if string(d[:]) != string(req.Digest) {
		srv.Replica.Observer.Refused("witness", "", "digest mismatch")
		return nil, fault.New(fault.CodeCorrupt, "witness: digest mismatch")
	}
	return &internalv1.StoreWitnessResponse{}, srv.Replica.StoreWitness(d, req.Witness)
}

// Chunk serves a part of an artifact, if the caller may read the artifact.
func (srv *Server) Chunk(ctx context.Context, caller api.Caller, req *internalv1.ChunkRequest) (*internalv1.ChunkResponse, error) {
	d := artifact.Digest(req.Digest)
	info, err := srv.Replica.Artifacts.Stat(d)
	if err != nil {
		return nil, ArtifactError(err)
	}
	if err := srv.mayRead(ctx, caller, info.Kind, req); err != nil {
		return nil, err
	}
	data, count, size, err := srv.Replica.Artifacts.ReadChunk(d, int(req.Index))
	if errors.Is(err, artifact.ErrChunk) {
		return nil, fault.New(fault.CodeField, "index: %w", err)
	}
	if err != nil {
		return nil, ArtifactError(err)
	}
	data, remaining, err := pieceOf(data, req)
	if err != nil {
		return nil, err
	}
	return &internalv1.ChunkResponse{Data: data, Count: uint32(count), Size: uint64(size), Remaining: remaining}, nil
}

func (srv *Server) mayRead(ctx context.Context, caller api.Caller, kind artifact.Kind, req *internalv1.ChunkRequest) error {
	switch kind {
	case artifact.Key:
		return identity.Allow(caller.Identity, identity.ArtifactKey, "")
	case artifact.Proof:
		return identity.Allow(caller.Identity, identity.ArtifactProof, "")
	case artifact.Witness:
		holds := false
		if caller.Role != identity.Voter {
			err := srv.holdsLease(ctx, caller, req)
			if err != nil {
				srv.Recorder.Record(caller, "witness.deny", fsm.Digest(req.Digest).String())
				return err
			}
			holds = true
		}
		return identity.AllowHolder(caller.Identity, identity.ArtifactWitness, holds)
	}
	return fault.New(fault.CodeDenied, "artifacts of kind %s cannot be downloaded", kind)
}

// holdsLease returns an error unless the caller holds a lease on the job whose witness or registered circuit it
// requests.
func (srv *Server) holdsLease(ctx context.Context, caller api.Caller, req *internalv1.ChunkRequest) error {
	if srv.Leader == nil || len(req.Job) != 32 {
		return fault.New(fault.CodeNoLease, "a request for a witness must go to the leader, and must name the job and the fence of the lease")
	}
	var name string
	var matches bool
	srv.Replica.Machine.View(func(s *fsm.State) {
		if m, ok := s.Member(fsm.NodeID(caller.ID)); ok {
			name = m.Name
		}
		if j, ok := s.Job(fsm.JobID(req.Job)); ok {
			// An attached job can name the digest of another tenant's stored witness.
			matches = !j.Attached && string(j.WitnessDigest[:]) == string(req.Digest)
			if c, ok := s.CircuitOf(j); ok {
				for d := range c.Blobs() {
					matches = matches || string(d[:]) == string(req.Digest)
				}
			}
		}
	})
	if !matches {
		return fault.New(fault.CodeNoLease, "the witness does not belong to that job")
	}
	return srv.Leader.MayRead(ctx, name, fsm.JobID(req.Job), scheduler.Fence{Term: req.Fence.GetTerm(), Sequence: req.Fence.GetSequence()})
}
