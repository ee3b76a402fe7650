package raft

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/fault"
)

// This file encodes the part of a backup that has the state: docs/formats/raft-backup.md.

const (
	backupMagic   = "RPPRAFTB"
	backupVersion = 1

	// BackupHeaderBytes is the size of a backup's header.
	BackupHeaderBytes = len(backupMagic) + 4 + 8 + 8 + 8
	blake3Bytes       = 32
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

// BackupHeader describes the state of a backup.
type BackupHeader struct {
	Position   // of the last entry in the state
	Contents   Contents
	StateBytes int64
}

// EncodedBytes returns the size of the header, the state and their digest.
func (h BackupHeader) EncodedBytes() int64 {
	return int64(BackupHeaderBytes) + h.StateBytes + blake3Bytes
}

func (h BackupHeader) encode() []byte {
	head := []byte(backupMagic)
	head = binary.LittleEndian.AppendUint32(head, backupVersion)
	head = binary.LittleEndian.AppendUint64(head, h.Index)
	head = binary.LittleEndian.AppendUint32(head, uint32(h.Term))
	head = binary.LittleEndian.AppendUint32(head, uint32(h.Contents))
	return binary.LittleEndian.AppendUint64(head, uint64(h.StateBytes))
}

func decodeBackupHeader(head []byte) (BackupHeader, error) {
	b, ok := bytes.CutPrefix(head, []byte(backupMagic))
	if !ok {
		return BackupHeader{}, badBackup("magic: not a backup file")
	}
	if v := binary.LittleEndian.Uint32(b); v != backupVersion {
		return BackupHeader{}, badBackup("version: %d, but this program reads version %d", v, backupVersion)
	}
	size := binary.LittleEndian.Uint64(b[20:])
	if size > SnapshotBytesMax {
		return BackupHeader{}, badBackup("size: %d bytes, but the limit is %d", size, SnapshotBytesMax)
	}
	return BackupHeader{
		Position:   Position{Index: binary.LittleEndian.Uint64(b[4:]), Term: uint64(binary.LittleEndian.Uint32(b[12:]))},
		Contents:   Contents(binary.LittleEndian.Uint32(b[16:])),
		StateBytes: int64(size),
	}, nil
}

func badBackup(format string, args ...any) error {
	why := fmt.Errorf("%w: %w", ErrBackup, fmt.Errorf(format, args...))
	return fault.New(fault.CodeBackup, "%w", why)
}

// WriteBackup writes a header, a state and their digest. It returns the digest of all that it has written.
func WriteBackup(w io.Writer, h BackupHeader, state io.WriterTo) (sum [blake3Bytes]byte, _ error) {
	if h.StateBytes > SnapshotBytesMax { // No reader would accept the file.
		return sum, badBackup("size: %d bytes, but the limit is %d", h.StateBytes, SnapshotBytesMax)
	}
	hash := blake3.New()
	both := io.MultiWriter(w, hash)
	if _, err := both.Write(h.encode()); err != nil {
		return sum, err
	}
	switch size, err := state.WriteTo(both); {
	case err != nil:
		return sum, err
	case size != h.StateBytes:
		return sum, fault.New(fault.CodeCorrupt, "raft: the snapshot has %d bytes, but should have %d", size, h.StateBytes)
	}
	_, err := both.Write(hash.Sum(nil))
	hash.Sum(sum[:0])
	return sum, err
}

// BackupReader reads the state of a backup as a stream. It returns io.EOF only after it has checked the digest, so a
// caller must read to the end before it relies on the state.
type BackupReader struct {
	BackupHeader

	source io.Reader
	hash   *blake3.Hasher
	read   int64 // the bytes behind the header
	err    error // what every further Read returns
}

// OpenBackup reads and checks the header of a backup. The result reads no further than the digest of the state.
func OpenBackup(r io.Reader) (*BackupReader, error) {
	hash := blake3.New()
	source := io.TeeReader(r, hash)
	head := make([]byte, BackupHeaderBytes)
	if _, err := io.ReadFull(source, head); err != nil {
		return nil, badBackup("header: %w", err)
	}
	h, err := decodeBackupHeader(head)
	if err != nil {
		return nil, err
	}
	return &BackupReader{BackupHeader: h, source: source, hash: hash}, nil
}

// Read implements io.Reader.
func (b *BackupReader) Read(p []byte) (int, error) {
	if b.err == nil && b.read == b.StateBytes {
		b.err = b.checkDigest()
	}
	if b.err != nil {
		return 0, b.err
	}
	n, err := b.source.Read(p[:min(int64(len(p)), b.StateBytes-b.read)])
	b.read += int64(n)
	if err != nil {
		b.err = b.explain(err)
	}
	return n, b.err
}

// checkDigest reads the digest behind the state, and returns io.EOF if it is right.
func (b *BackupReader) checkDigest() error {
	want := b.hash.Sum(nil)
	got := make([]byte, blake3Bytes)
	n, err := io.ReadFull(b.source, got)
	b.read += int64(n)
	switch {
	case err != nil:
		return b.explain(err)
	case !bytes.Equal(got, want):
		return badBackup("digest: the state is damaged")
	}
	return io.EOF
}

func (b *BackupReader) explain(err error) error {
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return badBackup("state: expected %d bytes and a digest, but found %d bytes", b.StateBytes, b.read)
	}
	return badBackup("state: %w", err)
}

// Finish reads the rest of the state, and checks it. It returns the digest that WriteBackup has returned.
func (b *BackupReader) Finish() (sum [blake3Bytes]byte, _ error) {
	_, err := io.Copy(io.Discard, b)
	b.hash.Sum(sum[:0])
	return sum, err
}

// Backup is the header and the encoded state of a backup in memory, for a state that is not decoded.
type Backup struct {
	BackupHeader
	State []byte // a part of Bytes
	Bytes []byte // the header, the state and the digest
}

// NewBackup encodes a state that includes the entries up to a position. The result announces no contents.
func NewBackup(at Position, state []byte) *Backup {
	b := &Backup{BackupHeader: BackupHeader{Position: at, StateBytes: int64(len(state))}}
	b.Bytes = make([]byte, b.EncodedBytes())
	b.State = b.Bytes[BackupHeaderBytes:][:len(state)]
	copy(b.State, state)
	b.Announce(Unannounced)
	return b
}

// Announce writes the header with the given contents into b.Bytes, and updates the digest there.
func (b *Backup) Announce(c Contents) {
	b.Contents = c
	copy(b.Bytes, b.encode())
	end := len(b.Bytes) - blake3Bytes
	sum := blake3.Sum256(b.Bytes[:end])
	copy(b.Bytes[end:], sum[:])
}

// ReadBackup reads what WriteBackup wrote, and no more. Its memory grows with the bytes that arrive, and not with the
// size in the header.
func ReadBackup(r io.Reader) (*Backup, error) {
	source, err := OpenBackup(r)
	if err != nil {
		return nil, err
	}
	state, err := io.ReadAll(source)
	if err != nil {
		return nil, err
	}
	b := NewBackup(source.Position, state)
	b.Announce(source.Contents)
	return b, nil
}
