package jitter

import (
	"cmp"
	"crypto/rand"
	"encoding/binary"
	"io"
	mathrand "math/rand"
)

// New returns a random number generator for jitter. Its seed is read from r. If r is nil or fails, the seed comes from
// crypto/rand, because nodes with the same seed would all retry at the same moments.
func New(r io.Reader) *mathrand.Rand {
	var seed [8]byte
	if _, err := io.ReadFull(cmp.Or(r, rand.Reader), seed[:]); err != nil {
		rand.Read(seed[:]) // It never returns an error.
	}
	return mathrand.New(mathrand.NewSource(int64(binary.BigEndian.Uint64(seed[:]))))
}
