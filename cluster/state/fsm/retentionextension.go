package fsm

import "time"

// A finished job and its proof are deleted when the retention period has passed since the job ended. The proofs in an
// old backup would therefore be deleted as soon as they were restored. This file gives them extra time.

// maxRetentionExtension is how long a backup's expired proofs are kept after a restore or a recovery, and the
// longest hold after an outage (expiryhold.go). That is long enough to fetch them, or to raise the retention.
const maxRetentionExtension = 24 * time.Hour

// extensionMS returns the length of an extension, which is at most one retention period.
func (s *State) extensionMS() int64 {
	return min(s.config.RetentionMS, maxRetentionExtension.Milliseconds())
}

// RetentionExtension describes the proofs of a backup that are past their retention, or nearly so.
type RetentionExtension struct {
	Jobs    []JobID
	UntilMS int64 // when the proofs expire after the extension
}

// ExtendExpired postpones the expiry of the released (successfully finished) jobs that have expired or expire soon, and
// for which isRestored returns true. They are kept for maxRetentionExtension from now, or for one retention period if
// that is shorter.
// Pinned jobs (pin.go) are skipped, because they do not expire.
//
// It moves each job's FinishedMS forward, because every version of the state machine counts the expiry from that time.
// For example, with a retention of 7 days, a job with less than 12 hours left is dated 6 days ago, and so expires in
// 24 hours.
//
// ExtendExpired changes the state outside the Raft log, so it must not be called on a state that is in use.
func (s *State) ExtendExpired(isRestored func(JobID) bool) RetentionExtension {
	e := RetentionExtension{UntilMS: s.nowMS + s.extensionMS()}
	endMS := e.UntilMS - s.config.RetentionMS
	var due []*Job
	for j := range s.finishedJobs.jobs() {
		losesProofSoon := j.State == Released && !s.isPinned(j.ID) && s.expiresSoon(j)
		if losesProofSoon && isRestored(j.ID) {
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

// expiresSoon reports whether a job expires in less than half the length of an extension. If the threshold were the
// whole length, a retention of up to maxRetentionExtension would change the FinishedMS of every job.
func (s *State) expiresSoon(j *Job) bool {
	leftMS := j.FinishedMS + s.config.RetentionMS - s.nowMS
	return leftMS < s.extensionMS()/2
}
