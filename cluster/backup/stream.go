package backup

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"

	"github.com/zeebo/blake3"
)

// stream reads the records behind the state in order, and stops at the first damage.
type stream struct {
	r     io.Reader
	sum   *blake3.Hasher
	count uint64
	end   error
}

// Proof reads the next proof or blob. It returns io.EOF at the end of an undamaged file.
//
// Deprecated: Use [File.Check], which also finds missing files, and intact files behind a damaged file.
func (f *File) Proof() (digest [32]byte, proof []byte, err error) {
	if f.stream == nil {
		f.stream = &stream{sum: blake3.New()}
		f.stream.end = f.stream.begin(f)
	}
	if f.stream.end == nil {
		digest, proof, f.stream.end = f.stream.next()
	}
	return digest, proof, f.stream.end
}

func (s *stream) begin(f *File) error {
	if !f.HasProofs {
		return io.EOF
	}
	source := f.pipe
	if f.section != nil {
		source = io.NewSectionReader(f.section, 0, f.section.Size())
	}
	s.r = io.TeeReader(bufio.NewReader(source), s.sum)
	head := make([]byte, sectionHeadBytes)
	if _, err := io.ReadFull(s.r, head); err != nil || !bytes.Equal(head, sectionHead()) {
		return damaged("unexpected data follows the state")
	}
	return nil
}

func (s *stream) next() (digest [32]byte, proof []byte, err error) {
	var size [4]byte
	if _, err := io.ReadFull(s.r, size[:]); err != nil {
		return digest, nil, cut(err)
	}
	n := binary.LittleEndian.Uint32(size[:])
	switch {
	case n == 0:
		return digest, nil, s.finish()
	case n > MaxProofBytes:
		return digest, nil, damaged("a proof has an invalid size of %d bytes", n)
	}
	if _, err := io.ReadFull(s.r, digest[:]); err != nil {
		return digest, nil, cut(err)
	}
	// What is read grows with what is there, not with what the file says.
	proof, err = io.ReadAll(io.LimitReader(s.r, int64(n)))
	switch {
	case err != nil:
		return digest, nil, err
	case len(proof) != int(n):
		return digest, nil, cut(io.ErrUnexpectedEOF)
	case blake3.Sum256(proof) != digest:
		return digest, nil, damaged("checksum mismatch in proof %d", s.count)
	}
	s.count++
	return digest, proof, nil
}

// finish reads what follows the last proof.
func (s *stream) finish() error {
	var count [8]byte
	if _, err := io.ReadFull(s.r, count[:]); err != nil {
		return cut(err)
	}
	want := s.sum.Sum(nil)
	got := make([]byte, len(want))
	if _, err := io.ReadFull(s.r, got); err != nil {
		return cut(err)
	}
	if n := binary.LittleEndian.Uint64(count[:]); n != s.count || !bytes.Equal(got, want) {
		return damaged("the file declares %d proofs, but contains %d", n, s.count)
	}
	if n, _ := io.ReadFull(s.r, count[:1]); n != 0 {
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
