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
)

// Check returns a function that validates a snapshot: it must belong to cluster and satisfy the invariants of the
// state machine.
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
	return fault.New(fault.CodeWrongCluster, "the backup belongs to cluster %q, but this is cluster %q", got, want)
}

// Restore receives a backup and replaces the replicated state with it. Under dual control, it needs approval.
func (bs *Service) Restore(ctx context.Context, caller api.Caller, receive func() (*rppv1.RestoreRequest, error)) (*rppv1.RestoreResponse, error) {
	first, err := receive()
	if err != nil {
		return nil, err
	}
	if first.Size > maxBackupBytes {
		return nil, fault.New(fault.CodeTooBig, "the backup exceeds the limit of %d bytes", maxBackupBytes)
	}
	r := &receiver{pending: first.Data, receive: receive}
	b, err := raft.ReadBackup(r)
	if err != nil {
		return nil, cmp.Or(r.failed, err)
	}
	if d := fsm.DigestOf(b.Bytes); uint64(len(b.Bytes)) != first.Size || string(d[:]) != string(first.Digest) {
		return nil, fault.New(fault.CodeBackup, "the backup does not match its digest; it was damaged in transit")
	}
	if err := bs.Access.RequireApproval(ctx, caller, "restore the backup with digest %x", first.Digest); err != nil {
		return nil, err
	}
	bs.Retention.Hold(bs.Self.Now())
	// Pause proposals, so that the state that is carried over the restore is complete.
	bs.Commit.Pause()
	defer bs.Commit.Resume()
	if err := bs.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	if err := bs.Raft.Restore(ctx, bytes.NewReader(b.Bytes)); err != nil {
		return nil, err // Raft's error distinguishes an invalid backup from lost leadership
	}
	resp := &rppv1.RestoreResponse{Index: bs.Raft.AppliedIndex()}
	bs.Machine.View(func(s *fsm.State) {
		k := s.Counters()
		resp.Jobs, resp.Lost = uint32(k.Live+k.Finished), uint32(s.LostJobs())
	})
	bs.Recorder.Record(caller, "cluster.restore", hex.EncodeToString(first.Digest), "lost", fmt.Sprint(resp.Lost))
	return resp, nil
}

// Adapt converts the state in a backup to the state that the cluster continues with. A job whose witness or proof
// is on no voter fails, so that it can be submitted again.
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
	gone, err := bs.goneFiles(s)
	if err != nil {
		return nil, err
	}
	s.FailLost("a backup was restored", func(_ fsm.ArtifactKind, d fsm.Digest) bool { return !gone[d] })
	var b bytes.Buffer
	_, err = s.Freeze().WriteTo(&b)
	return b.Bytes(), err
}

// receiver is an io.Reader over a stream of messages.
type receiver struct {
	pending []byte
	receive func() (*rppv1.RestoreRequest, error)
	failed  error // an error of the stream, as opposed to an error in the backup
}

// Read implements io.Reader.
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
