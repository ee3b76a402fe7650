package jitter

import (
	"crypto/rand"
	"io"
	mathrand "math/rand"
)

// New returns a random number generator for jitter. Its seed is read from r, or from crypto/rand if r is nil.
func New(r io.Reader) *mathrand.Rand {
	if r == nil {
		r = rand.Reader
	}
	var b [8]byte
	io.ReadFull(r, b[:])
	seed := int64(0)
	for _, v := range b {
		seed = seed<<8 | int64(v)
	}
	return mathrand.New(mathrand.NewSource(seed))
}
