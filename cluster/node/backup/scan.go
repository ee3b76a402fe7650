package backup

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/state/fsm"
)

const (
	// bufferBytes is the size of one read.
	bufferBytes = 256 << 10
	// maxDamage bounds the list of damaged places.
	maxDamage = 100
)

// Damage is a place at which a backup differs from the file that was written.
type Damage struct {
	Offset  int64 // in the file, of the beginning of the damaged part
	Problem string
}

// scanner walks over the records behind the state, and marks the items that it finds intact.
//
// A record states its size and its digest, and so does the state. Either field therefore identifies a record whose other
// field is damaged. If both are damaged, the scanner searches for the next record header that the state confirms.
type scanner struct {
	section  *io.SectionReader
	base     int64 // the offset of section in the file
	items    map[fsm.Digest]*Item
	progress func(done int64)

	// budget is the number of bytes that may still be read in vain. A tenant can fill a circuit's blob with false record
	// headers, which would otherwise make the search quadratic.
	budget  int64
	buffer  []byte
	sum     *blake3.Hasher // of the section; valid only while there is no damage
	records uint64
	damage  []Damage
	err     error // the first error of a read
}

// scan returns the damaged places of a section that begins at the offset base of its file.
func scan(section *io.SectionReader, base int64, items map[fsm.Digest]*Item, progress func(done int64)) ([]Damage, error) {
	s := &scanner{
		section: section, base: base, items: items, progress: progress,
		budget: 3*section.Size() + 4*MaxProofBytes, buffer: make([]byte, min(bufferBytes, section.Size())), sum: blake3.New(),
	}
	head := s.read(0, sectionHeadBytes)
	if len(head) == int(sectionHeadBytes) && !bytes.Equal(head, sectionHead()) {
		s.report(0, "the header of the proofs is damaged, or has an unknown version")
	}
	_, _ = s.sum.Write(head)
	for at, more := sectionHeadBytes, true; more && s.err == nil; {
		at, more = s.step(at)
	}
	return s.damage, s.err
}

func (s *scanner) report(at int64, format string, args ...any) {
	if len(s.damage) < maxDamage {
		s.damage = append(s.damage, Damage{Offset: s.base + at, Problem: fmt.Sprintf(format, args...)})
	}
}

// read returns n bytes, or fewer at the end of the file. They are valid until the next read.
func (s *scanner) read(at, n int64) []byte {
	b := s.buffer[:max(0, min(n, int64(len(s.buffer)), s.section.Size()-at))]
	if got, err := s.section.ReadAt(b, at); got < len(b) && s.err == nil {
		s.err = fmt.Errorf("reading the backup at offset %d: %w", s.base+at+int64(got), err)
	}
	return b
}

// header is the beginning of a record.
type header [recordHeadBytes]byte

func (h *header) size() int64        { return int64(binary.LittleEndian.Uint32(h[:])) }
func (h *header) digest() fsm.Digest { return fsm.Digest(h[4:]) }

// step reads the record or the trailer at an offset, and returns the offset of the next record.
func (s *scanner) step(at int64) (next int64, more bool) {
	b := s.read(at, recordHeadBytes)
	if len(b) < recordHeadBytes {
		return s.truncated()
	}
	h := header(b)
	if size, ok := s.record(at, &h); ok {
		s.records++
		return at + recordHeadBytes + size, true
	}
	item := s.items[h.digest()]
	if item == nil && s.trailer(at, &h) {
		return 0, false
	}
	next = at + recordHeadBytes + h.size()
	if item != nil {
		next = at + recordHeadBytes + item.Bytes
	}
	if !s.beginsRecord(next) && !s.beginsTrailer(next) {
		next = s.search(at + 1)
	}
	switch {
	case s.budget < 0:
		s.report(at, "the rest of the file is too damaged to be searched")
		return 0, false
	case next < 0:
		return s.truncated()
	case item != nil:
		s.report(at, "the file with digest %s does not match that digest", item.Digest)
	default:
		s.report(at, "%d bytes are unreadable", next-at)
	}
	return next, true
}

