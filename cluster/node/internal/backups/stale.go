package backups

import (
	"context"
	"fmt"
	"io"
	"sync/atomic"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// offered holds the digests of the files that BackupVoter may send. The store also has witnesses, which must never leave it
// this way. The applied state cannot tell them apart, because it may lag far behind the log while there is no leader.
type offered struct {
	files atomic.Pointer[map[fsm.Digest]bool] // of the latest replay
}

// BackupVoter streams this voter's own copy of the state, or one of its files. It needs no leader.
func (bs *Service) BackupVoter(ctx context.Context, caller api.Caller, req *rppv1.BackupVoterRequest, send func(*rppv1.BackupVoterResponse) error) error {
	if req.Voter != "" && req.Voter != bs.Self.Name {
		return fault.New(fault.CodeUnreachable, "the address belongs to voter %s, not to voter %.64q", bs.Self.Name, req.Voter)
	}
	if caller.Role == identity.Voter && fsm.NodeID(caller.ID) != bs.Self.ID {
		return fault.New(fault.CodeDenied, "a voter's identity may back up only that voter")
	}
	w := newSender(func(b []byte) error { return send(&rppv1.BackupVoterResponse{Data: b}) })
	var digest fsm.Digest
	var err error
	if len(req.File) == 0 {
		digest, err = bs.writeOwnState(ctx, w, caller, req.AllProofs)
	} else {
		digest = fsm.Digest(req.File)
		err = bs.writeOwnFile(ctx, w, caller, digest)
	}
	if err != nil {
		return err
	}
	if err := w.Flush(); err != nil {
		return err
	}
	return send(&rppv1.BackupVoterResponse{Digest: digest[:], Voter: bs.Self.Name})
}

func (bs *Service) writeOwnState(ctx context.Context, w io.Writer, caller api.Caller, allProofs bool) (digest fsm.Digest, _ error) {
	release, err := bs.reserveCopy(ctx)
	if err != nil {
		return digest, err
	}
	defer release()
	state, err := bs.replay(caller)
	if err != nil {
		return digest, err
	}
	draft, err := state.Draft(bs.Self.Name, allProofs)
	if err != nil {
		return digest, err
	}
	digest, err = draft.WriteState(io.Discard) // The audit record precedes the data, which a caller may read only in part.
	if err != nil {
		return digest, err
	}
	bs.Recorder.Record(caller, "cluster.backup", fmt.Sprint(draft.Stale.Index), "digest", digest.String(), "stale", "true")
	return draft.WriteState(w)
}

// replay computes the state at the end of this voter's log, and offers its files. The caller has reserved the copy.
func (bs *Service) replay(caller api.Caller) (*backup.VoterState, error) {
	state, err := backup.Replay(bs.Self.Cluster, bs.Authority.RootKeys(), bs.Stores.RaftLog)
	if err != nil {
		return nil, err
	}
	// The admission of the call knows only the removals that this voter has applied.
	if caller.Role != identity.Voter && state.IsRevoked(fsm.NodeID(caller.ID)) {
		return nil, fault.New(fault.CodeRevoked, "%s %s was removed from the cluster", caller.Role, caller.ID.Short())
	}
	bs.offered.files.Store(new(state.Files()))
	return state, nil
}

func (bs *Service) writeOwnFile(ctx context.Context, w io.Writer, caller api.Caller, digest fsm.Digest) error {
	if err := bs.checkOffered(ctx, caller, digest); err != nil {
		return err
	}
	b, err := bs.Stores.Artifacts.Get(artifact.Digest(digest))
	if backup.IsAbsent(err) {
		return fault.New(fault.CodeNoEntry, "voter %s has no intact file with digest %s", bs.Self.Name, digest)
	} else if err != nil {
		return err
	}
	if info, err := bs.Stores.Artifacts.Stat(artifact.Digest(digest)); err != nil || info.Kind != artifact.Proof {
		bs.Recorder.Record(caller, "cluster.backup", "circuit", "digest", digest.String(), "stale", "true")
	}
	_, err = w.Write(b)
	return err
}

func (bs *Service) checkOffered(ctx context.Context, caller api.Caller, digest fsm.Digest) error {
	if bs.offered.files.Load() == nil { // This voter has restarted since it sent the state.
		release, err := bs.reserveCopy(ctx)
		if err != nil {
			return err
		}
		defer release()
		if _, err := bs.replay(caller); err != nil {
			return err
		}
	}
	if files := *bs.offered.files.Load(); !files[digest] {
		return fault.New(fault.CodeNoEntry, "no proof and no circuit has the digest %s", digest)
	}
	return nil
}
