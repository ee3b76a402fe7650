package challenger

import (
	"math/bits"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/hash/bytehash"
	"rpp-node/prover/merkle"
)

// serial absorbs bytes; each squeeze hashes everything since the last one and becomes
// the start of the next.
type serial struct {
	f    *field.Field
	hash bytehash.Hash
	in   []byte
	out  [32]byte
	left int
}

func (s *serial) clone() source {
	c := &serial{}
	c.copyFrom(s)
	return c
}

func (s *serial) copyFrom(o source) {
	from := o.(*serial)
	in := append(s.in[:0], from.in...)
	*s = *from
	s.in = in
}

func (s *serial) observe(v ...field.Elem) {
	for _, e := range v {
		s.left = 0
		s.in = field.AppendWord(s.in, e)
	}
}

func (s *serial) observeDigest(d *merkle.Digest) {
	s.left = 0
	b := d.Bytes() // lanes little-endian and raw bytes are the same 32 bytes
	s.in = append(s.in, b[:]...)
}

// word draws as many bytes as an element has, the lowest first.
func (s *serial) word() (w field.Word) {
	for i := range field.WordBytes {
		w |= field.Word(s.byte()) << (8 * i)
	}
	return w
}

func (s *serial) byte() byte {
	if s.left == 0 {
		s.out = s.hash.Sum(s.in)
		s.in = append(s.in[:0], s.out[:]...)
		s.left = len(s.out)
	}
	s.left--
	return s.out[s.left]
}

// sample draws as many bits as p has, until they are below p.
func (s *serial) sample() field.Elem {
	mask := field.Word(1)<<bits.Len64(uint64(s.f.Modulus())) - 1
	for {
		if v, ok := s.f.FromCanonical(s.word() & mask); ok {
			return v
		}
	}
}

func (s *serial) sampleBits(n int) uint32 { return uint32(s.word()) & (1<<n - 1) }
