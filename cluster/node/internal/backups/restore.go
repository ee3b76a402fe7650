package backups

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/raft"
	"rpp-node/store/artifact"
)

// Check says whether bytes are a state of this cluster.
func Check(cluster string) func(io.Reader) error {
	return func(r io.Reader) error {
		s, err := fsm.ReadSnapshot(r)
		if err != nil {
			return err
		}
		if s.Cluster() != cluster {
			return errOtherCluster(s.Cluster(), cluster)
		}
		return fsm.CheckInvariants(s)
	}
}

func errOtherCluster(got, want string) error {
	return fault.New(fault.CodeWrongCluster, "it is of cluster %q, this is %q", got, want)
}

func (bs *Service) Restore(ctx context.Context, caller api.Caller, receive func() (*rppv1.RestoreRequest, error)) (*rppv1.RestoreResponse, error) {
	first, err := receive()
	if err != nil {
		return nil, err
	}
	if first.Size > maxBackupBytes {
		return nil, fault.New(fault.CodeTooBig, "a backup of more than %d bytes", maxBackupBytes)
	}
	r := &receiver{pending: first.Data, receive: receive}
	b, err := raft.ReadBackup(r)
	if err != nil {
		return nil, cmp.Or(r.failed, err)
	}
	if d := fsm.DigestOf(b.Bytes); uint64(len(b.Bytes)) != first.Size || string(d[:]) != string(first.Digest) {
		return nil, fault.New(fault.CodeBackup, "the backup is not what its digest says: it was damaged on the way")
	}
	if err := bs.Access.RequireApproval(ctx, caller, "restore the backup with digest %x", first.Digest); err != nil {
		return nil, err
	}
	bs.Retention.Hold(bs.Self.Now())
	// What outlives the restore must be all that there is: nothing is proposed meanwhile.
	bs.Commit.Pause()
	defer bs.Commit.Resume()
	if err := bs.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	if err := bs.Raft.Restore(ctx, bytes.NewReader(b.Bytes)); err != nil {
		return nil, err // Raft tells a bad backup from a lost leadership
	}
	resp := &rppv1.RestoreResponse{Index: bs.Raft.AppliedIndex()}
	bs.Machine.View(func(s *fsm.State) {
		k := s.Counters()
		resp.Jobs, resp.Lost = uint32(k.Live+k.Finished), uint32(s.LostJobs())
	})
	bs.Recorder.Record(caller, "cluster.restore", hex.EncodeToString(first.Digest), "lost", fmt.Sprint(resp.Lost))
	return resp, nil
}

// RestoreProof stores a proof ahead of the restore that refers to it. The other voters fetch it
// after the restore. A proof that no restored job refers to is collected.
func (bs *Service) RestoreProof(_ context.Context, _ api.Caller, req *rppv1.RestoreProofRequest) (*rppv1.RestoreProofResponse, error) {
	d := artifact.Digest(req.Digest)
	bs.Retention.Hold(bs.Self.Now())
	if len(req.ProofFile) == 0 {
		stored, err := bs.Stores.Artifacts.Has(d)
		return &rppv1.RestoreProofResponse{Stored: stored}, err
	}
	if artifact.Digest(fsm.DigestOf(req.ProofFile)) != d {
		return nil, fault.New(fault.CodeBackup, "the proof is not what its digest says: it was damaged on the way")
	}
	err := bs.Replica.Admit(int64(len(req.ProofFile)))
	if err == nil {
		err = bs.Stores.Artifacts.PutChecked(artifact.Proof, d, req.ProofFile)
	}
	return &rppv1.RestoreProofResponse{Stored: err == nil}, bs.Replica.DiskError(err)
}

// Adapt makes of a backup's state the one that the cluster goes on with. A job whose witness
// or proof is gone fails, so that it can be submitted again.
func (bs *Service) Adapt(state []byte) ([]byte, error) {
	s, err := fsm.ReadSnapshot(bytes.NewReader(state))
	if err != nil {
		return nil, err
	}
	var refused *fault.Error
	bs.Machine.View(func(present *fsm.State) { refused = s.Succeed(present) })
	if refused != nil {
		return nil, refused
	}
	current := bs.Replica.Referenced() // these are on a quorum of voters, even if this one lacks them
	s.FailLost("a backup was restored", func(_ fsm.ArtifactKind, d fsm.Digest) bool {
		if _, ok := current[artifact.Digest(d)]; ok {
			return true
		}
		stored, err := bs.Stores.Artifacts.Has(artifact.Digest(d))
		return stored && err == nil
	})
	var b bytes.Buffer
	_, err = s.Freeze().WriteTo(&b)
	return b.Bytes(), err
}

// receiver reads messages as a stream of bytes.
type receiver struct {
	pending []byte
	receive func() (*rppv1.RestoreRequest, error)
	failed  error // of the stream, as opposed to the backup in it
}

func (r *receiver) Read(p []byte) (int, error) {
	for len(r.pending) == 0 {
		m, err := r.receive()
		if err != nil {
			if !errors.Is(err, io.EOF) {
				r.failed = err
			}
			return 0, err
		}
		r.pending = m.Data
	}
	n := copy(p, r.pending)
	r.pending = r.pending[n:]
	return n, nil
}
