package fsm

import "time"

// CountExpiring counts the finished jobs that would be gone at a time under a retention, and the proofs among them.
func (s *State) CountExpiring(retention time.Duration, atMS int64) (jobs, proofs int) {
	lastMS := atMS - retention.Milliseconds()
	ending := New(s.cluster)           // has the pins that expire with their aggregations
	for _, a := range s.aggregations { // a sum: any order
		if !a.IsLive() && a.FinishedMS <= lastMS {
			a.pinJobs(ending, 1)
		}
	}
	for j := range s.finishedJobs.jobs() {
		if j.FinishedMS > lastMS || s.pins[j.ID] > ending.pins[j.ID] {
			continue
		}
		jobs++
		if j.State == Released {
			proofs++
		}
	}
	return jobs, proofs
}

// RetentionOutlook says how the limit on finished jobs affects the retention.
type RetentionOutlook struct {
	Finished, Limit int
	// SustainableRetention is the longest retention that the limit allows at the average rate of jobs, and at most MaxRetention.
	SustainableRetention time.Duration
}

// NearLimit reports whether a burst of jobs could reach the limit, whatever the average rate is.
func (o RetentionOutlook) NearLimit() bool { return o.Finished >= o.Limit-o.Limit/5 }

// RetentionOutlook predicts for how long finished jobs can be kept. It draws no conclusion from less than a tenth of the limit.
func (s *State) RetentionOutlook(nowMS int64) RetentionOutlook {
	o := RetentionOutlook{Finished: s.unpinnedFinishedCount(), Limit: int(s.config.FinishedJobsMax), SustainableRetention: MaxRetention}
	if o.Finished <= o.Limit/10 {
		return o
	}
	maxMS := MaxRetention.Milliseconds()
	for oldest := range s.finishedJobs.jobs() {
		if !s.isPinned(oldest.ID) {
			spanMS := min(max(nowMS-oldest.FinishedMS, 0), maxMS)
			o.SustainableRetention = time.Duration(min(spanMS*int64(o.Limit)/int64(o.Finished), maxMS)) * time.Millisecond
			break
		}
	}
	return o
}
