package fsm

import (
	"cmp"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
)

// This file checks that a State is consistent. Loading a snapshot runs checkStructure, a state from elsewhere must also
// pass CheckDecoded, and CheckInvariants runs every check. No command depends on these checks, so they may use map order
// and goroutines.

// CheckInvariants returns the first violated invariant that it finds, or nil. The package comment lists the invariants.
// The function is slow, because it builds the indexes and verifies the receipts of every released job again.
func CheckInvariants(s *State) error {
	if err := CheckEdited(s); err != nil {
		return err
	}
	if err := s.checkIndex(); err != nil {
		return err
	}
	if err := s.checkShortcuts(); err != nil {
		return err
	}
	return s.checkReceipts(Records{})
}

// CheckDecoded checks what ReadSnapshot leaves out. known must be the jobs of a verified state of a cluster with the
// same name, because their receipts are not verified again.
func CheckDecoded(s *State, known Records) error {
	if err := s.checkRelations(); err != nil {
		return err
	}
	return s.checkReceipts(known)
}

// CheckEdited checks a verified state after a restore or a recovery has edited it. Those add no receipts.
func CheckEdited(s *State) error {
	if err := s.checkStructure(); err != nil {
		return err
	}
	return s.checkRelations()
}

// checkRelations checks that the jobs fit their circuits, aggregations and histories.
func (s *State) checkRelations() error {
	if err := s.checkCircuitJobs(); err != nil {
		return err
	}
	return s.checkPins()
}

// checkReceipts verifies that every released job (a job that has ended with a proof) has valid receipts (signed
// statements that the proof was stored and verified) from a quorum of voters. A signature takes about 50 µs, so the
// jobs are divided among all cores.
func (s *State) checkReceipts(known Records) error {
	var released []*Job
	for j := range s.finishedJobs.jobs() {
		if j.State == Released && !known.hasRelease(j) {
			released = append(released, j)
		}
	}
	chunkSize := max(minReleasesPerGoroutine, (len(released)+runtime.GOMAXPROCS(0)-1)/runtime.GOMAXPROCS(0))
	var chunks [][]*Job
	for chunk := range slices.Chunk(released, chunkSize) {
		chunks = append(chunks, chunk)
	}
	errs := make([]error, len(chunks))
	var wg sync.WaitGroup
	for i, chunk := range chunks {
		wg.Go(func() {
			for _, j := range chunk {
				if err := j.Release.check(s.cluster, j); err != nil {
					errs[i] = fmt.Errorf("job %s: %w", j.ID, err)
					return
				}
			}
		})
	}
	wg.Wait()
	return cmp.Or(errs...)
}

// minReleasesPerGoroutine is the smallest number of released jobs that justifies another goroutine.
const minReleasesPerGoroutine = 64

