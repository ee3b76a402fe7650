package witness

import (
	"encoding/binary"
	"fmt"

	"rpp-node/prover/circuit/gadget"
)

// Header is how a family's binary files begin: eight bytes of magic, the number of the
// version, the variant's name behind its length.
type Header struct {
	Family  string // for the errors
	Magic   string
	Version uint16
}

// HeaderMax bounds the bytes of a header.
const HeaderMax = 8 + 2 + 1 + 255

// Append appends the header.
func (h *Header) Append(b []byte, variant string) []byte {
	b = append(b, h.Magic...)
	b = binary.LittleEndian.AppendUint16(b, h.Version)
	b = append(b, byte(len(variant)))
	return append(b, variant...)
}

// Binary reads from the front of a file. The first error stays, and everything read after
// it is zero.
type Binary struct {
	rest  []byte
	fault error
	err   error
}

// OpenBinary reads the header and returns the variant's name with a reader of the rest.
// limit bounds data. Errors wrap fault.
func OpenBinary(data []byte, limit int, fault error, h *Header) (*Binary, string) {
	r := &Binary{rest: data, fault: fault}
	if len(data) > limit {
		r.Fail("binary: %d bytes, but the limit is %d", len(data), limit)
	}
	if magic := r.Take("magic", len(h.Magic)); r.err == nil && string(magic) != h.Magic {
		r.Fail("magic: %q, want %q; this is not a binary %s witness", magic, h.Magic, h.Family)
	}
	if version := r.Uint16("version"); r.err == nil && version != h.Version {
		r.Fail("version: %d, want %d; convert the witness with the software version that wrote it", version, h.Version)
	}
	return r, string(r.Take("variant", int(r.Uint8("variant"))))
}

// Close returns the first error, or that something follows the witness.
func (r *Binary) Close() error {
	if len(r.rest) > 0 {
		r.Fail("binary: %d bytes follow the witness; remove them", len(r.rest))
	}
	return r.err
}

// Fail is an error about the file.
func (r *Binary) Fail(format string, a ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("%w: %s", r.fault, fmt.Sprintf(format, a...))
	}
}

// Failed reports whether there has been an error.
func (r *Binary) Failed() bool { return r.err != nil }

// Take returns the next n bytes, or nil.
func (r *Binary) Take(field string, n int) []byte {
	if r.err == nil && n > len(r.rest) {
		r.Fail("%s: %d bytes are needed, but only %d are left; the file is truncated", field, n, len(r.rest))
	}
	if r.err != nil {
		return nil
	}
	b := r.rest[:n]
	r.rest = r.rest[n:]
	return b
}

// Uint8 reads a byte.
func (r *Binary) Uint8(field string) uint8 {
	if b := r.Take(field, 1); b != nil {
		return b[0]
	}
	return 0
}

// Uint16 reads two bytes, little-endian, as the others do.
func (r *Binary) Uint16(field string) uint16 {
	if b := r.Take(field, 2); b != nil {
		return binary.LittleEndian.Uint16(b)
	}
	return 0
}

// Uint32 reads four bytes.
func (r *Binary) Uint32(field string) uint32 {
	if b := r.Take(field, 4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// Uint64 reads eight bytes.
func (r *Binary) Uint64(field string) uint64 {
	if b := r.Take(field, 8); b != nil {
		return binary.LittleEndian.Uint64(b)
	}
	return 0
}

// Digest reads a digest.
func (r *Binary) Digest(field string) (d gadget.Digest) {
	r.digest(field, r.Take(field, gadget.DigestBytes), &d)
	return d
}

// Digests reads as many digests as dst holds.
func (r *Binary) Digests(field string, dst []gadget.Digest) {
	b := r.Take(field, len(dst)*gadget.DigestBytes)
	for i := range dst {
		if r.err != nil {
			return
		}
		var err error
		if dst[i], err = gadget.DecodeDigest(b[i*gadget.DigestBytes:][:gadget.DigestBytes]); err != nil {
			r.Fail("%s[%d]: %v", field, i, err)
		}
	}
}

func (r *Binary) digest(field string, b []byte, d *gadget.Digest) {
	if r.err != nil {
		return
	}
	v, err := gadget.DecodeDigest(b)
	if err != nil {
		r.Fail("%s: %v", field, err)
	}
	*d = v
}

// recordsTogether is about the number of bytes that one task of Records reads.
const recordsTogether = 32 << 10

// Records reads n records of size bytes each, in the tasks of a loop. take must read exactly that many bytes,
// or fail. The error is the one that reading the records one after another would give.
func Records[T any](r *Binary, loop gadget.Loop, field string, n, size int, take func(r *Binary, field string, record *T)) []T {
	if n == 0 || r.Failed() {
		return nil
	}
	all := make([]T, min(n, len(r.rest)/size+1)) // reading fails at the first record that is truncated
	for _, own := range gadget.Collect(loop, len(all), recordsTogether/size+1, func(from, to int) *Binary {
		own := &Binary{rest: r.rest[from*size:], fault: r.fault}
		for i := from; i < to; i++ {
			// The name of a record is needed only for an error, so the record is read again in that case.
			before := *own
			if take(own, "", &all[i]); own.Failed() {
				take(&before, fmt.Sprintf("%s[%d]", field, i), &all[i])
				return &before
			}
		}
		return own
	}) {
		if r.err == nil {
			*r = *own
		}
	}
	return all
}

// Count reads the number of what follows, two bytes, at most limit.
func (r *Binary) Count(field string, limit int) int {
	n := int(r.Uint16(field))
	if n > limit {
		r.Fail("%s: %d, but no variant supports more than %d", field, n, limit)
		return 0
	}
	return n
}
