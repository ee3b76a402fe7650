package backup

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

// File is a backup whose state has the right checksum.
type File struct {
	raft.BackupHeader
	HasProofs bool // whether any bytes follow the state

	encoded *io.SectionReader // the header, the state and their digest
	digest  fsm.Digest        // of encoded
	section *io.SectionReader // the bytes behind the state; nil while they are still in pipe
	pipe    io.Reader
	spool   Spool
}

// A Spool stores a part of a backup that comes from a pipe, so that it can be read more than once.
type Spool func(io.Reader) (*io.SectionReader, error)

func spoolInMemory(r io.Reader) (*io.SectionReader, error) {
	b, err := io.ReadAll(r)
	return io.NewSectionReader(bytes.NewReader(b), 0, int64(len(b))), err
}

// Open is like OpenSpooling, but keeps a backup from a pipe in memory.
func Open(r io.Reader) (*File, error) { return OpenSpooling(r, spoolInMemory) }

// OpenSpooling checks the checksum of the state, without decoding the state. r must stay open while the File is in use.
func OpenSpooling(r io.Reader, spool Spool) (*File, error) {
	f := &File{spool: spool}
	err := f.locate(r)
	if err == nil {
		f.digest, err = checksum(f.Restorable())
	}
	switch {
	case errors.Is(err, raft.ErrBackup):
		refusal := fault.Of(err)
		refusal.Remedy = "use a file that 'rpp-node cluster backup' wrote; if its state is damaged, no option can help, so use another copy or an earlier backup"
		return nil, refusal
	case err != nil:
		return nil, err
	}
	return f, nil
}

// locate reads the header, and finds the state and the bytes behind it.
func (f *File) locate(r io.Reader) error {
	whole := rest(r)
	if whole != nil {
		r = whole
	}
	var head bytes.Buffer
	state, err := raft.OpenBackup(io.TeeReader(r, &head))
	if err != nil {
		return err
	}
	f.BackupHeader = state.BackupHeader
	end := f.EncodedBytes()
	if whole != nil {
		f.encoded = io.NewSectionReader(whole, 0, end)
		f.section = io.NewSectionReader(whole, end, max(0, whole.Size()-end))
		f.HasProofs = f.section.Size() > 0
		return nil
	}
	f.encoded, err = f.spool(io.LimitReader(io.MultiReader(&head, r), end))
	if err != nil {
		return err
	}
	first, err := io.ReadAll(io.LimitReader(r, 1))
	f.pipe = io.MultiReader(bytes.NewReader(first), r)
	f.HasProofs = len(first) > 0
	return err
}

func checksum(r io.Reader) (fsm.Digest, error) {
	state, err := raft.OpenBackup(r)
	if err != nil {
		return fsm.Digest{}, err
	}
	return state.Finish()
}

// Restorable returns a new reader of the part of the file that a running cluster restores.
func (f *File) Restorable() *io.SectionReader {
	return io.NewSectionReader(f.encoded, 0, f.encoded.Size())
}

// rest returns the unread part of r, or nil if r has no random access.
func rest(r io.Reader) *io.SectionReader {
	file, ok := r.(interface {
		io.ReaderAt
		io.Seeker
	})
	if !ok {
		return nil
	}
	start, err := file.Seek(0, io.SeekCurrent)
	if err != nil {
		return nil
	}
	end, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return nil
	}
	return io.NewSectionReader(file, start, end-start)
}

// drain makes f.section available.
func (f *File) drain() error {
	if f.section != nil {
		return nil
	}
	section, err := f.spool(f.pipe)
	if err == nil {
		f.section = section
	}
	return err
}

// decode reads the state again, and decodes it. It shares memory with the known jobs.
func (f *File) decode(known fsm.Records) (*fsm.State, error) {
	decoded, err := Decode(f.Restorable(), known)
	switch {
	case err != nil:
		return nil, err
	case decoded.Digest != f.digest:
		return nil, damaged("the state has changed since it was checked")
	}
	return decoded.State, nil
}

// Decoded is the state of a backup.
type Decoded struct {
	raft.BackupHeader
	State  *fsm.State
	Digest fsm.Digest // of the header, the state and their checksum
}

// ErrNewer is wrapped by the error for a state that only a later release can read.
var ErrNewer = errors.New("the state comes from a later release")

// Decode decodes the state of a backup while it reads it, and checks its checksum. It reads no further than that, and
// verifies no receipts. The state shares memory with the known jobs.
func Decode(r io.Reader, known fsm.Records) (*Decoded, error) {
	source, err := raft.OpenBackup(r)
	if err != nil {
		return nil, err
	}
	state, decodeErr := decodeState(bufio.NewReader(source), known)
	digest, err := source.Finish()
	switch {
	case err != nil: // Damage also explains why a state cannot be decoded.
		return nil, err
	case decodeErr != nil:
		return nil, decodeErr
	}
	return &Decoded{BackupHeader: source.BackupHeader, State: state, Digest: digest}, nil
}

func decodeState(r *bufio.Reader, known fsm.Records) (*fsm.State, error) {
	start, _ := r.Peek(fsm.SnapshotVersionBytes) // The decoder reports a state that is shorter.
	if err := checkVersion(start); err != nil {
		return nil, err
	}
	s, err := fsm.ReadSnapshotBeside(r, known)
	if err != nil {
		return nil, damaged("the state is invalid: %w", err)
	}
	return s, nil
}

// checkVersion refuses the start of a state that only a later release can read.
func checkVersion(start []byte) error {
	version := fsm.SnapshotVersion(start)
	if version <= fsm.CommandVersion {
		return nil
	}
	refusal := fault.New(fault.CodeBackup, "%w: it has version %d, but this program reads versions 1 to %d", ErrNewer, version, fsm.CommandVersion)
	refusal.Remedy = "upgrade this program to the release that the cluster's voters run"
	return refusal
}

func damaged(format string, args ...any) error {
	return fault.New(fault.CodeBackup, "backup: %w", fmt.Errorf(format, args...))
}
