package backup

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/raft"
)

// File is a backup whose state has been read.
type File struct {
	Index, Term uint64
	State       []byte // the state machine's snapshot
	Restorable  []byte // the part of the file that a running cluster restores
	HasProofs   bool   // whether any bytes follow the state

	contents raft.Contents
	section  *io.SectionReader // the bytes behind the state; nil while they are still in pipe
	pipe     io.Reader
}

// Open reads the state and checks its checksum. r must stay open while the File is in use.
func Open(r io.Reader) (*File, error) {
	state, err := raft.ReadBackup(r)
	if errors.Is(err, raft.ErrBackup) {
		refusal := fault.Of(err)
		refusal.Remedy = "use a file that 'rpp-node cluster backup' wrote; if its state is damaged, no option can help, so use another copy or an earlier backup"
		return nil, refusal
	} else if err != nil {
		return nil, err
	}
	f := &File{Index: state.Index, Term: state.Term, State: state.State, Restorable: state.Bytes, contents: state.Contents}
	f.section = rest(r)
	if f.section != nil {
		f.HasProofs = f.section.Size() > 0
		return f, nil
	}
	first, err := io.ReadAll(io.LimitReader(r, 1))
	if err != nil {
		return nil, err
	}
	f.pipe, f.HasProofs = io.MultiReader(bytes.NewReader(first), r), len(first) > 0
	return f, nil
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

// A Spool stores the rest of a backup that comes from a pipe, so that it can be read more than once.
type Spool func(io.Reader) (*io.SectionReader, error)

func spoolInMemory(r io.Reader) (*io.SectionReader, error) {
	b, err := io.ReadAll(r)
	return io.NewSectionReader(bytes.NewReader(b), 0, int64(len(b))), err
}

// drain makes f.section available.
func (f *File) drain(spool Spool) error {
	if f.section != nil {
		return nil
	}
	if spool == nil || !f.HasProofs {
		spool = spoolInMemory
	}
	section, err := spool(f.pipe)
	if err == nil {
		f.section = section
	}
	return err
}

// ErrNewer is wrapped by the error for a state that only a later release can read.
var ErrNewer = errors.New("the state comes from a later release")

// decodeState decodes a snapshot whose checksum is correct.
func decodeState(snapshot []byte) (*fsm.State, error) {
	if version := fsm.SnapshotVersion(snapshot); version > fsm.CommandVersion {
		refusal := fault.New(fault.CodeBackup, "%w: it has version %d, but this program reads versions 1 to %d", ErrNewer, version, fsm.CommandVersion)
		refusal.Remedy = "upgrade this program to the release that the cluster's voters run"
		return nil, refusal
	}
	s, err := fsm.ReadSnapshot(bytes.NewReader(snapshot))
	if err != nil {
		return nil, damaged("the state is invalid: %w", err)
	}
	return s, nil
}

func damaged(format string, args ...any) error {
	return fault.New(fault.CodeBackup, "backup: %w", fmt.Errorf(format, args...))
}
