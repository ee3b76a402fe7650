package fsm

import "time"

// maxRetentionExtension is how long a backup's expired proofs stay after a restore or a recovery. That is enough to fetch them,
// or to raise the retention.
const maxRetentionExtension = 24 * time.Hour

// RetentionExtension describes the proofs of a backup that are past their retention, or nearly so.
type RetentionExtension struct {
	Jobs    []JobID
	UntilMS int64 // when the proofs expire now
}

// ExtendExpired keeps the proofs of the returning jobs for at least maxRetentionExtension, or for one retention if that is
// shorter. It moves the end of those jobs forward, because expiry counts from there under every log version.
// ExtendExpired must not be called on a state that is in use.
func (s *State) ExtendExpired(isRestored func(JobID) bool) RetentionExtension {
	e := RetentionExtension{UntilMS: s.nowMS + min(s.config.RetentionMS, maxRetentionExtension.Milliseconds())}
	endMS := e.UntilMS - s.config.RetentionMS
	var due []*Job
	for j := range s.finishedJobs.jobs() {
		if j.State == Released && !s.isPinned(j.ID) && s.expiresSoon(j) && isRestored(j.ID) {
			due = append(due, j)
		}
	}
	for _, old := range due {
		next := *old
		next.FinishedMS = endMS
		s.replaceJob(old, &next)
		e.Jobs = append(e.Jobs, old.ID)
	}
	return e
}

// expiresSoon reports whether less than half of an extension is left of a job's retention. Without that margin, a short
// retention would change the end of every job.
func (s *State) expiresSoon(j *Job) bool {
	leftMS := j.FinishedMS + s.config.RetentionMS - s.nowMS
	return leftMS < min(s.config.RetentionMS, maxRetentionExtension.Milliseconds())/2
}
