package timeline

import (
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/jobplan"
)

// Workers names the workers that have taken part in the attempt that made the proof, or else in the latest attempt,
// starting with the coordinator. It returns nil if the timeline is nil or has no attempt.
func Workers(line *rppv1.Timeline) []string {
	attempt := jobplan.Attempt(line.GetSpans())
	if attempt == nil {
		return nil
	}
	workers := []string{workerOf(attempt)}
	if attempt.Name != "conduct" {
		return workers
	}
	for _, s := range line.Spans {
		during := s.StartUs >= attempt.StartUs || s.StartUs+s.DurationUs > attempt.StartUs
		if s.Kind == Lease && s.Name == "help" && during && !slices.Contains(workers, workerOf(s)) {
			workers = append(workers, workerOf(s))
		}
	}
	return workers
}

func workerOf(lease *rppv1.Span) string {
	worker, _, _ := strings.Cut(lease.Device, "/")
	return worker
}
