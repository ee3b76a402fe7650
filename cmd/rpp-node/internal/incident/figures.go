package incident

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"maps"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cmd/rpp-node/internal/output"
)

// figures are what became of jobs in each minute of a time, by the cluster's own record: it
// outlives restarts, which the metrics of a node do not. Minutes in which nothing happened are
// left out.
func figures(jobs []*rppv1.Job, from, until int64) ([]byte, error) {
	type minute struct {
		accepted, failed int
		released         []float64 // ms from acceptance
	}
	all := map[int64]*minute{}
	at := func(ms int64) *minute {
		if ms < from || ms > until {
			return new(minute) // not asked for
		}
		key := ms - ms%time.Minute.Milliseconds()
		if all[key] == nil {
			all[key] = new(minute)
		}
		return all[key]
	}
	for _, j := range jobs {
		at(j.AcceptedMs).accepted++
		switch j.State {
		case rppv1.JobState_JOB_STATE_RELEASED:
			m := at(j.FinishedMs)
			m.released = append(m.released, float64(j.FinishedMs-j.AcceptedMs))
		case rppv1.JobState_JOB_STATE_FAILED, rppv1.JobState_JOB_STATE_QUARANTINED:
			at(j.FinishedMs).failed++
		}
	}
	var b bytes.Buffer
	t := csv.NewWriter(&b)
	_ = t.Write([]string{"minute", "accepted", "released", "failed", "p50 ms", "p95 ms"}) // Flush tells its error
	for _, key := range slices.Sorted(maps.Keys(all)) {
		m, p50, p95 := all[key], "", ""
		if len(m.released) > 0 {
			q := output.QuantilesOf(m.released)
			p50, p95 = fmt.Sprintf("%.0f", q.P50), fmt.Sprintf("%.0f", q.P95)
		}
		_ = t.Write([]string{time.UnixMilli(key).UTC().Format("2006-01-02 15:04"), fmt.Sprint(m.accepted), fmt.Sprint(len(m.released)), fmt.Sprint(m.failed), p50, p95})
	}
	t.Flush()
	return b.Bytes(), t.Error()
}
