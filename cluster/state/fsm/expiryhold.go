package fsm

import (
	"cmp"
	"slices"
	"time"

	"rpp-node/cluster/fault"
)

// Expire goes by the state's clock, which also advances over a stop, a lost majority or a jump of the leader's clock.
// Nobody can fetch a proof during such an outage. This file has the leader's decisions that make up for that time.
// They use only commands of log version 11, and change no rule of the state machine.
//
// The leader regularly stores the time as a cluster setting, like the times of the backups (lastbackup.go). A long gap
// between two such records is an outage. It begins a hold, which lasts as long as the outage did, up to
// State.extensionMS. Only time without an outage counts towards the end of a hold. During a hold, unfetched proofs and
// unused circuits do not expire.
//
// Further outages prolong the hold, so it never ends on a cluster that is down more often than it runs. It therefore
// stops covering a record once the cluster has served for a whole extension since that record was due to expire.

const (
	// recordPauseMS is the time between two records. During a hold, every round of the leader makes a record.
	recordPauseMS = int64(10 * time.Second / time.Millisecond)
	// outageMinMS is the shortest gap between two records that is an outage. An election is shorter.
	outageMinMS = 2 * recordPauseMS
)

// expiryHold is the leader's record. Without a hold, only recordedMS and retentionMS are set.
type expiryHold struct {
	recordedMS  int64 // when the record was made; zero if there is no record
	retentionMS int64 // the retention at that time
	leftMS      int64 // the time that the cluster has yet to serve
	// The cluster has served for servedMS since sinceMS. When that is a whole extension, sinceMS becomes coversAfterMS.
	sinceMS, servedMS int64
	coversAfterMS     int64 // the hold covers only the records that are due to expire later
}

// fields returns each field by the key of the setting that stores it.
func (h *expiryHold) fields() map[string]*int64 {
	return map[string]*int64{
		"expiry.recorded_ms":     &h.recordedMS,
		"expiry.retention_ms":    &h.retentionMS,
		"expiry.left_ms":         &h.leftMS,
		"expiry.since_ms":        &h.sinceMS,
		"expiry.served_ms":       &h.servedMS,
		"expiry.covers_after_ms": &h.coversAfterMS,
	}
}

func (s *State) storedHold() (h expiryHold) {
	for key, field := range h.fields() {
		value, _ := s.Setting(key)
		*field = int64(value)
	}
	return h
}

func (h expiryHold) covers(dueMS int64) bool { return dueMS > h.coversAfterMS }

// holdAt returns the record for the time atMS, which follows the record h.
func (s *State) holdAt(h expiryHold, atMS int64) expiryHold {
	// Only an operator shortens the retention, and has then confirmed the loss of the proofs that are past it.
	if s.config.RetentionMS < h.retentionMS {
		h.leftMS = 0
	}
	isNewCluster := h.recordedMS == 0 && len(s.jobs)+len(s.circuits) == 0
	elapsedMS := atMS - h.recordedMS
	if h.leftMS == 0 || elapsedMS < 0 { // The dates of a clock that has been set back mean nothing.
		h = expiryHold{leftMS: h.leftMS, sinceMS: atMS}
	}
	if elapsedMS >= outageMinMS {
		h.leftMS = min(h.leftMS+elapsedMS, s.extensionMS())
	} else if elapsedMS > 0 {
		h.leftMS -= elapsedMS
		h.servedMS += elapsedMS
	}
	if h.servedMS >= s.extensionMS() {
		h = expiryHold{leftMS: h.leftMS, sinceMS: atMS, coversAfterMS: h.sinceMS}
	}
	if h.leftMS <= 0 || isNewCluster {
		h = expiryHold{}
	}
	h.recordedMS, h.retentionMS = atMS, s.config.RetentionMS
	return h
}

// RecordUptime returns the command with which a leader begins a round of expiry at nowMS, or nil if the last record is
// recent enough. The state must have all committed commands.
func (s *State) RecordUptime(nowMS int64) Command {
	atMS, stored := max(nowMS, s.nowMS), s.storedHold()
	isRecent := stored.recordedMS <= atMS && atMS < stored.recordedMS+recordPauseMS
	if isRecent && stored.leftMS == 0 {
		return nil
	}
	c, next := &PutSettings{}, s.holdAt(stored, atMS)
	for key, field := range next.fields() {
		c.Settings = append(c.Settings, Setting{Key: key, Value: uint64(*field)})
	}
	slices.SortFunc(c.Settings, compareSettings)
	return c
}

