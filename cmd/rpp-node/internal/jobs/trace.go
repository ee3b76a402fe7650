package jobs

import (
	"cmp"
	"encoding/json"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// traceEvent is one of the Trace Event Format, which Perfetto and chrome://tracing read.
type traceEvent struct {
	Name     string `json:"name"`
	Category string `json:"cat,omitempty"`
	Phase    string `json:"ph"`
	Process  int    `json:"pid"`
	Thread   int    `json:"tid"`
	Start    int64  `json:"ts"`
	Duration int64  `json:"dur"`
	Args     any    `json:"args"`
}

// ChromeTrace writes a timeline as a Chrome trace, with a process for each device. Its leases and its steps
// are two threads: a helper's steps are timed by its coordinator, and need not lie within its lease.
func ChromeTrace(t *rppv1.Timeline) ([]byte, error) {
	events, processes := []traceEvent{}, map[string]int{}
	for _, s := range t.GetSpans() {
		device := cmp.Or(s.Device, "leader")
		if processes[device] == 0 {
			processes[device] = len(processes) + 1
			events = append(events, traceEvent{Name: "process_name", Phase: "M", Process: processes[device], Args: map[string]string{"name": device}})
		}
		e := traceEvent{cmp.Or(s.Name, s.Kind), s.Kind, "X", processes[device], 2 * processes[device], s.StartUs - t.Spans[0].StartUs, s.DurationUs, s}
		if s.Kind == "step" {
			e.Thread++
		}
		events = append(events, e)
	}
	return json.Marshal(map[string]any{"traceEvents": events, "displayTimeUnit": "ms"})
}
