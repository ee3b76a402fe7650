package jobplan

import (
	"cmp"
	"math"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Attempt returns the lease in a timeline that made the job's proof, or else that of the latest attempt, or nil.
// Several attempts may have reported a proof. The released proof is then the last proof before the release began.
func Attempt(spans []*rppv1.Span) *rppv1.Span {
	release := int64(math.MaxInt64)
	for _, s := range spans {
		if s.Kind == "release" {
			release = s.StartUs
		}
	}
	end := func(s *rppv1.Span) int64 { return s.StartUs + s.DurationUs }
	var latest, winner *rppv1.Span
	for _, s := range spans {
		if s.Kind != "lease" || s.Name == "help" {
			continue
		}
		latest = s
		switch {
		case !isProved(s.Outcome):
		case winner == nil, end(s) <= release && (end(winner) > release || end(s) > end(winner)):
			winner = s
		}
	}
	return cmp.Or(winner, latest)
}

// CountAttempts returns the number of attempts in a timeline that a device has begun.
func CountAttempts(spans []*rppv1.Span) (count uint32) {
	for _, s := range spans {
		if s.Kind == "lease" && s.Name != "help" && s.Outcome != HandedBack {
			count++
		}
	}
	return count
}
