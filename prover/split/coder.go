package split

import (
	"encoding/binary"
	"fmt"
	"slices"
	"unsafe"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
)

type mode int

const (
	counting mode = iota
	writing
	reading
)

// A coder visits the values of a message, so that a single function can measure, encode and decode the message.
// Only decoding changes the values. After the first error, it leaves the remaining values zero.
type coder struct {
	mode mode
	size int
	b    []byte // written so far, or left to read
	err  error
}

func sizeOf(visit func(*coder)) int {
	c := &coder{mode: counting}
	visit(c)
	return c.size
}

func decode(b []byte, visit func(*coder)) error {
	c := &coder{mode: reading, b: b}
	visit(c)
	c.want(len(c.b) == 0, "unexpected bytes follow the message")
	return c.err
}

func (c *coder) want(ok bool, message string) bool {
	if !ok && c.err == nil {
		c.err = fmt.Errorf("%w: %s", ErrFrame, message)
	}
	return c.err == nil
}

// next returns the next n bytes of the buffer. It returns nil when counting, and after a decoding error.
func (c *coder) next(n int) (b []byte) {
	c.size += n
	if c.mode == writing {
		c.b = slices.Grow(c.b, n)[:len(c.b)+n]
		return c.b[len(c.b)-n:]
	}
	if c.mode == reading && c.want(n <= len(c.b), "the message is too short") {
		b, c.b = c.b[:n], c.b[n:]
	}
	return b
}

func (c *coder) bytes(v []byte) {
	if b := c.next(len(v)); c.mode == reading {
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
	if c.mode == writing {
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
	if !c.want(largest <= limit, "a word is out of range") {
		clear(v)
	}
}

// elems visits elements, whose bytes in memory are their encoding.
func (c *coder) elems(x *field.Ext, v []field.Elem) {
	c.bytes(field.Bytes(v))
	if c.mode == reading && !c.want(x.Base.Reduced(v), "a word is out of range") {
		clear(v)
	}
}

func ext[T field.Element](c *coder, x *field.Ext, v *T) { c.elems(x, field.Parts(v)[:x.D]) }

func exts[T field.Element](c *coder, x *field.Ext, v []T) {
	c.strided(x, field.Flatten(v), field.Stride[T]())
}

// strided visits elements of the extension, each of which takes stride words of memory.
func (c *coder) strided(x *field.Ext, v []field.Elem, stride int) {
	if x.D == stride {
		c.elems(x, v)
		return
	}
	b := c.next(field.WordBytes * x.D * (len(v) / stride))
	if b == nil {
		return
	}
	if c.mode == writing {
		copyRuns(b, field.WordBytes*x.D, field.Bytes(v), field.WordBytes*stride)
		return
	}
	copyRuns(field.Bytes(v), field.WordBytes*stride, b, field.WordBytes*x.D)
	if !c.want(x.Base.Reduced(v), "a word is out of range") {
		clear(v)
	}
}

// copyRuns copies runs of 32-bit words between two strides in bytes. A run is as long as the shorter stride. The runs
// are so short that a call of copy for each of them would cost more than its words.
func copyRuns(dst []byte, dstStride int, src []byte, srcStride int) {
	run := min(dstStride, srcStride)
	for ; len(src) > 0; dst, src = dst[dstStride:], src[srcStride:] {
		at := 0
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
func (c *coder) flag(is bool) bool {
	var n int
	if is {
		n = 1
	}
	number(c, &n, 1)
	return n == 1
}

// boolean is flag for a field. Only reading writes to it, because several goroutines may encode one step.
func (c *coder) boolean(v *bool) {
	if is := c.flag(*v); c.mode == reading {
		*v = is
	}
}

func number[T ~int | ~uint32](c *coder, v *T, limit T) {
	w := [1]uint32{uint32(*v)}
	c.words(w[:], uint32(limit))
	if c.mode == reading {
		*v = T(w[0])
	}
}

// sized returns a list whose length is known from the job. Decoding allocates the list.
func sized[S ~[]T, T any](c *coder, v *S, n int) S {
	if c.mode == reading {
		*v = make(S, n)
	}
	return *v
}

// counted visits the length of a list, and returns the list.
func counted[S ~[]T, T any](c *coder, v *S, limit int) S {
	n := len(*v)
	number(c, &n, min(limit, len(c.b)))
	return sized(c, v, n)
}

// optional visits whether there is a value.
func optional[T any](c *coder, v **T) bool {
	is := c.flag(*v != nil)
	if is && c.mode == reading {
		*v = new(T)
	}
	return is
}
