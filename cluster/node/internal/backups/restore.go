package backups

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/backup"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/commit"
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
	if caller.Request != [32]byte{} { // The same ID with another backup is another request.
		caller.Request = fsm.DigestOf(slices.Concat(caller.Request[:], first.Digest))
	}
	resp, err := bs.replaceState(ctx, b.Bytes, restoring{caller: caller, digest: first.Digest, otherCluster: first.OtherCluster})
	if stored := new(rppv1.RestoreResponse); fault.Is(err, fault.CodeNoQuorum) && bs.Commit.Recall(caller, stored) && bs.Raft.Barrier(ctx) == nil {
		stored.Index = bs.Raft.AppliedIndex()
		return stored, nil
	}
	return resp, err
}

// restoring describes the restore that is in progress.
type restoring struct {
	caller api.Caller
	digest []byte
	answer *rppv1.RestoreResponse // set by Adapt

	otherCluster bool // the caller accepts the backup of another cluster
}

func (bs *Service) replaceState(ctx context.Context, state []byte, r restoring) (*rppv1.RestoreResponse, error) {
	caller, digest := r.caller, r.digest
	act := fmt.Sprintf("restore the backup with digest %x", digest)
	if r.otherCluster {
		act += ", even if it belongs to another cluster"
	}
	if err := bs.Access.RequireApproval(ctx, caller, "%s", act); err != nil {
		return nil, err
	}
	bs.Retention.Hold(bs.Self.Now())
	// Pause proposals, so that the state that is carried over the restore is complete.
	resume, err := bs.Commit.Pause(ctx)
	if err != nil {
		return nil, err
	}
	defer resume()
	if err := bs.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	if bs.Commit.Outcome(caller).Done {
		return nil, commit.Completed()
	}
	bs.restoring = r
	if err := bs.Raft.Restore(ctx, bytes.NewReader(state)); err != nil {
		return nil, err // Raft's error distinguishes an invalid backup from lost leadership
	}
	resp := bs.restoring.answer
	resp.Index = bs.Raft.AppliedIndex()
	return resp, nil
}

// noteRestore puts the answer and the audit record of the restore into the new state.
func (bs *Service) noteRestore(s *fsm.State) {
	r := &bs.restoring
	count := s.Counters()
	r.answer = &rppv1.RestoreResponse{Jobs: uint32(count.Live + count.Finished), Lost: uint32(s.LostJobs())}
	note := fsm.NewAuditNote("cluster.restore", hex.EncodeToString(r.digest), "lost", fmt.Sprint(r.answer.Lost))
	bs.Machine.View(func(present *fsm.State) {
		if ms := s.Configuration().RetentionMS; ms != present.Configuration().RetentionMS {
			note = note.With("keep_proofs", (time.Duration(ms) * time.Millisecond).String())
		}
	})
	s.RecordRestore(bs.Commit.FinalCall(r.caller, nil, note, r.answer), bs.Raft.AppliedIndex())
}

// Adapt converts the state in a backup to the state that the cluster continues with. A job whose witness or proof
// is on no voter fails, so that it can be submitted again.
func (bs *Service) Adapt(state []byte) ([]byte, error) {
	s, err := fsm.ReadSnapshot(bytes.NewReader(state))
	if err != nil {
		return nil, err
	}
	bs.Machine.View(func(present *fsm.State) { err = bs.mergeForRestore(s, present) })
	if err != nil {
		return nil, err
	}
	gone, err := bs.goneFiles(s)
	if err != nil {
		return nil, err
	}
	s.FailLost("a backup was restored", func(_ fsm.ArtifactKind, d fsm.Digest) bool { return !gone[d] })
	bs.Machine.View(func(present *fsm.State) { s.ExtendExpired(backup.Returning(s, present)) })
	bs.noteRestore(s)
	var b bytes.Buffer
	_, err = s.Snapshot().WriteTo(&b)
	return b.Bytes(), err
}

func (bs *Service) mergeForRestore(s, present *fsm.State) error {
	plan := backup.NewRestorePlan(s, present, bs.Authority.RootKeys())
	if err := plan.CheckOrigin(bs.restoring.otherCluster); err != nil {
		return err
	}
	return plan.MergeForRestore(s, present)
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
