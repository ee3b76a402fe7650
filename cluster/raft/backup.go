package raft

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	hraft "github.com/hashicorp/raft"
	"github.com/zeebo/blake3"

	"rpp-node/cluster/fault"
)

const (
	backupMagic       = "RPPRAFTB"
	backupVersion     = 1
	backupHeaderBytes = len(backupMagic) + 4 + 8 + 8 + 8
	backupContentsAt  = len(backupMagic) + 4 + 8 + 4
)

// Contents is the field of a backup's header that announces the files behind the state. Without it, a backup that
// is cut at the end of its state would look whole. Up to 0.6.0, its place was the upper half of the term.
type Contents uint32

const (
	// Unannounced is in a backup that ends with its state, and in every backup of a release up to 0.6.0.
	Unannounced Contents = iota
	// NeededFiles are the registered circuits, and the proofs that histories and unfinished aggregations need.
	NeededFiles
	// AllFiles are the registered circuits and all released proofs.
	AllFiles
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
	list, err := n.conf.Snapshots.List()
	if err != nil {
		return nil, nil, err
	}
	if len(list) == 0 {
		return nil, nil, ErrNothing
	}
	return n.conf.Snapshots.Open(list[0].ID)
}

// Backup writes the state as a file that Restore reads: docs/formats/raft-backup.md.
func (n *Node) Backup(ctx context.Context, w io.Writer) (index uint64, err error) {
	return n.BackupAnnouncing(ctx, w, Unannounced)
}

// BackupAnnouncing is Backup for a caller that appends files to the state.
func (n *Node) BackupAnnouncing(ctx context.Context, w io.Writer, contents Contents) (index uint64, err error) {
	meta, r, err := n.snapshot(ctx)
	if err != nil {
		return 0, err
	}
	defer r.Close()
	head := backupHeader(Position{meta.Term, meta.Index}, contents, meta.Size)
	h := blake3.New()
	both := io.MultiWriter(w, h)
	if _, err := both.Write(head); err != nil {
		return 0, err
	}
	switch size, err := io.Copy(both, io.LimitReader(r, meta.Size+1)); {
	case err != nil:
		return 0, err
	case size != meta.Size:
		return 0, fault.New(fault.CodeCorrupt, "raft: the snapshot has %d bytes, but should have %d", size, meta.Size)
	}
	_, err = w.Write(h.Sum(nil))
	return meta.Index, err
}

func backupHeader(at Position, contents Contents, stateBytes int64) []byte {
	head := []byte(backupMagic)
	head = binary.LittleEndian.AppendUint32(head, backupVersion)
	head = binary.LittleEndian.AppendUint64(head, at.Index)
	head = binary.LittleEndian.AppendUint32(head, uint32(at.Term))
	head = binary.LittleEndian.AppendUint32(head, uint32(contents))
	return binary.LittleEndian.AppendUint64(head, uint64(stateBytes))
}

// NewBackup encodes a state that includes the entries up to a position. The result announces no contents.
func NewBackup(at Position, state []byte) *Backup {
	b := slices.Concat(backupHeader(at, Unannounced, int64(len(state))), state, make([]byte, blake3Bytes))
	backup := &Backup{Index: at.Index, Term: at.Term, State: b[backupHeaderBytes:][:len(state)], Bytes: b}
	backup.Announce(Unannounced)
	return backup
}

// Restore replaces the state of the whole cluster by a backup's. The members stay those of
// this cluster. Leader only, and meant for a fresh cluster: whatever is in flight is
// ErrUncertain.
func (n *Node) Restore(ctx context.Context, r io.Reader) error {
	if n.State() != Leader {
		return n.notLeader()
	}
	meta, state, err := readBackup(r)
	if err != nil {
		return fault.New(fault.CodeBackup, "%w", err)
	}
	if err := n.checkState(state); err != nil {
		return err
	}
	if n.conf.Adapt != nil {
		if state, err = n.conf.Adapt(state); err != nil {
			return err
		}
		if err := n.checkState(state); err != nil { // Raft cannot take back a state that no voter can read.
			return err
		}
		meta.Size = int64(len(state))
	}
	_, err = n.callAndWait(ctx, true, func() answer {
		return answer{err: n.raft.Restore(meta, bytes.NewReader(state), untilDeadline(ctx)), proposed: true}
	})
	return err
}

func (n *Node) checkState(state []byte) error {
	if n.conf.CheckBackup == nil {
		return nil
	}
	if err := n.conf.CheckBackup(bytes.NewReader(state)); err != nil {
		return fault.New(fault.CodeBackup, "%w", fmt.Errorf("%w: %w", ErrBackup, err))
	}
	return nil
}

