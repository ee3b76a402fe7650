package timeline

import (
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/jobplan"
)

// Workers names the workers that have taken part in the attempt that made the proof, or else in the latest attempt,
// starting with the coordinator. After a takeover, it also names the workers of the earlier groups. It returns nil if
// the timeline is nil or has no attempt.
func Workers(line *rppv1.Timeline) (workers []string) {
	var devices []string
	if split := jobplan.SplitOf(line.GetSpans()); split != nil {
		devices = split.Devices()
	} else if attempt := jobplan.Attempt(line.GetSpans()); attempt != nil {
		devices = []string{attempt.Device}
	}
	for _, device := range devices {
		if worker, _, _ := strings.Cut(device, "/"); !slices.Contains(workers, worker) {
			workers = append(workers, worker)
		}
	}
	return workers
}
