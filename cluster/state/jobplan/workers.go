package jobplan

import (
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Workers is what is known of the workers of a job.
type Workers struct {
	// Names lists the workers that have taken part in the attempt that made the proof, or else in the latest attempt,
	// starting with the coordinator. After a takeover, it also has the workers of the earlier groups.
	Names []string
	// Unknown says why Names may be incomplete. It is empty if Names is complete.
	Unknown string
}

// WorkersIn returns the workers of a timeline, which may be nil. unknown says why the timeline may lack attempts, if it may.
func WorkersIn(line *rppv1.Timeline, unknown string) Workers {
	w := Workers{Unknown: unknown}
	var devices []string
	if split := SplitOf(line.GetSpans()); split != nil {
		devices = split.Devices()
		if split.Partial {
			w.Unknown = "the leader has changed, and the work of the job's earlier coordinator is not recorded"
		}
	} else if attempt := Attempt(line.GetSpans()); attempt != nil {
		devices = []string{attempt.Device}
	}
	for _, device := range devices {
		if worker, _, _ := strings.Cut(device, "/"); !slices.Contains(w.Names, worker) {
			w.Names = append(w.Names, worker)
		}
	}
	return w
}

// SetIn sets the fields of a job that describe its workers.
func (w Workers) SetIn(m *rppv1.Job) {
	m.Workers = uint32(len(w.Names))
	m.WorkerNames = w.Names
	m.WorkersUnknown = w.Unknown
}
