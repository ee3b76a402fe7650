package fsm

import (
	"maps"
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// This file accounts for the disk space that tenants use on the voters, and lets a tenant free space by deleting jobs.
// Tenants that submit the same job share it, and each submission is a Subscription. A tenant "knows" a job if it has
// any subscription to the job, and "wants" the job if such a subscription is active, that is, not withdrawn.

// Space is what a tenant occupies on each voter's disk, in bytes. Tenants that share a job are each charged an equal
// share of it.
type Space struct {
	Witnesses uint64 // of live jobs, and of jobs that ended recently
	Proofs    uint64
	Circuits  uint64
	Reserved  uint64 // for the proofs of live jobs and aggregations
}

// Total returns the bytes that count against the tenant's limit.
func (u Space) Total() uint64 { return u.Witnesses + u.Proofs + u.Circuits + u.Reserved }

// jobSpace holds the running sums over the jobs of one tenant. countSpace maintains it.
type jobSpace struct {
	Space                      // Witnesses covers only live jobs, and Circuits is zero
	jobCount       int         // the number of jobs that the tenant knows
	unfetchedCount int         // the number of proofs that it has yet to fetch
	extra          extraCounts // its share of the extra places of large jobs
	// witnessBytesByEndMinute sums the witnesses of finished jobs by the minute in which the job ended. Voters keep
	// such a witness only for a while, so AccountOf adds up only the recent minutes.
	witnessBytesByEndMinute map[int64]uint64
}

// witnessBytesEndedIn sums the entries of witnessBytesByEndMinute from one minute to another, both included.
func (u *jobSpace) witnessBytesEndedIn(first, last int64) (sum uint64) {
	if last-first < int64(len(u.witnessBytesByEndMinute)) {
		for minute := first; minute <= last; minute++ {
			sum += u.witnessBytesByEndMinute[minute]
		}
		return sum
	}
	for minute, bytes := range u.witnessBytesByEndMinute { // Map order does not affect a sum.
		if first <= minute && minute <= last {
			sum += bytes
		}
	}
	return sum
}

const minuteMS = int64(time.Minute / time.Millisecond)

// ReservedBytes returns the disk space that the voters keep free for the proof of a live job. If the job states no bound,
// the default depends on whether its circuit v is registered (user-defined) or belongs to a built-in family.
func (d *Demand) ReservedBytes(v VariantID) uint64 {
	switch {
	case d.ProofBytesMax != 0:
		return d.ProofBytesMax
	case v.IsRegistered():
		return registeredProofBytes
	}
	return familyProofBytes
}

// StoredBytes returns the size of the witness that the voters store, or 0 if they store no witness for the job.
func (p *Statement) StoredBytes() uint64 {
	if p.HasWitness() {
		return p.WitnessBytes
	}
	return 0
}

// countSpace adds a job to the sums of its tenants if sign is 1, and takes it away if sign is -1. For example, if
// tenants A and B want a released (proved and final) job and C has cancelled it, A and B are each charged half of the
// proof, and all three a third of the witness.
func (s *State) countSpace(j *Job, sign int) {
	if j.IsLive() {
		s.reservedBytes += uint64(sign) * j.ReservedBytes(j.VariantID)
	}
	if j.AwaitsFetch() {
		s.unfetchedCount += sign
	}
	extraPlaces := sign * j.extraPlaces()
	s.extra.add(extraPlaces, j.IsLive() || j.AwaitsFetch())
	var knownTo []string
	for _, sub := range j.Subscriptions {
		if !slices.Contains(knownTo, sub.Tenant) {
			knownTo = append(knownTo, sub.Tenant)
		}
	}
	wantedBy := j.activeTenants()
	if len(wantedBy) == 0 { // The voters keep a proof for as long as any tenant knows its job.
		wantedBy = knownTo
	}
	// A sign of -1 wraps around in uint64, so adding the share subtracts it.
	shareOf := func(bytes uint64, among []string) uint64 { return uint64(sign) * (bytes / uint64(len(among))) }
	for _, tenant := range knownTo {
		u := s.spaceByTenant[tenant]
		if u == nil {
			u = &jobSpace{witnessBytesByEndMinute: map[int64]uint64{}}
			s.spaceByTenant[tenant] = u
		}
		switch wanted := slices.Contains(wantedBy, tenant); {
		case j.IsLive() && wanted:
			u.Witnesses += shareOf(j.StoredBytes(), wantedBy)
			u.Reserved += shareOf(j.ReservedBytes(j.VariantID), wantedBy)
		case j.Release != nil && wanted:
			u.Proofs += shareOf(j.Release.ProofBytes, wantedBy)
		}
		if !j.IsLive() {
			minute := j.FinishedMS / minuteMS
			u.witnessBytesByEndMinute[minute] += shareOf(j.StoredBytes(), knownTo)
			if u.witnessBytesByEndMinute[minute] == 0 {
				delete(u.witnessBytesByEndMinute, minute)
			}
		}
		if j.AwaitsFetchBy(tenant) {
			u.unfetchedCount += sign
		}
		u.extra.add(extraPlaces/len(knownTo), j.IsLive() || j.AwaitsFetch())
		u.jobCount += sign
		if u.jobCount == 0 {
			delete(s.spaceByTenant, tenant)
		}
	}
}

func (u *jobSpace) equal(other *jobSpace) bool {
	return u.Space == other.Space && u.jobCount == other.jobCount && u.unfetchedCount == other.unfetchedCount &&
		u.extra == other.extra && maps.Equal(u.witnessBytesByEndMinute, other.witnessBytesByEndMinute)
}

// countUnsubmittedNodes adds the nodes of a live aggregation that have no job yet to the tenant's count, or subtracts
// them if sign is -1. An aggregation combines proofs through a tree of further jobs, its nodes. Space is reserved for
// their proofs in advance.
func (s *State) countUnsubmittedNodes(a *Aggregation, sign int) {
	for _, id := range a.Jobs {
		if a.IsLive() && id == (JobID{}) {
			s.unsubmittedNodes[a.Tenant] += sign
		}
	}
	if s.unsubmittedNodes[a.Tenant] == 0 {
		delete(s.unsubmittedNodes, a.Tenant)
	}
}

// ReservedBytes returns the disk space for the proofs of all live jobs, and of the nodes that live aggregations will
// submit.
func (s *State) ReservedBytes() uint64 {
	bytes := s.reservedBytes
	for _, nodes := range s.unsubmittedNodes { // A sum does not depend on the map's order.
		bytes += uint64(nodes) * NodeProofBytes
	}
	return bytes
}

// Discarded records a job that was removed before its retention period ended, because its tenant deleted it or its
// circuit was removed. Voters delete its witness and its proof early, unless another job needs them. Both still count
// against the tenant for discardDelayMS, which gives the voters time to do so.
//
// No command's outcome depends on these records, and snapshots omit them. A voter that lacks a record finds that
// no job has the artifacts, and deletes them a little later.
type Discarded struct {
	Witness, Proof Digest // each is zero if the voters store no such file
	AtMS           int64  // when the job was discarded

	tenant                   string
	witnessBytes, proofBytes uint64
	endedMS                  int64 // the job's FinishedMS
}

// Discarded lists the jobs that were discarded in the last few minutes, oldest first.
func (s *State) Discarded() []Discarded {
	return slices.DeleteFunc(slices.Clone(s.discarded), func(d Discarded) bool { return d.AtMS+discardDelayMS <= s.nowMS })
}

// discardJob removes a finished job before its retention period ends, and records it as Discarded for the tenant.
func (t *transition) discardJob(j *Job, tenant string) {
	t.forgetJob(j)
	t.expireDiscarded()
	d := Discarded{AtMS: t.nowMS, tenant: tenant, endedMS: j.FinishedMS}
	if j.HasWitness() {
		d.Witness, d.witnessBytes = j.WitnessDigest, j.WitnessBytes
	}
	if j.Release != nil {
		d.Proof, d.proofBytes = j.Release.ProofDigest, j.Release.ProofBytes
	}
	t.discarded = append(t.discarded, d)
	addCount(t.discardedCounts, tenant, 1)
}

// expireDiscarded drops the records of discarded jobs that are too old, and leaves room for another record.
func (t *transition) expireDiscarded() {
	for len(t.discarded) > 0 && (t.discarded[0].AtMS+discardDelayMS <= t.nowMS || len(t.discarded) >= MaxFinishedJobs) {
		addCount(t.discardedCounts, t.discarded[0].tenant, -1)
		t.discarded = t.discarded[1:]
	}
	if len(t.discarded) == 0 {
		t.discarded = nil // This frees the array.
	}
}

// DeleteJobs removes a tenant's subscriptions from jobs that have finished or that the tenant no longer wants. That
// frees the idempotency keys. A job that no other tenant knows is removed (see Discarded). The command
// deletes either all of the listed jobs or none of them.
type DeleteJobs struct {
	Header
	Tenant string
	Jobs   []JobID
}

func (*DeleteJobs) kind() kind { return kindDeleteJobs }

func (c *DeleteJobs) serialize(w *wire.Coder) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	wire.List(w, &c.Jobs, MaxDeleted, "jobs", func(id *JobID) { w.Fixed(id[:], "job") })
}

