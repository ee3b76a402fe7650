package fileio

import (
	"fmt"
	"io"

	"golang.org/x/sys/unix"

	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/prover/definition"
)

// stream keeps what has been read of a file in memory. It reads only as far as it is asked to.
type stream struct {
	source io.Reader
	kept   []byte
	ended  bool
}

// fill reads until n bytes are kept, or the file has ended.
func (s *stream) fill(n int64) error {
	if s.ended || n <= int64(len(s.kept)) {
		return nil
	}
	if err := checkMemory(n, host.AvailableMemory); err != nil {
		return err
	}
	s.kept = append(make([]byte, 0, n), s.kept...)
	for int64(len(s.kept)) < n {
		got, err := s.source.Read(s.kept[len(s.kept):n])
		s.kept = s.kept[:len(s.kept)+got]
		if s.ended = err == io.EOF; s.ended {
			return nil
		} else if err != nil {
			return err
		}
	}
	return nil
}

// fillGradually is fill for a file that is probably much shorter than n.
func (s *stream) fillGradually(n int64) (err error) {
	for err == nil && !s.ended && int64(len(s.kept)) < n {
		next := max(2*int64(len(s.kept)), 4*HeadBytes)
		if next > n/4*3 { // A last small step would copy everything once more.
			next = n
		}
		err = s.fill(next)
	}
	return err
}

// ReadAt implements io.ReaderAt, but is not safe for concurrent use.
func (s *stream) ReadAt(p []byte, offset int64) (int, error) {
	if end := offset + int64(len(p)); !s.ended && end > int64(len(s.kept)) {
		if err := checkMemoryToDecode(end); err != nil {
			return 0, err
		}
		if err := s.fill(end); err != nil {
			return 0, err
		}
	}
	n := copy(p, s.kept[min(offset, int64(len(s.kept))):])
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

const (
	// largeBytes is the size from which memory is checked before it is allocated.
	largeBytes = 16 << 20
	// heapSlackBytes is the address space that the Go runtime may reserve beyond an allocation.
	heapSlackBytes = 128 << 20
)

// checkMemoryToDecode returns an error if the address space is too small for the copies that a decoder makes of the
// fields in the first n bytes of a file.
func checkMemoryToDecode(n int64) error {
	const copies = 4
	return checkMemory(copies*min(n, definition.MaxStatementBytes), func() int64 { return 0 })
}

// checkMemory returns an error if n bytes cannot be allocated, because the Go runtime would end the program. memory
// returns the bytes that the machine has for it, or 0 if that is not known.
func checkMemory(n int64, memory func() int64) error {
	if n < largeBytes {
		return nil
	}
	// The trial mapping is never touched. It finds the limits on the address space and on committed memory.
	if has := memory(); has == 0 || n <= has {
		if trial, err := unix.Mmap(-1, 0, int(n+heapSlackBytes), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON); err == nil {
			return unix.Munmap(trial)
		}
	}
	return fmt.Errorf("%w: reading the file needs %d MiB of memory, which this process cannot get", definition.ErrTooLarge, n>>20)
}