// checkStructure checks the records themselves, but not signatures.
func (s *State) checkStructure() error {
	if err := s.config.check(); err != nil {
		return fmt.Errorf("configuration: %w", err)
	}
	isSortedSet := slices.IsSortedFunc(s.voters, compareNodeIDs) && len(slices.Compact(slices.Clone(s.voters))) == len(s.voters)
	if !isSortedSet || len(s.voters) > MaxVoters {
		return fmt.Errorf("voters: not a sorted set of at most %d", MaxVoters)
	}
	// An unconfirmed jump of the clock (clock.go) was recorded in the past, and its target is still in the future.
	clockWithinJump := s.jump.atMS <= s.nowMS && s.nowMS < s.jump.toMS
	if s.jump != (clockJump{}) && !clockWithinJump {
		return fmt.Errorf("clock: %d ms, with an unconfirmed jump from %d to %d", s.nowMS, s.jump.atMS, s.jump.toMS)
	}
	hasVersion := s.keyring.Version != 0
	hasStep := s.keyring.Step != 0
	hasKeys := len(s.keyring.KeyDigests) != 0
	if hasVersion != hasStep || hasVersion != hasKeys {
		return fmt.Errorf("keyring: version %d, step %d, %d keys", s.keyring.Version, s.keyring.Step, len(s.keyring.KeyDigests))
	}
	checks := []func() error{
		s.checkJobs, s.checkTotals, s.checkFamilyRecords, s.checkKeys, s.checkMembers, s.checkDualControl,
		s.checkCircuits, s.checkAggregations, s.checkTenants, s.checkSettings,
		s.checkValidatorRecords, s.checkTokenRecords, s.checkIncidentRecords, s.checkQuarantineRecords,
	}
	for _, check := range checks {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

// checkJobs checks each job, and then the rules that concern all jobs together.
func (s *State) checkJobs() error {
	var acceptIndexes []uint64
	subscriptions := 0
	for id, j := range s.jobs {
		if err := s.checkJob(id, j); err != nil {
			return fmt.Errorf("job %s: %w", id, err)
		}
		acceptIndexes = append(acceptIndexes, j.AcceptIndex)
		subscriptions += len(j.Subscriptions)
	}
	if sortAndFindDuplicate(acceptIndexes) {
		return fmt.Errorf("jobs: two jobs were accepted by the same log entry")
	}
	if subscriptions != len(s.bySubscription) { // Two subscriptions with the same tenant and key would share an entry.
		return fmt.Errorf("jobs: %d subscriptions under %d idempotency keys", subscriptions, len(s.bySubscription))
	}
	// A live job has the state Accepted. Pinned jobs, which are kept for an aggregation or a history
	// (pin.go), may exceed both limits.
	if n := s.countByState[Accepted]; n > maxLiveJobs+maxPinned {
		return fmt.Errorf("%d live jobs", n)
	}
	finishedMax := MaxFinishedJobs + maxPinned
	if s.LogVersion() >= FetchesVersion { // Tenants may have asked for all proofs again before the live jobs ended.
		finishedMax += maxLiveJobs
	}
	if n := len(s.jobs) - s.countByState[Accepted]; n > finishedMax {
		return fmt.Errorf("%d finished jobs", n)
	}
	return nil
}

// checkJob checks the record j, which is stored under id, against the invariants in the comment of Job. A subscription
// is one tenant's request for the job. A job that has ended without a proof is revived if it is submitted again.
func (s *State) checkJob(id JobID, j *Job) error {
	wanted := false
	for _, sub := range j.Subscriptions {
		if sub.Tenant == "" || sub.Key == "" {
			return fmt.Errorf("subscription %q of %q", sub.Key, sub.Tenant)
		}
		wanted = wanted || sub.Status == Active
	}
	finished := j.FinishIndex != 0
	finishIndexValid := j.AcceptIndex < j.FinishIndex && j.FinishIndex <= s.applied
	finishTimeValid := j.AcceptedMS <= j.FinishedMS && j.FinishedMS <= s.latestMS()
	hasFailure := j.Code != "" || j.Reason != ""
	unexpectedFailure := hasFailure && j.State != Failed && j.State != Quarantined
	missingCode := j.State == Failed && j.Code == ""
	switch {
	case id != j.ID:
		return fmt.Errorf("the record has another ID")
	case j.State != Accepted && j.State != Released && j.State != Failed && j.State != Cancelled && j.State != Quarantined:
		return fmt.Errorf("state %d", j.State)
	case len(j.Subscriptions) == 0:
		return fmt.Errorf("the job has no subscriptions")
	case j.IsLive() && !wanted:
		return fmt.Errorf("the job is live, but has no active subscription")
	case (j.State == Cancelled || j.State == Quarantined) && wanted:
		return fmt.Errorf("the job is %s, but has an active subscription", j.State)
	case j.AcceptIndex == 0 || j.AcceptIndex > s.applied || j.AcceptedMS > s.latestMS():
		return fmt.Errorf("accepted at index %d, but the applied index is %d", j.AcceptIndex, s.applied)
	case j.IsLive() == finished, j.IsLive() && j.FinishedMS != 0:
		return fmt.Errorf("%s, finished at %d", j.State, j.FinishIndex)
	case finished && (!finishIndexValid || !finishTimeValid):
		return fmt.Errorf("accepted at index %d and finished at %d, but the applied index is %d", j.AcceptIndex, j.FinishIndex, s.applied)
	case (j.State == Released) != (j.Release != nil):
		return fmt.Errorf("%s, release %v", j.State, j.Release)
	case unexpectedFailure || missingCode:
		return fmt.Errorf("%s with code %q", j.State, j.Code)
	case len(j.PastEndings) != min(int(j.RevivalCount), maxPastEndings):
		return fmt.Errorf("revived %d times, %d endings", j.RevivalCount, len(j.PastEndings))
	}
	for _, e := range j.PastEndings {
		if e.State != Failed && e.State != Cancelled && e.State != Quarantined {
			return fmt.Errorf("revived from %s", e.State)
		}
	}
	return nil
}

// sortAndFindDuplicate reports whether a value occurs twice in list. It overwrites list.
func sortAndFindDuplicate(list []uint64) bool {
	slices.Sort(list)
	return len(slices.Compact(list)) != len(list)
}

// checkIndex rebuilds the jobIndex from the jobs, and compares the result with the incrementally maintained index.
func (s *State) checkIndex() error {
	fresh := &State{jobs: map[JobID]*Job{}, jobIndex: newJobIndex()}
	for _, j := range s.jobs {
		if j.ID != JobIDOf(j.Spec) { // A snapshot has no IDs, so they are derived like the index.
			return fmt.Errorf("job %s: the ID is not the digest of the spec", j.ID)
		}
		fresh.replaceJob(nil, j.clone())
	}
	switch {
	case !maps.Equal(fresh.bySubscription, s.bySubscription):
		return fmt.Errorf("index: idempotency keys")
	case !maps.Equal(fresh.liveCountByTenant, s.liveCountByTenant):
		return fmt.Errorf("index: jobs of tenants")
	case !maps.Equal(fresh.liveCountByFingerprint, s.liveCountByFingerprint) || !maps.Equal(fresh.liveCountByEpoch, s.liveCountByEpoch):
		return fmt.Errorf("index: keys in use")
	case !maps.EqualFunc(fresh.jobsByCircuit, s.jobsByCircuit, circuitJobs.equal):
		return fmt.Errorf("index: jobs of circuits")
	case !maps.EqualFunc(fresh.spaceByTenant, s.spaceByTenant, (*jobSpace).equal) || fresh.reservedBytes != s.reservedBytes:
		return fmt.Errorf("index: disk space of tenants")
	case fresh.unfetchedCount != s.unfetchedCount:
		return fmt.Errorf("index: unfetched proofs")
	case fresh.extra != s.extra:
		return fmt.Errorf("index: places of large jobs")
	case !maps.Equal(fresh.deadlines, s.deadlines):
		return fmt.Errorf("index: deadlines")
	case fresh.countByState != s.countByState:
		return fmt.Errorf("index: counters %v, recounted %v", s.countByState, fresh.countByState)
	case !slices.Equal(fresh.allJobs.sortAndListIDs(), jobIDs(&s.allJobs)):
		return fmt.Errorf("index: order of jobs")
	case !slices.Equal(fresh.liveJobs.sortAndListIDs(), jobIDs(&s.liveJobs)):
		return fmt.Errorf("index: order of live jobs")
	case !slices.Equal(fresh.finishedJobs.sortAndListIDs(), jobIDs(&s.finishedJobs)):
		return fmt.Errorf("index: order of finished jobs")
	}
	return nil
}

// sortAndListIDs sorts the list in place and returns the IDs of its jobs. checkIndex needs this because it fills its lists
// in map order. The list must have no stale entries.
func (l *jobList) sortAndListIDs() []JobID {
	slices.SortFunc(l.entries, compareEntries)
	return jobIDs(l)
}

func jobIDs(l *jobList) (list []JobID) {
	for j := range l.jobs() {
		list = append(list, j.ID)
	}
	return list
}

// checkTotals checks the lifetime counters: the jobs begun, minus the jobs ended, must equal the number of live jobs.
func (s *State) checkTotals() error {
	t := s.totals
	begun := t.Accepted + t.Revived
	ended := t.Released + t.Failed + t.Cancelled + t.Quarantined
	if begun-ended != uint64(s.countByState[Accepted]) {
		return fmt.Errorf("totals: %d begun, %d ended, %d live", begun, ended, s.countByState[Accepted])
	}
	return nil
}

// checkFamilyRecords checks the families of built-in circuits.
func (s *State) checkFamilyRecords() error {
	for name, f := range s.families {
		nameValid := name != "" && name == f.Name
		freezeValid := f.Frozen || (f.Reason == "" && f.FrozenMS == 0)
		if !nameValid || f.Epoch == 0 || !freezeValid {
			return fmt.Errorf("family %q: %+v", name, *f)
		}
	}
	return nil
}

// checkKeys checks the keys of the families' variants (epoch.go). A variant's keys are in ascending order of epoch, and
// a key has a grace period exactly if its epoch is earlier than its family's.
func (s *State) checkKeys() error {
	if len(s.keys) > maxVariants {
		return fmt.Errorf("%d variants", len(s.keys))
	}
	for id, list := range s.keys {
		f := s.families[id.Family]
		if f == nil || len(list) == 0 || len(list) > maxEpochs {
			return fmt.Errorf("variant %s: %d keys, family %v", id, len(list), f)
		}
		for i, k := range list {
			ascending := i == 0 || k.Epoch > list[i-1].Epoch
			epochValid := k.Epoch != 0 && k.Epoch <= f.Epoch && ascending
			isFormer, hasGrace := k.Epoch < f.Epoch, k.GraceUntilMS != 0
			if k.VariantID != id || !epochValid || isFormer != hasGrace {
				return fmt.Errorf("key of epoch %d of %s: grace until %d, family in epoch %d", k.Epoch, id, k.GraceUntilMS, f.Epoch)
			}
		}
	}
	return nil
}

func (s *State) checkMembers() error {
	names := map[string]bool{}
	for id, m := range s.members {
		idValid := m.ID == id && s.revoked[id] == nil
		nameValid := m.Name != "" && !names[m.Name]
		tenantMatchesRole := (m.Role == RoleValidator) == (m.Tenant != "")
		if !idValid || !nameValid || !tenantMatchesRole {
			return fmt.Errorf("member %s: %q, %s", id, m.Name, m.Role)
		}
		if m.Pool != "" && m.Role != RoleWorker {
			return fmt.Errorf("member %s: a %s in pool %s", m.Name, m.Role, m.Pool)
		}
		if _, ok := ed25519Key(m.PublicKey); m.Role == RoleVoter && !ok {
			return fmt.Errorf("voter %s: no Ed25519 key", m.Name)
		}
		names[m.Name] = true
	}
	return nil
}

func (s *State) checkValidatorRecords() error {
	for id, v := range s.validators {
		if len(v.Registrations) == 0 {
			return fmt.Errorf("validator %s: no registration", id)
		}
		for i, r := range v.Registrations {
			ascending := i == 0 || r.Epoch > v.Registrations[i-1].Epoch
			unexpectedReason := !r.Revoked && r.Reason != ""
			if !ascending || len(r.PublicKey) == 0 || unexpectedReason {
				return fmt.Errorf("validator %s: registration of epoch %d", id, r.Epoch)
			}
		}
	}
	return nil
}

func (s *State) checkTokenRecords() error {
	for id, k := range s.tokens {
		tenantMatchesRole := (k.Role == RoleValidator) == (k.Tenant != "")
		unexpectedSpender := !k.Spent && (k.SpentBy != NodeID{} || k.SpentMS != 0)
		if id == "" || !tenantMatchesRole || unexpectedSpender {
			return fmt.Errorf("token %s: role %s, spent %v", id, k.Role, k.Spent)
		}
		isPoolToken, hasLimit := k.Pool != "", k.Limit != 0
		invalidPoolToken := isPoolToken && (k.Role != RoleWorker || k.Spent)
		if isPoolToken != hasLimit || invalidPoolToken {
			return fmt.Errorf("token %s: pool %q with limit %d", id, k.Pool, k.Limit)
		}
	}
	return nil
}

func (s *State) checkIncidentRecords() error {
	for id, i := range s.incidents {
		unnamed := id == "" || i.Family == ""
		unexpectedLifter := i.LiftedMS == 0 && i.LiftedBy != ""
		unexpectedResult := i.CheckedMS == 0 && i.Proofs+i.Unchecked+uint32(len(i.Suspects)) != 0
		if unnamed || unexpectedLifter || unexpectedResult {
			return fmt.Errorf("incident %q: %+v", id, *i)
		}
	}
	return nil
}

func (s *State) checkQuarantineRecords() error {
	for key, q := range s.quarantine {
		expiryMatchesKind := (q.Kind == ClosedTenant) == (q.UntilMS != 0)
		tenantMatchesKind := (q.Kind == QuarantinedSpec) == (q.Tenant != "")
		if q.Subject == "" || !expiryMatchesKind || !tenantMatchesKind {
			return fmt.Errorf("quarantine: %v", key)
		}
	}
	return nil
}
