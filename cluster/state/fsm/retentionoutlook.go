package fsm

import "time"

// A finished job is kept for the retention period, but the number of finished jobs is limited too. The queries in this
// file predict the effect of both settings. A job is pinned while an aggregate proof, which combines several proofs,
// needs it (pin.go). A pinned job does not expire, and does not count against the limit.

// CountExpiring returns how many finished jobs would have expired by atMS under the given retention, and how many of
// those jobs have a proof.
func (s *State) CountExpiring(retention time.Duration, atMS int64) (jobs, proofs int) {
	lastMS := atMS - retention.Milliseconds() // Jobs and aggregations that ended by this time have expired.
	// ending is a scratch state that counts the pins of the aggregations that expire too. A job can expire only if it
	// has no other pins.
	ending := New(s.cluster)
	for _, a := range s.aggregations { // A sum does not depend on the map's order.
		if !a.IsLive() && a.FinishedMS <= lastMS {
			a.pinJobs(ending, 1)
		}
	}
	for j := range s.finishedJobs.jobs() {
		if j.FinishedMS > lastMS || s.pins[j.ID] > ending.pins[j.ID] {
			continue
		}
		jobs++
		if j.State == Released { // The job has ended with a verified proof.
			proofs++
		}
	}
	return jobs, proofs
}

// RetentionOutlook says how the limit on finished jobs affects the retention.
type RetentionOutlook struct {
	// Finished is the number of occupied places (see occupiedPlaces), and Limit is the configured maximum.
	Finished, Limit int
	// SustainableRetention is the longest retention that the limit allows at the average rate of jobs. It is at most
	// MaxRetention.
	SustainableRetention time.Duration
}

// NearLimit reports whether four fifths of the limit are used, so that a burst of jobs could reach the limit whatever
// the average rate is.
func (o RetentionOutlook) NearLimit() bool { return o.Finished >= o.Limit-o.Limit/5 }

// RetentionOutlook predicts for how long finished jobs can be kept, from the age of the oldest job that is not pinned.
// For example, if that job ended 6 hours ago and a quarter of the limit is used, the limit allows 24 hours. Up to a
// tenth of the limit is too small a sample, and gives MaxRetention.
func (s *State) RetentionOutlook(nowMS int64) RetentionOutlook {
	o := RetentionOutlook{Finished: s.occupiedPlaces(), Limit: int(s.config.FinishedJobsMax), SustainableRetention: MaxRetention}
	if o.Finished <= o.Limit/10 {
		return o
	}
	maxMS := MaxRetention.Milliseconds()
	// The finished jobs are listed oldest first.
	for oldest := range s.finishedJobs.jobs() {
		if !s.isPinned(oldest.ID) {
			spanMS := min(max(nowMS-oldest.FinishedMS, 0), maxMS)
			o.SustainableRetention = time.Duration(min(spanMS*int64(o.Limit)/int64(o.Finished), maxMS)) * time.Millisecond
			break
		}
	}
	return o
}
