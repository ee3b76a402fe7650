package fsm

import (
	"iter"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// Expire removes the records whose lifetime has ended by the state's clock, enforces deadlines and merges old usage
// records. The leader proposes it periodically, because only a command can advance that clock or change the state. One
// Expire forgets (removes from the state) at most maxJobsPerCommand expired jobs, so that it never takes long.
// After an outage, NextExpiry says whether the leader may propose it.
type Expire struct{ Header }

func (*Expire) kind() kind { return kindExpire }

func (*Expire) serialize(*wire.Coder) {}

// IsExpire reports whether an encoded command is an Expire.
func IsExpire(command []byte) bool { return effectiveKind(command) == kindExpire }

func (c *Expire) apply(t *transition) *fault.Error {
	t.expireTokens()
	t.expireIntakes()
	t.expireDeadlines()
	t.expireUsage()
	t.expireAggregations()
	t.expireJobs()
	t.expireKeys()
	t.expireCircuits()
	t.expireDiscarded()
	return nil
}

// expireTokens removes the join tokens that expired at least expiredTokenRetentionMS ago.
func (t *transition) expireTokens() {
	before := len(t.tokens)
	for id, k := range t.tokens {
		if k.ExpiresMS+expiredTokenRetentionMS <= t.nowMS {
			delete(t.tokens, id)
		}
	}
	if n := before - len(t.tokens); n > 0 {
		t.result.Expired += n
		t.emit(Event{Kind: TokensChanged})
	}
}

// expireIntakes removes the expired records of CloseIntake, which refuses a tenant's new jobs for a limited time.
func (t *transition) expireIntakes() {
	before := len(t.quarantine)
	for k, q := range t.quarantine {
		if q.Kind == ClosedTenant && q.UntilMS <= t.nowMS {
			delete(t.quarantine, k)
		}
	}
	if n := before - len(t.quarantine); n > 0 {
		t.result.Expired += n
		t.emit(Event{Kind: QuarantineChanged})
	}
}

// expireJobs forgets the first of the expired jobs.
func (t *transition) expireJobs() {
	var expired []*Job
	for j := range t.expiredJobs(t.nowMS) {
		expired = append(expired, j)
		if len(expired) == maxJobsPerCommand {
			break
		}
	}
	for _, j := range expired {
		t.forgetJob(j)
		t.result.Expired++
	}
}

// expiredJobs yields the finished jobs whose retention period has ended at atMS. It skips pinned jobs, which an
// aggregation or a history still needs.
func (s *State) expiredJobs(atMS int64) iter.Seq[*Job] {
	return func(yield func(*Job) bool) {
		for j := range s.finishedJobs.jobs() {
			if s.isPinned(j.ID) {
				continue
			}
			if j.FinishedMS+s.config.RetentionMS <= atMS {
				if !yield(j) {
					return
				}
			} else if s.clockPeakMS == 0 || j.FinishedMS > s.clockPeakMS {
				// The list is in the order of finishing, so the remaining jobs have not expired either. That does not
				// hold for times up to clockPeakMS: a Rewind has set the clock back from there, so a job later in
				// the list may have an earlier time.
				return
			}
		}
	}
}

// expireKeys forgets the circuit keys that a rotation has replaced, once their grace period is over (see epoch.go). It
// always keeps the newest key of each circuit variant, because a variant without keys would accept jobs with any key
// (see checkKeyCurrent).
//
// Before log version 2 (the version of the rules that all voters apply), it also keeps the keys that an unfinished job
// needs. From that version on, a job records the epoch (generation) of its key, and cannot be released after it ends.
func (t *transition) expireKeys() {
	expired := 0
	for id, list := range t.keys {
		kept := make([]*Key, 0, len(list))
		for i, k := range list {
			needed := t.liveCountByFingerprint[k.Fingerprint] > 0 && t.logVersion() < keyEpochsVersion
			isNewest := i == len(list)-1
			if t.isGraceOver(k) && !needed && !isNewest {
				expired++
			} else {
				kept = append(kept, k)
			}
		}
		t.keys[id] = kept
	}
	if expired > 0 {
		t.result.Expired += expired
		t.emit(Event{Kind: KeysChanged})
	}
}
