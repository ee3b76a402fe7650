package metrics

import (
	"slices"
	"testing"
)

// A quantile lies in the bucket of the true size, so that bucket must be narrow.
func TestProofSizesHaveNarrowBuckets(t *testing.T) {
	for size := 66e3; size < 1<<20; size += 1e3 {
		i, _ := slices.BinarySearch(proofBytes, size)
		if width := proofBytes[i] - proofBytes[i-1]; width > 0.13*size {
			t.Fatalf("a proof of %.0f bytes is in a bucket that is %.0f bytes wide", size, width)
		}
	}
}
