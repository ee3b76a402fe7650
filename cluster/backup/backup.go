package backup

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/raft"
)

const (
	proofsMagic   = "RPPPROOF"
	proofsVersion = 1

	// MaxProofBytes bounds one proof, or one blob of a registered circuit.
	MaxProofBytes = 72 << 20
)

// Writer adds proofs to a backup.
type Writer struct {
	w     io.Writer
	sum   *blake3.Hasher
	count uint64
}

// NewWriter begins the proofs behind a state that has been written to w already.
func NewWriter(w io.Writer) (*Writer, error) {
	h := blake3.New()
	p := &Writer{w: io.MultiWriter(w, h), sum: h}
	_, err := p.w.Write(binary.LittleEndian.AppendUint32([]byte(proofsMagic), proofsVersion))
	return p, err
}

// Add writes a proof, or a blob of a registered circuit. The state tells which digest is which.
func (p *Writer) Add(proof []byte) error {
	if len(proof) == 0 || len(proof) > MaxProofBytes {
		return fault.New(fault.CodeBackup, "a proof has an invalid size of %d bytes", len(proof))
	}
	d := blake3.Sum256(proof)
	head := append(binary.LittleEndian.AppendUint32(nil, uint32(len(proof))), d[:]...)
	if _, err := p.w.Write(head); err != nil {
		return err
	}
	p.count++
	_, err := p.w.Write(proof)
	return err
}

// Close ends the file. It does not close w.
func (p *Writer) Close() error {
	end := binary.LittleEndian.AppendUint64(make([]byte, 4), p.count)
	if _, err := p.w.Write(end); err != nil {
		return err
	}
	_, err := p.w.Write(p.sum.Sum(nil))
	return err
}

// File is a backup that is being read.
type File struct {
	Index, Term uint64
	State       []byte // the state machine's snapshot
	Restorable  []byte // the part of the file that a running cluster restores
	HasProofs   bool

	r     io.Reader
	sum   *blake3.Hasher
	count uint64
	end   error
}

// Open reads the state and checks it. The proofs are read one by one, as they are asked for.
func Open(r io.Reader) (*File, error) {
	state, err := raft.ReadBackup(r)
	if err != nil {
		return nil, err
	}
	f := &File{Index: state.Index, Term: state.Term, State: state.State, Restorable: state.Bytes}
	b := bufio.NewReader(r)
	if _, err := b.Peek(1); errors.Is(err, io.EOF) {
		f.end = io.EOF
		return f, nil
	}
	f.sum = blake3.New()
	f.r, f.HasProofs = io.TeeReader(b, f.sum), true
	head := make([]byte, len(proofsMagic)+4)
	if _, err := io.ReadFull(f.r, head); err != nil || string(head[:len(proofsMagic)]) != proofsMagic {
		return nil, damaged("unexpected data follows the state")
	}
	if v := binary.LittleEndian.Uint32(head[len(proofsMagic):]); v != proofsVersion {
		return nil, damaged("the proofs have format version %d, but this program reads version %d", v, proofsVersion)
	}
	return f, nil
}

// Proof reads the next proof; io.EOF says that there is none, and that all were whole.
func (f *File) Proof() (digest [32]byte, proof []byte, err error) {
	if f.end == nil {
		digest, proof, f.end = f.next()
	}
	return digest, proof, f.end
}

func (f *File) next() (digest [32]byte, proof []byte, err error) {
	var size [4]byte
	if _, err := io.ReadFull(f.r, size[:]); err != nil {
		return digest, nil, cut(err)
	}
	n := binary.LittleEndian.Uint32(size[:])
	switch {
	case n == 0:
		return digest, nil, f.finish()
	case n > MaxProofBytes:
		return digest, nil, damaged("a proof has an invalid size of %d bytes", n)
	}
	if _, err := io.ReadFull(f.r, digest[:]); err != nil {
		return digest, nil, cut(err)
	}
	// What is read grows with what is there, not with what the file says.
	proof, err = io.ReadAll(io.LimitReader(f.r, int64(n)))
	switch {
	case err != nil:
		return digest, nil, err
	case len(proof) != int(n):
		return digest, nil, cut(io.ErrUnexpectedEOF)
	case blake3.Sum256(proof) != digest:
		return digest, nil, damaged("checksum mismatch in proof %d", f.count)
	}
	f.count++
	return digest, proof, nil
}

// finish reads what follows the last proof.
func (f *File) finish() error {
	var count [8]byte
	if _, err := io.ReadFull(f.r, count[:]); err != nil {
		return cut(err)
	}
	want := f.sum.Sum(nil)
	got := make([]byte, len(want))
	if _, err := io.ReadFull(f.r, got); err != nil {
		return cut(err)
	}
	if n := binary.LittleEndian.Uint64(count[:]); n != f.count || !bytes.Equal(got, want) {
		return damaged("the file declares %d proofs, but contains %d", n, f.count)
	}
	if n, _ := io.ReadFull(f.r, count[:1]); n != 0 {
		return damaged("unexpected data after the end of the backup")
	}
	return io.EOF
}

func cut(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return damaged("the file is truncated")
	}
	return err
}

func damaged(format string, args ...any) error {
	return fault.New(fault.CodeBackup, "backup: %w", fmt.Errorf(format, args...))
}
