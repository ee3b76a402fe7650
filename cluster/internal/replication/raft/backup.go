package raft

import (
	"bufio"
	"context"
	"errors"
	"io"

	hraft "github.com/hashicorp/raft"
)

// Snapshot writes the Machine's state to the snapshot store now, whatever the threshold, and
// returns the index that it holds and its size.
func (n *Node) Snapshot(ctx context.Context) (index uint64, sizeBytes int64, err error) {
	meta, r, err := n.snapshot(ctx)
	if err != nil {
		return 0, 0, err
	}
	return meta.Index, meta.Size, r.Close()
}

func (n *Node) snapshot(ctx context.Context) (*hraft.SnapshotMeta, io.ReadCloser, error) {
	type opened struct {
		meta *hraft.SnapshotMeta
		r    io.ReadCloser
	}
	a, err := n.callAndWait(ctx, false, func() answer {
		var o opened
		f := n.raft.Snapshot()
		err := f.Error()
		switch {
		case err == nil:
			o.meta, o.r, err = f.Open()
		case errors.Is(err, hraft.ErrNothingNewToSnapshot):
			// Nothing was applied since the start: the newest snapshot is the state.
			o.meta, o.r, err = n.newest()
		}
		return answer{value: o, err: err}
	})
	if err != nil {
		return nil, nil, err
	}
	o := a.value.(opened)
	return o.meta, o.r, nil
}

func (n *Node) newest() (*hraft.SnapshotMeta, io.ReadCloser, error) {
	meta, err := newestSnapshot(n.conf.Snapshots)
	if err != nil {
		return nil, nil, err
	}
	if meta == nil {
		return nil, nil, ErrNothing
	}
	return n.conf.Snapshots.Open(meta.ID)
}

// Backup writes the state with WriteBackup, and returns its index. contents announces the files that the caller appends.
func (n *Node) Backup(ctx context.Context, w io.Writer, contents Contents) (index uint64, err error) {
	meta, r, err := n.snapshot(ctx)
	if err != nil {
		return 0, err
	}
	defer r.Close()
	header := BackupHeader{Position: positionOf(meta), Contents: contents, StateBytes: meta.Size}
	_, err = WriteBackup(w, header, bufio.NewReader(r))
	return meta.Index, err
}

// Restore replaces the state of the whole cluster with a state that includes the entries up to index. The members stay
// those of this cluster. Only the leader can restore, and whatever is in flight is ErrUncertain.
//
// The caller must have checked that Config.CheckSnapshot would accept the state, because Raft cannot take it back. The
// state is written twice, first to learn its size, so that its encoding is never in memory.
func (n *Node) Restore(ctx context.Context, index uint64, state io.WriterTo) error {
	if n.State() != Leader {
		return n.notLeader()
	}
	size, err := state.WriteTo(io.Discard)
	switch {
	case err != nil:
		return badBackup("state: %w", err)
	case size > SnapshotBytesMax:
		return badBackup("size: %d bytes, but the limit is %d", size, SnapshotBytesMax)
	}
	r, w := io.Pipe()
	defer r.Close()
	go func() {
		_, err := state.WriteTo(w)
		_ = w.CloseWithError(err) // It never fails.
	}()
	meta := &hraft.SnapshotMeta{Version: hraft.SnapshotVersionMax, Index: index, Size: size}
	_, err = n.callAndWait(ctx, true, func() answer {
		return answer{err: n.raft.Restore(meta, r, untilDeadline(ctx)), proposed: true}
	})
	return err
}
