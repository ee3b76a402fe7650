package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
)

// This file keeps the number of finished jobs within Configuration.FinishedJobsMax. The state first forgets old jobs
// that have no unfetched proof. It never forgets the other jobs early, so it accepts a job only if there will be a place
// for its proof. Before FetchesVersion, the state forgets old jobs whether or not their proofs were fetched. A leader
// accepts no job at those versions, but their logs must replay unchanged.

// trimFinished forgets the finished jobs beyond the limit, oldest first. It keeps pinned jobs, which an aggregation or
// a history still needs (pin.go), and those jobs do not count against the limit. Its work per call is bounded, so it may
// take several calls to reach a lowered limit.
//
// From TenantsVersion on, the jobs of a tenant that has at most an equal share of the limit are forgotten last, so that
// a busier tenant does not displace its proofs. Every search has to skip those jobs and the unfetched proofs, which is
// slow. To search less often, trimFinished forgets an extra batch of jobs.
func (t *transition) trimFinished() {
	excess := min(t.occupiedPlaces()-int(t.config.FinishedJobsMax), maxJobsPerCommand)
	if excess > 0 && t.logVersion() >= TenantsVersion {
		excess -= t.forgetOldest(excess+t.trimBatch(), t.isBeyondShare)
	}
	if excess > 0 && t.logVersion() >= FetchesVersion {
		excess += t.trimBatch()
	}
	t.forgetOldest(excess, anyJob)
}

// trimOnAdmission bounds the state when work is accepted. Tenants can ask again for proofs that they have fetched, and
// the limit may then be exceeded without any job that trimFinished could forget when the next job ends.
func (t *transition) trimOnAdmission() {
	if t.logVersion() >= FetchesVersion {
		t.trimFinished()
	}
}

func anyJob(*Job) bool { return true }

func (s *State) trimBatch() int { return int(s.config.FinishedJobsMax) / trimBatches }

// isBeyondShare reports whether every tenant of a job occupies more places than an equal share of the limit.
func (s *State) isBeyondShare(j *Job) bool {
	share := int(s.config.FinishedJobsMax) / len(s.spaceByTenant)
	return !slices.ContainsFunc(j.Subscriptions, func(sub Subscription) bool {
		u := s.spaceByTenant[sub.Tenant]
		return u.jobCount+u.extra.inForce(s).all <= share
	})
}

// oldestFinished returns the oldest finished jobs that match and are not pinned, until they occupy count places. It
// begins with the jobs that finished at the log index from.
func (s *State) oldestFinished(from uint64, count int, match func(*Job) bool) (oldest []*Job) {
	for j := range s.finishedJobs.jobsFrom(from) {
		if count <= 0 {
			break
		}
		if match(j) && !s.isPinned(j.ID) {
			oldest = append(oldest, j)
			count -= s.placesOf(j)
		}
	}
	return oldest
}

// forgetOldest forgets the oldest finished jobs that match and may be forgotten, until count places are free, and
// returns the places that it has freed. It forgets at most maxJobsPerCommand jobs.
func (t *transition) forgetOldest(count int, match func(*Job) bool) (freed int) {
	if count <= 0 {
		return 0
	}
	oldest := t.oldestFinished(t.skipUnfetched(), min(count, maxJobsPerCommand), func(j *Job) bool {
		// The end of one job can cancel many nodes of aggregations, each of which calls trimFinished, and the
		// command's result still needs that job.
		hasJustEnded := j.FinishIndex == t.applied && t.logVersion() >= AggregatesVersion
		isAwaited := t.logVersion() >= FetchesVersion && j.AwaitsFetch()
		return !hasJustEnded && !isAwaited && match(j)
	})
	for _, j := range oldest {
		freed += t.placesOf(j)
		t.forgetJob(j)
	}
	return freed
}

// skipUnfetched returns the log index at which a search for jobs to forget may begin. It passes each of the oldest
// unfetched proofs only once.
func (t *transition) skipUnfetched() uint64 {
	if t.logVersion() < FetchesVersion {
		return 0
	}
	for j := range t.finishedJobs.jobsFrom(t.unfetchedBefore) {
		t.unfetchedBefore = j.FinishIndex
		if !j.AwaitsFetch() {
			break
		}
	}
	return t.unfetchedBefore
}

// isShortOfPlaces reports whether only the last tenth of the places is free.
func (s *State) isShortOfPlaces() bool { return s.freePlaces() <= int(s.config.FinishedJobsMax)/10 }

// checkPlace refuses a tenant's new job or aggregation if the limit has no place for its proof. The last tenth of the
// places is kept for tenants that occupy fewer places than are free, so that one tenant cannot stop all others.
func (s *State) checkPlace(tenant string) *fault.Error {
	if s.LogVersion() < FetchesVersion || !s.isShortOfPlaces() {
		return nil
	}
	own := s.liveCountByTenant[tenant]
	if u := s.spaceByTenant[tenant]; u != nil {
		own += u.unfetchedCount + u.extra.held
	}
	if own < s.freePlaces() {
		return nil
	}
	err := fault.New(fault.CodeStorageQuota, "the cluster keeps at most %d finished jobs, and has no place for another proof of tenant %s, whose unfetched proofs and unfinished jobs occupy %d places",
		s.config.FinishedJobsMax, tenant, own)
	err.Remedy = "fetch proofs, delete their jobs with 'rpp-node jobs delete', or ask an operator to shorten store.keep_proofs"
	return err
}