func (s *scanner) truncated() (next int64, more bool) {
	s.report(s.section.Size(), "the file is truncated, or its end is overwritten")
	return 0, false
}

// record looks for an intact file behind a header, and returns its size.
func (s *scanner) record(at int64, h *header) (size int64, ok bool) {
	sizes := []int64{h.size()}
	if item := s.items[h.digest()]; item != nil && item.Bytes != h.size() {
		sizes = []int64{item.Bytes, h.size()}
	}
	body := at + recordHeadBytes
	for _, size := range sizes {
		if size <= 0 || size > MaxProofBytes || size > s.section.Size()-body {
			continue
		}
		digest := s.hash(body, size, h)
		switch item := s.items[digest]; {
		case item != nil:
			item.intact = true
			item.offset = body
			item.Bytes = size
			if size != h.size() || digest != h.digest() {
				s.report(at, "the header of the file with digest %s is damaged, but that file is intact", digest)
			}
			return size, true
		case digest == h.digest():
			s.report(at, "the state does not refer to the file with digest %s", digest)
			return size, true
		}
		s.budget -= size
	}
	return 0, false
}

// hash returns the digest of a part of the section. If the part is the body that h declares, it also goes into s.sum.
func (s *scanner) hash(at, size int64, h *header) fsm.Digest {
	digest := blake3.New()
	var w io.Writer = digest
	if size == h.size() && len(s.damage) == 0 {
		_, _ = s.sum.Write(h[:])
		w = io.MultiWriter(digest, s.sum)
	}
	for end := at + size; at < end && s.err == nil; {
		n, _ := w.Write(s.read(at, end-at))
		at += int64(n)
		s.progress(at)
	}
	return fsm.Digest(digest.Sum(nil))
}

// trailer reports whether the trailer is at an offset, and checks it if so.
func (s *scanner) trailer(at int64, h *header) bool {
	want := trailerHead(s.records)
	left := s.section.Size() - at
	if left != trailerBytes && (s.records == 0 && left > trailerBytes || !bytes.HasPrefix(h[:], want)) {
		return false
	}
	_, _ = s.sum.Write(want)
	switch want = s.sum.Sum(want); {
	case left < trailerBytes:
		s.truncated()
	case left > trailerBytes:
		s.report(at+trailerBytes, "unexpected data follows the end of the backup")
	case len(s.damage) == 0 && !bytes.Equal(s.read(at, trailerBytes), want):
		s.report(at, "the trailer does not match the files before it")
	}
	return true
}

// confirmed reports whether the state has a file with the size and the digest of a header.
func (s *scanner) confirmed(h *header) bool {
	if size := h.size(); size == 0 || size > MaxProofBytes {
		return false
	}
	item := s.items[h.digest()]
	return item != nil && item.Bytes == h.size()
}

func (s *scanner) beginsRecord(at int64) bool {
	b := s.read(at, recordHeadBytes)
	return len(b) == recordHeadBytes && s.confirmed((*header)(b))
}

func (s *scanner) beginsTrailer(at int64) bool {
	return at == s.section.Size()-trailerBytes && binary.LittleEndian.Uint32(s.read(at, 4)) == 0
}

// search returns the offset of the first confirmed header from an offset on, or else that of the trailer, or else -1.
func (s *scanner) search(from int64) int64 {
	for at := from; at+recordHeadBytes <= s.section.Size() && s.err == nil; {
		b := s.read(at, bufferBytes)
		for ; len(b) >= recordHeadBytes; b, at = b[1:], at+1 {
			if s.confirmed((*header)(b)) {
				s.budget -= int64(len(b))
				return at
			}
		}
		s.progress(at)
	}
	if at := s.section.Size() - trailerBytes; at >= from && s.beginsTrailer(at) {
		return at
	}
	return -1
}
