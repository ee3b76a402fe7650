package fsm

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// Expire is the leader's tick: it forgets what is over by the command's time. Of finished
// jobs it forgets a bounded number, so that it never takes long.
type Expire struct{ Header }

func (*Expire) kind() kind { return kindExpire }

func (*Expire) serialize(*wire.Coder) {}

func (c *Expire) apply(t *transition) *fault.Error {
	t.expireTokens()
	t.expireIntakes()
	t.expireDeadlines()
	t.expireUsage()
	t.expireAggregations()
	t.expireJobs()
	t.expireKeys()
	t.expireCircuits()
	return nil
}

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

func (t *transition) expireJobs() {
	var expired []*Job
	for j := range t.finishedJobs.jobs() {
		if t.isPinned(j.ID) {
			continue
		}
		if j.FinishedMS+t.config.RetentionMS <= t.nowMS {
			expired = append(expired, j)
		} else if t.clockPeakMS == 0 || j.FinishedMS > t.clockPeakMS {
			break // the rest have finished later; up to the peak, a Rewind has mixed the dates
		}
		if len(expired) == maxJobsPerCommand {
			break
		}
	}
	for _, j := range expired {
		t.forgetJob(j)
		t.result.Expired++
	}
}

// expireKeys forgets keys of former epochs, before version 2 only those that no live job
// needs. A variant stays known by its last key, whose grace may be over.
func (t *transition) expireKeys() {
	expired := 0
	for id, list := range t.keys {
		kept := make([]*Key, 0, len(list))
		for i, k := range list {
			needed := t.liveCountByFingerprint[k.Fingerprint] > 0 && t.logVersion() < 2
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
