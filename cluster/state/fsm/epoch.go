package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
)

// A family is a group of built-in circuits, and each variant of it has its own proving and verifying key (key.go). Keys
// are derived deterministically from their circuits, so rotating a family's keys does not change their values. Instead,
// a rotation starts a new epoch. Each job records its epoch, and so do the leases under which devices work on it. An
// earlier epoch stays valid for a grace period. After that, no proof of a job of that epoch is released to a tenant.
//
// Jobs that were accepted before log version 2 was enabled have epoch 0, which never ends.

// epochOf returns the epoch for a job that is being submitted: the latest epoch in which the variant has a key with
// that fingerprint whose grace period is not over. If there is no such key, as for a variant that the state does not
// know yet, it returns the family's current epoch. The first epoch is 1.
func (s *State) epochOf(id VariantID, fingerprint Digest) uint64 {
	for _, k := range slices.Backward(s.keys[id]) {
		if k.Fingerprint == fingerprint && !s.isGraceOver(k) {
			return k.Epoch
		}
	}
	if f := s.families[id.Family]; f != nil {
		return f.Epoch
	}
	return 1
}

// IsEpochOver reports whether an epoch has ended for a variant, so that work of that epoch is no longer accepted. An
// earlier epoch has ended if the grace period of its key is over, or if the variant has no key of that epoch. Epoch 0
// means that no epoch was given, and never ends.
func (s *State) IsEpochOver(id VariantID, epoch uint64) bool {
	f := s.families[id.Family]
	if epoch == 0 || f == nil || epoch >= f.Epoch {
		return false
	}
	for _, k := range s.keys[id] {
		if k.Epoch == epoch {
			return s.isGraceOver(k)
		}
	}
	return true
}

// RotatedMS returns the latest time at which a family's keys were rotated or a validator registered keys, or 0 if
// neither has happened. It is called for every node's status report, so it must be cheap and copies no records.
func (s *State) RotatedMS() (ms int64) {
	for _, f := range s.families {
		ms = max(ms, f.RotatedMS)
	}
	for _, v := range s.validators {
		ms = max(ms, v.Registrations[len(v.Registrations)-1].AtMS)
	}
	return ms
}

// JobsOfEndedEpochs returns copies of up to limit live jobs whose epochs have ended. Their proofs cannot be released.
func (s *State) JobsOfEndedEpochs(limit int) []*Job {
	return s.liveJobsWithKeys(limit, func(k keyEpoch) bool { return s.IsEpochOver(k.VariantID, k.epoch) })
}

// LiveJobsOfVariants returns copies of the live jobs whose circuits match.
func (s *State) LiveJobsOfVariants(match func(VariantID) bool) []*Job {
	return s.liveJobsWithKeys(len(s.jobs), func(k keyEpoch) bool { return match(k.VariantID) })
}

// liveJobsWithKeys returns copies of up to limit live jobs whose keys match. It reads no job unless there is such a job.
func (s *State) liveJobsWithKeys(limit int, match func(keyEpoch) bool) (jobs []*Job) {
	matching := 0
	for k, count := range s.liveCountByEpoch { // A sum does not depend on the map's order.
		if match(k) {
			matching += count
		}
	}
	limit = min(limit, matching)
	for j := range s.liveJobs.jobs() {
		if len(jobs) == limit {
			break
		}
		if match(keyEpoch{j.VariantID, j.Epoch}) {
			jobs = append(jobs, j.clone())
		}
	}
	return jobs
}

// checkEpochActive returns an error if the key epoch of a job has ended.
func (s *State) checkEpochActive(j *Job) *fault.Error {
	if s.IsEpochOver(j.VariantID, j.Epoch) {
		return fault.New(fault.CodeKeyEpoch, "job %s uses key epoch %d of family %s, which has ended", j.ID, j.Epoch, j.Family)
	}
	return nil
}

// mergeEpoch is a step of restoring a backup. s is the state of the backup, and present is a family of the running
// cluster. If the backup's family is in an earlier epoch, mergeEpoch moves it to the present epoch, together with its
// current keys and the live jobs of its current epoch. In this way, a restore never brings back an old epoch.
func (s *State) mergeEpoch(present *Family) {
	old := s.families[present.Name]
	if old == nil {
		if len(s.families) < maxFamilies {
			s.families[present.Name] = &Family{Name: present.Name, Epoch: present.Epoch, RotatedMS: present.RotatedMS}
		}
		return
	}
	if old.Epoch >= present.Epoch {
		return
	}
	next := *old
	next.Epoch, next.RotatedMS = present.Epoch, present.RotatedMS
	s.families[next.Name] = &next
	for id, list := range s.keys {
		if k := newestKey(list); id.Family == next.Name && k.GraceUntilMS == 0 { // Only a current key has no grace period.
			current := *k
			current.Epoch = next.Epoch
			s.keys[id] = append(slices.Clone(list[:len(list)-1]), &current)
		}
	}
	for _, j := range slices.Collect(s.liveJobs.jobs()) {
		if j.Family == next.Name && j.Epoch == old.Epoch {
			moved := *j
			moved.Epoch = next.Epoch
			s.replaceJob(j, &moved)
		}
	}
}
