package fsm

// jobIndex holds the lookup tables, counters and ordered lists that are derived from State.jobs, so that commands and
// reads need not scan all jobs. replaceJob keeps it up to date. Snapshots omit it, and loading a snapshot rebuilds it.
//
// A job is live while its state is Accepted, and finished in every other state. A finished job is revived if it becomes
// live again. A subscription is one tenant's submission of a job, and several can share the job.
type jobIndex struct {
	bySubscription         map[subscriptionKey]JobID  // includes withdrawn subscriptions
	liveCountByTenant      map[string]int             // live jobs to which the tenant has an active subscription
	liveCountByEpoch       map[keyEpoch]int           // live jobs by their circuit and the epoch of its key
	liveCountByFingerprint map[Digest]int             // live jobs by the fingerprint of their verifying key
	jobsByCircuit          map[circuitKey]circuitJobs // the jobs of each registered circuit
	spaceByTenant          map[string]*jobSpace       // the disk space of each tenant's jobs
	reservedBytes          uint64                     // disk space reserved for the proofs of live jobs
	unfetchedCount         int                        // the jobs for which AwaitsFetch is true
	extra                  extraCounts                // the extra places of large jobs
	deadlines              map[JobID]int64            // the earliest deadline of each live job that has one, in Unix ms
	countByState           [Quarantined + 1]int       // Quarantined is the last state
	allJobs                jobList                    // in the order in which they were accepted or last revived
	liveJobs               jobList                    // in the same order as allJobs
	finishedJobs           jobList                    // in the order in which they finished

	// These are lower bounds, which let a scan be skipped or begin late. The scans raise them.
	noDeadlineBeforeMS int64  // no entry of deadlines is earlier
	unfetchedBefore    uint64 // AwaitsFetch is true for every finished job with a lower FinishIndex
}

// keyEpoch identifies one generation of the keys of a circuit.
type keyEpoch struct {
	VariantID
	epoch uint64
}

// addCount adds delta to a count. The map has no entries that are zero.
func addCount[K comparable](counts map[K]int, key K, delta int) {
	if count := counts[key] + delta; count == 0 {
		delete(counts, key)
	} else {
		counts[key] = count
	}
}

// subscriptionKey identifies a Subscription by its tenant and the idempotency key that the tenant chose.
type subscriptionKey struct{ tenant, key string }

func newJobIndex() jobIndex {
	return jobIndex{
		bySubscription:         map[subscriptionKey]JobID{},
		liveCountByTenant:      map[string]int{},
		liveCountByEpoch:       map[keyEpoch]int{},
		liveCountByFingerprint: map[Digest]int{},
		jobsByCircuit:          map[circuitKey]circuitJobs{},
		spaceByTenant:          map[string]*jobSpace{},
		deadlines:              map[JobID]int64{},
		allJobs:                jobList{logIndex: func(j *Job) uint64 { return j.AcceptIndex }},
		liveJobs: jobList{logIndex: func(j *Job) uint64 {
			if j.IsLive() {
				return j.AcceptIndex
			}
			return 0 // not in the list
		}},
		finishedJobs: jobList{logIndex: func(j *Job) uint64 { return j.FinishIndex }},
	}
}

// replaceJob replaces the record of a job and updates the index. old is nil for a new job, and new is nil for a job
// that is being removed. Every change to a job must go through this function.
func (s *State) replaceJob(old, new *Job) {
	// All successive records of a job share one jobRef, so the entries of the job lists always lead to the current
	// record.
	ref := &jobRef{}
	if old != nil {
		ref = old.ref
		s.removeFromIndex(old)
		delete(s.jobs, old.ID)
	}
	ref.job = new
	if new != nil {
		new.ref = ref
		s.jobs[new.ID] = new
		s.addToIndex(new)
	}
	s.dropped.note(old, new)
	s.recordSum.replaceJob(old, new)
	s.allJobs.update(ref, old, new)
	s.liveJobs.update(ref, old, new)
	s.finishedJobs.update(ref, old, new)
}

func (s *State) addToIndex(j *Job) {
	s.countByState[j.State]++
	s.countForCircuit(j, 1)
	s.countSpace(j, 1)
	if ms := j.firstDeadline(); ms != 0 {
		s.deadlines[j.ID] = ms
		s.noDeadlineBeforeMS = min(s.noDeadlineBeforeMS, ms)
	}
	if !j.IsLive() && j.FinishIndex < s.unfetchedBefore && !j.AwaitsFetch() {
		s.unfetchedBefore = j.FinishIndex
	}
	for _, sub := range j.Subscriptions {
		s.bySubscription[subscriptionKey{sub.Tenant, sub.Key}] = j.ID
	}
	s.countLive(j, 1)
}

func (s *State) removeFromIndex(j *Job) {
	s.countByState[j.State]--
	s.countForCircuit(j, -1)
	s.countSpace(j, -1)
	delete(s.deadlines, j.ID)
	for _, sub := range j.Subscriptions {
		delete(s.bySubscription, subscriptionKey{sub.Tenant, sub.Key})
	}
	s.countLive(j, -1)
}

func (s *State) countLive(j *Job, delta int) {
	if !j.IsLive() {
		return
	}
	addCount(s.liveCountByFingerprint, j.Fingerprint, delta)
	addCount(s.liveCountByEpoch, keyEpoch{j.VariantID, j.Epoch}, delta)
	for _, t := range j.activeTenants() {
		addCount(s.liveCountByTenant, t, delta)
	}
}