func (c *DeleteJobs) apply(t *transition) *fault.Error {
	for _, id := range c.Jobs {
		if err := t.checkDeletable(c.Tenant, id); err != nil {
			return err
		}
	}
	for _, id := range c.Jobs {
		j := t.jobs[id]
		if j == nil || !j.IsKnownTo(c.Tenant) { // The job is listed twice, and was already deleted.
			continue
		}
		t.result.Count++
		next := *j
		next.Subscriptions = slices.DeleteFunc(slices.Clone(j.Subscriptions), func(s Subscription) bool { return s.Tenant == c.Tenant })
		if len(next.Subscriptions) == 0 {
			t.discardJob(j, c.Tenant)
			continue
		}
		t.replaceJob(j, &next)
		t.emit(Event{Kind: JobChanged, Job: id, State: j.State})
	}
	return nil
}

// checkDeletable returns the reason why a tenant may not delete a job, or nil.
func (s *State) checkDeletable(tenant string, id JobID) *fault.Error {
	j := s.jobs[id]
	var err *fault.Error
	switch {
	case j == nil || !j.IsKnownTo(tenant):
		return fault.New(fault.CodeNoJob, "tenant %s has no job %s", tenant, id)
	case j.IsLive() && j.IsWantedBy(tenant):
		err = fault.New(fault.CodeFinal, "job %s has not ended", id)
		err.Remedy = "wait for its proof, or cancel it first"
	case s.isPinned(id):
		err = fault.New(fault.CodeFinal, "an aggregation or a history needs job %s", id)
		err.Remedy = "wait until the aggregation has expired, or remove the history"
	case j.HasWitness() && s.WitnessQuarantined(j.WitnessDigest):
		// Only the job's record shows which aggregate proofs cover the quarantined witness.
		err = s.checkWitnessNotQuarantined(j.WitnessDigest)
	default:
		// While a family of circuits is frozen (suspended by an operator), an incident may require its proofs to be
		// verified again. j.Families lists the families that an aggregate proof covers.
		err = s.checkNotFrozen(j.Family)
		if err == nil && len(j.Families) > 0 {
			err = s.checkLeavesNotFrozen(j.Families)
		}
	}
	return err
}

// FetchedJobs lists up to MaxDeleted jobs whose proofs the tenant has fetched, and which it may delete.
func (s *State) FetchedJobs(tenant string) (list []JobID) {
	for j := range s.finishedJobs.jobs() {
		if j.Fetched && s.checkDeletable(tenant, j.ID) == nil {
			list = append(list, j.ID)
			if len(list) == MaxDeleted {
				break
			}
		}
	}
	return list
}
