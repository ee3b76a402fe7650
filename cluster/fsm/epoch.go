package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
)

// A key is a function of its circuit, so a rotation does not change it: what begins is an
// epoch, which jobs carry, and leases with them. When the grace of a former epoch is over, none
// of its jobs is released any more. Jobs that were accepted before version 2 was in force have
// epoch 0, which never ends.

// epochOf is the epoch that a job has from here on: the latest that its key is good for. A
// variant that the state does not know yet is in its family's.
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

// IsEpochOver says that work for a variant in an epoch counts for nothing any more. Epoch 0 is
// that of whoever does not say.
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

// RotatedMS is when a key was last rotated, a family's or a validator's; 0 if never. Every node
// asks with each report, so nothing is copied.
func (s *State) RotatedMS() (ms int64) {
	for _, f := range s.families {
		ms = max(ms, f.RotatedMS)
	}
	for _, v := range s.validators {
		ms = max(ms, v.Registrations[len(v.Registrations)-1].AtMS)
	}
	return ms
}

// JobsOfEndedEpochs lists live jobs of epochs that are over, that many at most: they can only fail.
func (s *State) JobsOfEndedEpochs(limit int) (jobs []*Job) {
	for j := range s.liveJobs.jobs() {
		if len(jobs) == limit {
			break
		}
		if s.IsEpochOver(j.VariantID, j.Epoch) {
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

// mergeEpoch has a backup's family go on in the present epoch, with its keys and live jobs.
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
		if k := newestKey(list); id.Family == next.Name && k.GraceUntilMS == 0 {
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