// NextExpiry returns the command that a leader proposes after RecordUptime, or nil. It is an Expire, unless that would
// remove a record that a hold covers. Other commands then do the work that cannot wait: they enforce the deadlines, and
// remove the expired jobs that the hold does not cover.
func (s *State) NextExpiry(nowMS int64) Command {
	atMS, h := max(nowMS, s.nowMS), s.storedHold()
	if atMS-h.recordedMS >= outageMinMS { // The outage is not recorded yet.
		return nil
	}
	if h.leftMS == 0 {
		return &Expire{}
	}
	// This comes first, because a job's failure can end an aggregation, whose inputs are then no longer pinned.
	if j := s.jobPastAllDeadlines(atMS); j != nil {
		return &FailJob{Job: j.ID, AcceptIndex: j.AcceptIndex, Code: fault.CodeDeadline, Reason: deadlineReason}
	}
	if !s.isExpiryHeld(h, atMS+outageMinMS) { // The command is applied a little later, when more may have expired.
		return &Expire{}
	}
	return s.deleteUncovered(h, atMS)
}

// isExpiryHeld reports whether an Expire at atMS would remove a record that the hold covers.
func (s *State) isExpiryHeld(h expiryHold, atMS int64) bool {
	for j := range s.expiredJobs(atMS) {
		if s.isJobHeld(h, j) {
			return true
		}
	}
	for _, a := range s.aggregations {
		root := s.jobs[a.Root]
		if s.isAggregationExpired(a, atMS) && h.covers(a.FinishedMS+s.config.RetentionMS) && root != nil && root.AwaitsFetch() {
			return true
		}
	}
	for _, c := range s.circuits { // Jobs do not protect a circuit, because the same Expire may remove them first.
		if dueMS := c.LastUsedMS + CircuitLifetime.Milliseconds(); dueMS <= atMS && h.covers(dueMS) {
			return true
		}
	}
	return false
}

func (s *State) isJobHeld(h expiryHold, j *Job) bool {
	return h.covers(j.FinishedMS+s.config.RetentionMS) && j.AwaitsFetch()
}

// jobPastAllDeadlines returns a live job that no tenant wants any more at atMS, or nil. Only Expire can end a single
// subscription of a job that other tenants still want.
func (s *State) jobPastAllDeadlines(atMS int64) *Job {
	isWanted := func(sub Subscription) bool {
		return sub.Status == Active && (sub.DeadlineMS == 0 || sub.DeadlineMS > atMS)
	}
	for id, firstMS := range s.deadlines {
		if j := s.jobs[id]; firstMS <= atMS && !slices.ContainsFunc(j.Subscriptions, isWanted) {
			return j
		}
	}
	return nil
}

// deleteUncovered returns the command that removes expired jobs of one tenant that the hold does not keep, or nil.
func (s *State) deleteUncovered(h expiryHold, atMS int64) Command {
	var c *DeleteJobs
	for j := range s.expiredJobs(atMS) {
		if s.isJobHeld(h, j) || len(j.Subscriptions) == 0 {
			continue
		}
		tenant := j.Subscriptions[0].Tenant
		if c != nil && c.Tenant != tenant || s.checkDeletable(tenant, j.ID) != nil {
			continue
		}
		if c == nil {
			c = &DeleteJobs{Tenant: tenant}
		}
		c.Jobs = append(c.Jobs, j.ID)
		if len(c.Jobs) == MaxDeleted {
			break
		}
	}
	if c == nil {
		return nil
	}
	return c
}

// ConfirmedMS returns the time by which a voter deletes its own old records. It follows a jump of the clock only after
// the hold, which leaves time to correct the clock. Without a record of the leader, it is the state's clock.
func (s *State) ConfirmedMS() int64 {
	h := s.storedHold()
	if h.leftMS > 0 {
		return h.coversAfterMS
	}
	return cmp.Or(h.recordedMS, s.nowMS)
}

// RetainedSinceMS returns the time from which the data of finished jobs is needed at nowMS. That is one retention ago,
// or the end of an older job that has yet to be removed. Pinned jobs do not count.
func (s *State) RetainedSinceMS(nowMS int64) int64 {
	sinceMS := nowMS - s.config.RetentionMS
	for j := range s.expiredJobs(nowMS) {
		sinceMS = min(sinceMS, j.FinishedMS)
	}
	return sinceMS
}
