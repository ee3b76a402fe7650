package fsm

// jobIndex is what can be computed from the jobs. It is kept beside them, never written.
type jobIndex struct {
	bySubscription         map[subscriptionKey]JobID
	liveCountByTenant      map[string]int // live jobs that a tenant wants
	liveCountByFingerprint map[Digest]int // live jobs by the fingerprint of their key
	jobsByCircuit          map[circuitKey]circuitJobs
	spaceByTenant          map[string]*jobSpace // by tenant
	reservedBytes          uint64               // bytes for the proofs of live jobs
	deadlines              map[JobID]int64      // the first deadline of each live job that has any
	countByState           [Quarantined + 1]int
	allJobs                jobList // in the order in which they were accepted
	liveJobs               jobList // of all, those that are live
	finishedJobs           jobList // in the order in which they finished
}

// subscriptionKey is what a client knows of a job.
type subscriptionKey struct{ tenant, key string }

func newJobIndex() jobIndex {
	return jobIndex{
		bySubscription:         map[subscriptionKey]JobID{},
		liveCountByTenant:      map[string]int{},
		liveCountByFingerprint: map[Digest]int{},
		jobsByCircuit:          map[circuitKey]circuitJobs{},
		spaceByTenant:          map[string]*jobSpace{},
		deadlines:              map[JobID]int64{},
		allJobs:                jobList{logIndex: func(j *Job) uint64 { return j.AcceptIndex }},
		liveJobs: jobList{logIndex: func(j *Job) uint64 {
			if j.IsLive() {
				return j.AcceptIndex
			}
			return 0
		}},
		finishedJobs: jobList{logIndex: func(j *Job) uint64 { return j.FinishIndex }},
	}
}

// replaceJob puts the new record of a job in the place of the old one. Either may be nil.
// Every change of a job comes through here.
func (s *State) replaceJob(old, new *Job) {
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
	}
	for _, sub := range j.Subscriptions {
		s.bySubscription[subscriptionKey{sub.Tenant, sub.Key}] = j.ID
	}
	if j.IsLive() {
		s.liveCountByFingerprint[j.Fingerprint]++
		for _, t := range j.activeTenants() {
			s.liveCountByTenant[t]++
		}
	}
}

func (s *State) removeFromIndex(j *Job) {
	s.countByState[j.State]--
	s.countForCircuit(j, -1)
	s.countSpace(j, -1)
	delete(s.deadlines, j.ID)
	for _, sub := range j.Subscriptions {
		delete(s.bySubscription, subscriptionKey{sub.Tenant, sub.Key})
	}
	if j.IsLive() {
		s.liveCountByFingerprint[j.Fingerprint]--
		if s.liveCountByFingerprint[j.Fingerprint] == 0 {
			delete(s.liveCountByFingerprint, j.Fingerprint)
		}
		for _, t := range j.activeTenants() {
			s.liveCountByTenant[t]--
			if s.liveCountByTenant[t] == 0 {
				delete(s.liveCountByTenant, t)
			}
		}
	}
}
