package backups

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/backup"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/store/artifact"
)

// offered holds the digests of the files that BackupVoter may send. The store also has witnesses, which must never leave it
// this way. The applied state cannot tell them apart, because it may lag far behind the log while there is no leader.
type offered struct {
	mu    sync.Mutex          // held during a replay, so that only one copy of the state is built at a time
	files map[fsm.Digest]bool // of the latest replay; guarded by mu
}

// BackupVoter streams this voter's own copy of the state, or one of its files. It needs no leader.
func (bs *Service) BackupVoter(_ context.Context, caller api.Caller, req *rppv1.BackupVoterRequest, send func(*rppv1.BackupVoterResponse) error) error {
	if req.Voter != "" && req.Voter != bs.Self.Name {
		return fault.New(fault.CodeUnreachable, "the address belongs to voter %s, not to voter %.64q", bs.Self.Name, req.Voter)
	}
	if caller.Role == identity.Voter && fsm.NodeID(caller.ID) != bs.Self.ID {
		return fault.New(fault.CodeDenied, "a voter's identity may back up only that voter")
	}
	var b []byte
	var err error
	if len(req.File) == 0 {
		b, err = bs.ownState(caller, req.AllProofs)
	} else {
		b, err = bs.ownFile(caller, fsm.Digest(req.File))
	}
	if err != nil {
		return err
	}
	for chunk := range slices.Chunk(b, backupChunkBytes) {
		if err := send(&rppv1.BackupVoterResponse{Data: chunk}); err != nil {
			return err
		}
	}
	digest := fsm.DigestOf(b)
	return send(&rppv1.BackupVoterResponse{Digest: digest[:], Voter: bs.Self.Name})
}

func (bs *Service) ownState(caller api.Caller, allProofs bool) ([]byte, error) {
	bs.offered.mu.Lock()
	defer bs.offered.mu.Unlock()
	state, err := bs.replay(caller)
	if err != nil {
		return nil, err
	}
	encoded, err := state.Encode(allProofs)
	if err != nil {
		return nil, err
	}
	bs.Recorder.Record(caller, "cluster.backup", fmt.Sprint(encoded.Index), "digest", fsm.DigestOf(encoded.Bytes).String(), "stale", "true")
	return encoded.Bytes, nil
}

// replay computes the state at the end of this voter's log, and offers its files. The caller holds offered.mu.
func (bs *Service) replay(caller api.Caller) (*backup.VoterState, error) {
	state, err := backup.Replay(bs.Self.Cluster, bs.Authority.RootKeys(), bs.Stores.RaftLog)
	if err != nil {
		return nil, err
	}
	// The admission of the call knows only the removals that this voter has applied.
	if caller.Role != identity.Voter && state.IsRevoked(fsm.NodeID(caller.ID)) {
		return nil, fault.New(fault.CodeRevoked, "%s %s was removed from the cluster", caller.Role, caller.ID.Short())
	}
	bs.offered.files = state.Files()
	return state, nil
}

func (bs *Service) ownFile(caller api.Caller, digest fsm.Digest) ([]byte, error) {
	if err := bs.checkOffered(caller, digest); err != nil {
		return nil, err
	}
	b, err := bs.Stores.Artifacts.Get(artifact.Digest(digest))
	if backup.IsAbsent(err) {
		return nil, fault.New(fault.CodeNoEntry, "voter %s has no intact file with digest %s", bs.Self.Name, digest)
	} else if err != nil {
		return nil, err
	}
	if info, err := bs.Stores.Artifacts.Stat(artifact.Digest(digest)); err != nil || info.Kind != artifact.Proof {
		bs.Recorder.Record(caller, "cluster.backup", "circuit", "digest", digest.String(), "stale", "true")
	}
	return b, nil
}

func (bs *Service) checkOffered(caller api.Caller, digest fsm.Digest) error {
	bs.offered.mu.Lock()
	defer bs.offered.mu.Unlock()
	if bs.offered.files == nil { // This voter has restarted since it sent the state.
		if _, err := bs.replay(caller); err != nil {
			return err
		}
	}
	if !bs.offered.files[digest] {
		return fault.New(fault.CodeNoEntry, "no proof and no circuit has the digest %s", digest)
	}
	return nil
}
