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

func TestQuantilesHaveNarrowBuckets(t *testing.T) {
	for name, c := range map[string]struct {
		edges []float64
		from  float64
	}{
		"proving": {provingMillis, 100}, "verification": {verificationMillis, 10}, "queue wait": {waitSeconds, 1}, "size": {proofBytes, 0},
	} {
		for i, high := range c.edges[1:] {
			if low := c.edges[i]; high <= low || low >= c.from && high > 1.34*low {
				t.Errorf("%s has a bucket from %v to %v", name, low, high)
			}
		}
	}
}
