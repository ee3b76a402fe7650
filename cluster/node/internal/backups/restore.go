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
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
)

// Restore receives a backup and replaces the replicated state with it. Under dual control, it needs approval.
func (bs *Service) Restore(ctx context.Context, caller api.Caller, receive func() (*rppv1.RestoreRequest, error)) (*rppv1.RestoreResponse, error) {
	first, err := receive()
	if err != nil {
		return nil, err
	}
	release, err := bs.reserveCopy(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	b, err := bs.receiveState(first, receive)
	if err != nil {
		return nil, err
	}
	if caller.Request != [32]byte{} { // The same ID with another backup is another request.
		caller.Request = fsm.DigestOf(slices.Concat(caller.Request[:], first.Digest))
	}
	resp, err := bs.replaceState(ctx, b.Index, b.State, restoring{caller: caller, digest: first.Digest, otherCluster: first.OtherCluster})
	if stored := new(rppv1.RestoreResponse); fault.Is(err, fault.CodeNoQuorum) && bs.Commit.Recall(caller, stored) && bs.Raft.Barrier(ctx) == nil {
		stored.Index = bs.Raft.AppliedIndex()
		return stored, nil
	}
	return resp, err
}

// receiveState decodes and verifies the state of a backup. The cluster goes on working meanwhile.
func (bs *Service) receiveState(first *rppv1.RestoreRequest, receive func() (*rppv1.RestoreRequest, error)) (*backup.Decoded, error) {
	r := &receiver{pending: first.Data, receive: receive}
	b, err := backup.Decode(r, bs.Machine.Records())
	if err != nil {
		return nil, cmp.Or(r.failed, err)
	}
	if uint64(b.EncodedBytes()) != first.Size || !bytes.Equal(b.Digest[:], first.Digest) {
		return nil, fault.New(fault.CodeBackup, "the backup does not match its digest; it was damaged in transit")
	}
	if err := bs.Machine.CheckForeign(b.State); err != nil {
		return nil, errUnusable(err)
	}
	return b, nil
}

func errUnusable(why error) error { return fault.New(fault.CodeBackup, "%v: %w", raft.ErrBackup, why) }

// restoring describes a call of Restore.
type restoring struct {
	caller       api.Caller
	digest       []byte
	otherCluster bool // the caller accepts the backup of another cluster
}

func (bs *Service) replaceState(ctx context.Context, index uint64, state *fsm.State, r restoring) (*rppv1.RestoreResponse, error) {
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
	if err := bs.adapt(state, r.otherCluster); err != nil {
		return nil, err
	}
	resp := bs.noteRestore(state, r)
	if err := fsm.CheckEdited(state); err != nil {
		return nil, errUnusable(err)
	}
	// Nothing refers to the state after this call has written it, so the voter never holds three states.
	if err := bs.Raft.Restore(ctx, index, state.Snapshot()); err != nil {
		return nil, err // Raft's error distinguishes an invalid backup from lost leadership
	}
	resp.Index = bs.Raft.AppliedIndex()
	return resp, nil
}

// noteRestore puts the answer and the audit record of the restore into the new state, and returns the answer.
func (bs *Service) noteRestore(s *fsm.State, r restoring) *rppv1.RestoreResponse {
	count := s.Counters()
	answer := &rppv1.RestoreResponse{Jobs: uint32(count.Live + count.Finished), Lost: uint32(s.LostJobs())}
	note := fsm.NewAuditNote("cluster.restore", hex.EncodeToString(r.digest), "lost", fmt.Sprint(answer.Lost))
	bs.Machine.View(func(present *fsm.State) {
		if ms := s.Configuration().RetentionMS; ms != present.Configuration().RetentionMS {
			note = note.With("keep_proofs", (time.Duration(ms) * time.Millisecond).String())
		}
	})
	s.RecordRestore(bs.Commit.FinalCall(r.caller, nil, note, answer), bs.Raft.AppliedIndex())
	return answer
}

// adapt converts the state in a backup to the state that the cluster continues with. A job whose witness or proof
// is on no voter fails, so that it can be submitted again.
func (bs *Service) adapt(s *fsm.State, otherCluster bool) (err error) {
	bs.Machine.View(func(present *fsm.State) { err = bs.mergeForRestore(s, present, otherCluster) })
	if err != nil {
		return err
	}
	gone, err := bs.goneFiles(s)
	if err != nil {
		return err
	}
	s.FailLost("a backup was restored", func(_ fsm.ArtifactKind, d fsm.Digest) bool { return !gone[d] })
	bs.Machine.View(func(present *fsm.State) { s.ExtendExpired(backup.Returning(s, present)) })
	return nil
}

func (bs *Service) mergeForRestore(s, present *fsm.State, otherCluster bool) error {
	plan := backup.NewRestorePlan(s, present, bs.Authority.RootKeys())
	if err := plan.CheckOrigin(otherCluster); err != nil {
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
