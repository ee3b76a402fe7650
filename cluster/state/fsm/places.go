package fsm

// The limit on finished jobs counts places, so that it bounds a voter's memory whatever the jobs contain. An ordinary job
// occupies one place. From FetchesVersion on, large records and large numbers of pinned jobs (pin.go) occupy extra places.

// variableBytes estimates the memory of the parts of a record that tenants can enlarge. It omits the receipts, whose
// number follows from the voters.
func (j *Job) variableBytes() int {
	bytes := len(j.Spec) + len(j.Reason) + len(j.Suspects.Workers)*maxNameBytes
	if j.Violation != nil {
		bytes += len(j.Violation.Table) + len(j.Violation.Bus)
	}
	for _, e := range j.PastEndings {
		bytes += pastEndingBytes + len(e.Reason)
	}
	for _, sub := range j.Subscriptions {
		bytes += subscriptionBytes + len(sub.Key)
	}
	return bytes
}

// extraPlaces returns the places that the job occupies in addition to its first.
func (j *Job) extraPlaces() int { return j.variableBytes() / placeBytes }

// needsPlaceFor reports whether a subscription would make the job occupy another place.
func (j *Job) needsPlaceFor(tenant, key string) bool {
	return j.subscriptionIndex(tenant, key) < 0 && (j.variableBytes()+subscriptionBytes+len(key))/placeBytes > j.extraPlaces()
}

// extraCounts sums the extra places of jobs.
type extraCounts struct {
	all  int
	held int // of the jobs that are live or unfetched, and so cannot be forgotten
}

func (c *extraCounts) add(places int, isHeld bool) {
	c.all += places
	if isHeld {
		c.held += places
	}
}

// inForce returns the counts that apply in the state's log version.
func (c extraCounts) inForce(s *State) extraCounts {
	if s.LogVersion() < FetchesVersion {
		return extraCounts{}
	}
	return c
}

// extraPlacesInUse returns the extra places of all records and pins.
func (s *State) extraPlacesInUse() extraCounts {
	counts := s.extra
	counts.add(placesPerPin*max(len(s.pins)-pinsWithoutPlace, 0), true)
	return counts.inForce(s)
}

// placesOf returns the places that become free if a finished job is forgotten.
func (s *State) placesOf(j *Job) int { return 1 + extraCounts{all: j.extraPlaces()}.inForce(s).all }

// occupiedPlaces returns the number that is compared with FinishedJobsMax: the finished jobs and all extra places, minus
// one for each pinned job, even if the pinned job is live.
func (s *State) occupiedPlaces() int {
	return len(s.jobs) - s.countByState[Accepted] - len(s.pins) + s.extraPlacesInUse().all
}

// freePlaces returns how many more proofs the limit has room for, after the unfetched proofs and those of the live jobs.
func (s *State) freePlaces() int {
	return int(s.config.FinishedJobsMax) - s.unfetchedCount - s.countByState[Accepted] - s.extraPlacesInUse().held
}
