package ntt

import (
	"math/rand/v2"
	"testing"
)

// streamAll has every matrix written past the caches where its rows allow it.
func streamAll(t *testing.T) {
	old := streamWords
	streamWords = 0
	t.Cleanup(func() { streamWords = old })
}

// TestStreams is TestMatrices where rows are whole cache lines.
func TestStreams(t *testing.T) {
	streamAll(t)
	everySet(t, func(t *testing.T) {
		rng := rand.New(rand.NewPCG(7, 13))
		for log := range 11 {
			testMatrix(t, rng, fields[log%len(fields)], lane*(1+rng.IntN(5)), log, rng.IntN(3), Order(log%2), each)
		}
	})
}

// TestStreamsStayInBounds is TestBounds where rows of whole cache lines are written past the caches.
func TestStreamsStayInBounds(t *testing.T) {
	streamAll(t)
	TestBounds(t)
}