// Backup is what Node.Backup wrote, read and checked.
type Backup struct {
	Index, Term uint64
	Contents    Contents
	State       []byte // a part of Bytes
	Bytes       []byte // the header, the state and the digest
}

// Announce writes the contents into the header in b.Bytes, and updates the digest there.
func (b *Backup) Announce(c Contents) {
	b.Contents = c
	binary.LittleEndian.PutUint32(b.Bytes[backupContentsAt:], uint32(c))
	end := len(b.Bytes) - blake3Bytes
	sum := blake3.Sum256(b.Bytes[:end])
	copy(b.Bytes[end:], sum[:])
}

// ReadBackup reads what Node.Backup wrote without a cluster, and reads no further than that. It
// checks the header first. If r can seek, it also checks the size and the digest before it
// allocates memory for the state.
func ReadBackup(r io.Reader) (*Backup, error) {
	b, err := readState(r)
	if err != nil {
		return nil, fault.New(fault.CodeBackup, "%w", err)
	}
	return b, nil
}

// readBackup reads a whole file and checks it before anything is touched.
func readBackup(r io.Reader) (*hraft.SnapshotMeta, []byte, error) {
	b, err := readState(r)
	if err != nil {
		return nil, nil, err
	}
	if n, _ := io.ReadFull(r, make([]byte, 1)); n > 0 {
		return nil, nil, fmt.Errorf("%w: state: unexpected data after the %d bytes of state and their digest", ErrBackup, len(b.State))
	}
	return &hraft.SnapshotMeta{Version: hraft.SnapshotVersionMax, Index: b.Index, Term: b.Term, Size: int64(len(b.State))}, b.State, nil
}

func readState(r io.Reader) (*Backup, error) {
	head := make([]byte, backupHeaderBytes)
	if _, err := io.ReadFull(r, head); err != nil {
		return nil, fmt.Errorf("%w: header: %w", ErrBackup, err)
	}
	if string(head[:len(backupMagic)]) != backupMagic {
		return nil, fmt.Errorf("%w: magic: not a backup file", ErrBackup)
	}
	b := head[len(backupMagic):]
	if v := binary.LittleEndian.Uint32(b); v != backupVersion {
		return nil, fmt.Errorf("%w: version: %d, but this program reads version %d", ErrBackup, v, backupVersion)
	}
	index, term, size := binary.LittleEndian.Uint64(b[4:]), binary.LittleEndian.Uint32(b[12:]), binary.LittleEndian.Uint64(b[20:])
	contents := Contents(binary.LittleEndian.Uint32(head[backupContentsAt:]))
	if size > SnapshotBytesMax {
		return nil, fmt.Errorf("%w: size: %d bytes, but the limit is %d", ErrBackup, size, SnapshotBytesMax)
	}
	// From a pipe, the buffer grows with the bytes that arrive, not with the size in the header.
	whole := bytes.NewBuffer(bytes.Clone(head))
	if file, ok := r.(io.Seeker); ok {
		if start, err := file.Seek(0, io.SeekCurrent); err == nil {
			if err := copyState(io.Discard, r, head, int64(size)); err != nil {
				return nil, err
			}
			if _, err := file.Seek(start, io.SeekStart); err != nil {
				return nil, err
			}
			whole.Grow(int(size) + blake3Bytes)
		}
	}
	if err := copyState(whole, r, head, int64(size)); err != nil {
		return nil, err
	}
	return &Backup{Index: index, Term: uint64(term), Contents: contents, State: whole.Bytes()[len(head):][:size], Bytes: whole.Bytes()}, nil
}

// copyState copies the state and the digest that follow a header, and checks the digest.
func copyState(w io.Writer, r io.Reader, head []byte, size int64) error {
	h := blake3.New()
	_, _ = h.Write(head)
	var digest bytes.Buffer
	found, err := io.Copy(io.MultiWriter(w, h), io.LimitReader(r, size))
	if err == nil {
		_, err = io.Copy(io.MultiWriter(w, &digest), io.LimitReader(r, blake3Bytes))
	}
	switch found += int64(digest.Len()); {
	case err != nil:
		return fmt.Errorf("%w: state: %w", ErrBackup, err)
	case found != size+blake3Bytes:
		return fmt.Errorf("%w: state: expected %d bytes and a digest, but found %d bytes", ErrBackup, size, found)
	case !bytes.Equal(h.Sum(nil), digest.Bytes()):
		return fmt.Errorf("%w: digest: the state is damaged", ErrBackup)
	}
	return nil
}

const blake3Bytes = 32
