package split

import (
	"encoding/binary"
	"fmt"
	"slices"
	"unsafe"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
)

// coderMode says what a coder does with the values that it visits.
type coderMode int

const (
	modeMeasure coderMode = iota
	modeEncode
	modeDecode
)

// A coder visits the values of a message in their wire order, so that a single function can measure, encode and decode
// the message. For example, this function describes a list of at most 8 numbers up to 100:
//
//	func(c *coder) {
//		for i := range visitLength(c, &list, 8) {
//			visitNumber(c, &list[i], 100)
//		}
//	}
//
// Only decoding changes the values, and only decoding enforces the limits. After the first error, decoding leaves the
// remaining values zero, so a visiting function need not check for errors.
type coder struct {
	mode coderMode
	size int    // the bytes visited so far
	buf  []byte // written so far, or left to read
	err  error
}

// encodedBytes returns the length of the message that visit describes.
func encodedBytes(visit func(*coder)) int {
	c := &coder{mode: modeMeasure}
	visit(c)
	return c.size
}

// decode fills the values of visit from b, which must hold exactly one message.
func decode(b []byte, visit func(*coder)) error {
	c := &coder{mode: modeDecode, buf: b}
	visit(c)
	c.require(len(c.buf) == 0, "unexpected bytes follow the message")
	return c.err
}

// require records an error unless ok is true or an error is already recorded. It reports whether the coder is still
// free of errors.
func (c *coder) require(ok bool, message string) bool {
	if !ok && c.err == nil {
		c.err = fmt.Errorf("%w: %s", ErrFrame, message)
	}
	return c.err == nil
}

// next returns the next n bytes of the buffer. It returns nil when measuring, and after a decoding error.
func (c *coder) next(n int) (b []byte) {
	c.size += n
	if c.mode == modeEncode {
		c.buf = slices.Grow(c.buf, n)[:len(c.buf)+n]
		return c.buf[len(c.buf)-n:]
	}
	if c.mode == modeDecode {
		ok := c.require(n <= len(c.buf), "the message is too short")
		if ok {
			b, c.buf = c.buf[:n], c.buf[n:]
		}
	}
	return b
}

func (c *coder) bytes(v []byte) {
	b := c.next(len(v))
	if c.mode == modeDecode {
		copy(v, b)
	} else {
		copy(b, v)
	}
}

// words visits 32-bit words. Decoding refuses a word above the limit.
func (c *coder) words(v []uint32, limit uint32) {
	b := c.next(4 * len(v))
	if b == nil {
		return
	}
	if c.mode == modeEncode {
		for i, w := range v {
			binary.LittleEndian.PutUint32(b[4*i:4*i+4], w)
		}
		return
	}
	var largest uint32
	for i := range v {
		v[i] = binary.LittleEndian.Uint32(b[4*i : 4*i+4])
		largest = max(largest, v[i])
	}
	ok := c.require(largest <= limit, "a word is out of range")
	if !ok {
		clear(v)
	}
}

// elems visits elements of the base field, whose bytes in memory are their encoding. Decoding refuses an element that
// is not reduced.
func (c *coder) elems(x *field.Ext, v []field.Elem) {
	c.bytes(field.Bytes(v))
	if c.mode != modeDecode {
		return
	}
	ok := c.require(x.Base.Reduced(v), "a word is out of range")
	if !ok {
		clear(v)
	}
}

// visitExt visits one element of the extension field, as its x.D coefficients.
func visitExt[T field.Element](c *coder, x *field.Ext, v *T) { c.elems(x, field.Parts(v)[:x.D]) }

func visitExts[T field.Element](c *coder, x *field.Ext, v []T) {
	c.stridedElems(x, field.Flatten(v), field.Stride[T]())
}

// stridedElems visits elements of the extension field. Each takes stride base elements in memory, of which only the
// first x.D are encoded.
func (c *coder) stridedElems(x *field.Ext, v []field.Elem, stride int) {
	if x.D == stride {
		c.elems(x, v)
		return
	}
	b := c.next(field.WordBytes * x.D * (len(v) / stride))
	if b == nil {
		return
	}
	if c.mode == modeEncode {
		copyRuns(b, field.WordBytes*x.D, field.Bytes(v), field.WordBytes*stride)
		return
	}
	copyRuns(field.Bytes(v), field.WordBytes*stride, b, field.WordBytes*x.D)
	ok := c.require(x.Base.Reduced(v), "a word is out of range")
	if !ok {
		clear(v)
	}
}

// copyRuns copies runs of 32-bit words between two strides in bytes. A run is as long as the shorter stride. The runs
// are so short that a call of copy for each of them would cost more than its words.
func copyRuns(dst []byte, dstStride int, src []byte, srcStride int) {
	run := min(dstStride, srcStride)
	for ; len(src) > 0; dst, src = dst[dstStride:], src[srcStride:] {
		at := 0 // Copy 16 bytes at a time, and then the remaining 4-byte words.
		for ; at+16 <= run; at += 16 {
			*(*[16]byte)(dst[at:]) = [16]byte(src[at:])
		}
		for ; at < run; at += 4 {
			*(*[4]byte)(dst[at:]) = [4]byte(src[at:])
		}
	}
}

// digests visits the nodes of a Merkle tree, whose bytes in memory are their encoding.
func (c *coder) digests(v []merkle.Digest) {
	c.bytes(unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(v))), len(v)*digestBytes))
}

// flag visits a boolean value, and returns it.
func (c *coder) flag(value bool) bool {
	var n int
	if value {
		n = 1
	}
	visitNumber(c, &n, 1)
	return n == 1
}

// boolean is like flag, but stores the decoded value in *v. The other modes must not write to *v, because several
// goroutines may encode one step.
func (c *coder) boolean(v *bool) {
	value := c.flag(*v)
	if c.mode == modeDecode {
		*v = value
	}
}

// visitNumber visits a number as one 32-bit word. Decoding refuses a number above the limit.
func visitNumber[T ~int | ~uint32](c *coder, v *T, limit T) {
	w := [1]uint32{uint32(*v)}
	c.words(w[:], uint32(limit))
	if c.mode == modeDecode {
		*v = T(w[0])
	}
}

// sizedList returns a list whose length is known from the job. Decoding allocates the list.
func sizedList[S ~[]T, T any](c *coder, v *S, n int) S {
	if c.mode == modeDecode {
		*v = make(S, n)
	}
	return *v
}

// visitLength visits the length of a list, and returns the list, whose items the caller must visit. Decoding allocates
// the list. It refuses a length above the limit or above the number of bytes left, so a corrupt length cannot cause a
// huge allocation.
func visitLength[S ~[]T, T any](c *coder, v *S, limit int) S {
	n := len(*v)
	visitNumber(c, &n, min(limit, len(c.buf)))
	return sizedList(c, v, n)
}

// visitOptional visits a flag that says whether *v is set, and returns the flag. Decoding allocates the value, which
// the caller must visit.
func visitOptional[T any](c *coder, v **T) bool {
	present := c.flag(*v != nil)
	if present && c.mode == modeDecode {
		*v = new(T)
	}
	return present
}
