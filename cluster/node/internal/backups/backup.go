package backups

import (
	"bufio"
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/state/fsm"
)

// Service implements the snapshot, backup and restore calls of ClusterService.
type Service struct {
	Self      *self.Self
	Machine   *fsm.Machine
	Raft      *raft.Node
	Retention *storage.Retention
	Stores    *storage.Stores
	Access    self.Approver
	Authority Authority
	Commit    *commit.Log
	Peers     Peers
	Recorder  self.Recorder
	Replica   Replica

	// Copies has room for one element. A call occupies it while it holds a state beside the voter's own, because a
	// voter's memory suffices for two full states, but not for three.
	Copies chan struct{}

	offered offered
}

// reserveCopy waits until no other call holds a copy of the state.
func (bs *Service) reserveCopy(ctx context.Context) (release func(), _ error) {
	select {
	case bs.Copies <- struct{}{}:
		return func() { <-bs.Copies }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// Snapshot takes a Raft snapshot on this node.
func (bs *Service) Snapshot(ctx context.Context, caller api.Caller, _ *rppv1.SnapshotRequest) (*rppv1.SnapshotResponse, error) {
	index, size, err := bs.Raft.Snapshot(ctx)
	if err != nil {
		return nil, err
	}
	bs.Recorder.Record(caller, "raft.snapshot", fmt.Sprint(index))
	return &rppv1.SnapshotResponse{Node: bs.Self.Name, Index: index, Bytes: uint64(size)}, nil
}

// Backup streams a backup of the replicated state. The last message carries the BLAKE3 digest of the backup.
// A request that names a blob of a registered circuit gets that blob instead.
func (bs *Service) Backup(ctx context.Context, caller api.Caller, req *rppv1.BackupRequest, send func(*rppv1.BackupResponse) error) error {
	if len(req.CircuitBlob) != 0 {
		return bs.backupCircuitBlob(ctx, caller, req.CircuitBlob, send)
	}
	contents := raft.Contents(req.Contents)
	if contents > raft.AllFiles {
		return fault.New(fault.CodeField, "contents: is %d, but must be at most %d", contents, raft.AllFiles)
	}
	// A leader that was deposed and does not know it yet lacks the jobs that its successor has accepted.
	if err := bs.Commit.Linearize(ctx); err != nil {
		return err
	}
	bs.Authority.RecordRoots(ctx)
	if contents == raft.NeededFiles && !bs.needsFiles() {
		contents = raft.Unannounced
	}
	sum := blake3.New()
	w := newSender(func(b []byte) error {
		sum.Write(b)
		return send(&rppv1.BackupResponse{Data: b})
	})
	index, err := bs.Raft.Backup(ctx, w, contents)
	if err == nil {
		err = w.Flush()
	}
	if err != nil {
		return err
	}
	action := "cluster.backup"
	if req.Preview {
		action = "restore.preview"
	}
	bs.Recorder.Record(caller, action, fmt.Sprint(index), "digest", hex.EncodeToString(sum.Sum(nil)))
	return send(&rppv1.BackupResponse{Digest: sum.Sum(nil), Voter: bs.Self.Name})
}

// RecordBackup stores the time of a complete backup in the replicated state, where it survives elections and restarts.
func (bs *Service) RecordBackup(ctx context.Context, caller api.Caller, req *rppv1.RecordBackupRequest) (*rppv1.RecordBackupResponse, error) {
	takenMS := min(req.TakenMs, bs.Self.Now().UnixMilli()) // A time in the future would silence the alert.
	if _, err := bs.Commit.ProposeAs(ctx, commit.Actor(caller), fsm.NewRecordBackup(takenMS, req.AllProofs)); err != nil {
		return nil, err
	}
	bs.Self.Log.Info("a backup is complete", "all_proofs", req.AllProofs)
	return &rppv1.RecordBackupResponse{}, nil
}

// needsFiles reports whether files follow the state even in a backup without all proofs.
func (bs *Service) needsFiles() (needs bool) {
	bs.Machine.View(func(s *fsm.State) { needs = len(s.Circuits("")) > 0 || len(s.NeededProofs()) > 0 })
	return needs
}

func (bs *Service) backupCircuitBlob(ctx context.Context, caller api.Caller, digest []byte, send func(*rppv1.BackupResponse) error) error {
	if len(digest) != len(fsm.Digest{}) {
		return fault.New(fault.CodeField, "circuit_blob: has %d bytes, but must have %d", len(digest), len(fsm.Digest{}))
	}
	blob, err := bs.Replica.CircuitBlob(ctx, fsm.Digest(digest))
	if err != nil {
		return err
	}
	bs.Recorder.Record(caller, "cluster.backup", "circuit", "digest", hex.EncodeToString(digest))
	for chunk := range slices.Chunk(blob, backupChunkBytes) {
		if err := send(&rppv1.BackupResponse{Data: chunk}); err != nil {
			return err
		}
	}
	return send(&rppv1.BackupResponse{Digest: digest})
}

// newSender returns a writer that sends its input in messages of at most backupChunkBytes. send must not keep its argument.
func newSender(send func([]byte) error) *bufio.Writer {
	return bufio.NewWriterSize(chunker(send), backupChunkBytes)
}

type chunker func([]byte) error

// Write implements io.Writer.
func (send chunker) Write(p []byte) (int, error) {
	for chunk := range slices.Chunk(p, backupChunkBytes) {
		if err := send(chunk); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}
