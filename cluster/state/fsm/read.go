package fsm

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"strings"

	"rpp-node/cluster/internal/base/wire"
)

// This file has the general read-only queries of the state. Services call the methods of State inside Machine.View. The
// exported methods return copies of the records, so the results stay valid after View has returned.

// Cluster returns the cluster's name.
func (s *State) Cluster() string { return s.cluster }

// AppliedIndex returns the index of the last log entry that was applied.
func (s *State) AppliedIndex() uint64 { return s.applied }

// NowMS returns the replicated clock in Unix milliseconds. The clock follows the timestamps of the commands (clock.go).
func (s *State) NowMS() int64 { return s.nowMS }

// Configuration returns the cluster's replicated configuration.
func (s *State) Configuration() Configuration { return s.config }

// Voters returns the voters of Raft's configuration, sorted.
func (s *State) Voters() []NodeID { return slices.Clone(s.voters) }

// Digest returns the digest of the whole state. It costs as much as writing a snapshot. If the state may be large, take
// a Snapshot instead, and compute its digest outside Machine.View.
func (s *State) Digest() Digest { return s.Snapshot().Digest() }

// Job returns the job with the given ID.
func (s *State) Job(id JobID) (*Job, bool) {
	if j := s.jobs[id]; j != nil {
		return j.clone(), true
	}
	return nil, false
}

// JobByIdempotencyKey returns the job that the tenant submitted under that key.
func (s *State) JobByIdempotencyKey(tenant, key string) (*Job, bool) {
	return s.Job(s.bySubscription[subscriptionKey{tenant, key}])
}

// Filter selects jobs. A job must match every field, and a field with the zero value matches all jobs.
type Filter struct {
	Tenant string   // a tenant that has submitted the job
	State  JobState // if Tenant is set, the state that this tenant sees (Job.ViewFor)
	Family string
	// Search is a prefix of the job's hexadecimal ID, or a substring of one of its idempotency keys. It must be in
	// lower case. If Tenant is set, only that tenant's keys are searched.
	Search string
	// Circuit is the fingerprint of a registered circuit.
	Circuit Digest
	// SinceMS and UntilMS limit the time of acceptance. UntilMS is excluded, and 0 sets no limit.
	SinceMS, UntilMS int64
	// Ended leaves out the live (waiting or running) jobs.
	Ended bool
}

func (f *Filter) matches(j *Job) bool {
	switch {
	case f.State != 0 && j.ViewFor(f.Tenant).State != f.State:
		return false
	case f.Family != "" && j.Family != f.Family:
		return false
	case j.AcceptedMS < f.SinceMS:
		return false
	case f.UntilMS != 0 && j.AcceptedMS >= f.UntilMS:
		return false
	case f.Ended && j.IsLive():
		return false
	case f.Circuit != (Digest{}) && (!j.IsRegistered() || j.Fingerprint != f.Circuit):
		return false
	case f.Tenant != "" && !j.IsKnownTo(f.Tenant):
		return false
	}
	return f.Search == "" || f.matchesSearch(j)
}

func (f *Filter) matchesSearch(j *Job) bool {
	return strings.HasPrefix(j.ID.String(), f.Search) || slices.ContainsFunc(j.Subscriptions, func(s Subscription) bool {
		return (f.Tenant == "" || s.Tenant == f.Tenant) && strings.Contains(strings.ToLower(s.Key), f.Search)
	})
}

// HasJobOf reports whether the job exists and the tenant has submitted it. Unlike Job, it copies nothing.
func (s *State) HasJobOf(tenant string, id JobID) bool {
	j := s.jobs[id]
	return j != nil && j.IsKnownTo(tenant)
}

// Jobs returns one page of the jobs that match f, the most recently accepted job first. Pass 0 as page for the first
// page, and then the value of next from the previous call. next is 0 after the last page.
//
// A call examines at most maxPageScan entries, because it delays Machine.Apply. A page may therefore be short or empty
// without being the last.
func (s *State) Jobs(f Filter, page uint64, limit int) (jobs []*Job, next uint64) {
	if limit <= 0 {
		limit = defaultPage
	}
	limit = min(limit, maxPage)
	entries := s.allJobs.entries
	// page is the log index of the last entry that the previous call examined. Continue with the older entries.
	if page != 0 {
		entries = entries[:sort.Search(len(entries), func(i int) bool { return entries[i].index >= page })]
	}
	for scanned := 0; len(entries) > 0; scanned++ {
		if len(jobs) == limit || scanned == maxPageScan {
			return jobs, next
		}
		last := entries[len(entries)-1]
		entries = entries[:len(entries)-1]
		next = last.index
		if j := s.allJobs.jobAt(last); j != nil && f.matches(j) {
			jobs = append(jobs, j.clone())
		}
	}
	return jobs, 0
}

// AllJobs yields a copy of every job, the oldest first.
func (s *State) AllJobs() iter.Seq[*Job] {
	return func(yield func(*Job) bool) {
		for j := range s.allJobs.jobs() {
			if !yield(j.clone()) {
				return
			}
		}
	}
}

// LiveJobs lists the live (waiting or running) jobs in the order in which they were accepted.
func (s *State) LiveJobs() []*Job { return cloneJobs(s.liveRecords()) }

// LiveJobs lists the live jobs in the order in which they were accepted. It holds the lock only to collect pointers.
// Records are immutable, so it can copy them afterwards without delaying Apply.
func (m *Machine) LiveJobs() []*Job {
	var live []*Job
	m.View(func(s *State) { live = s.liveRecords() })
	return cloneJobs(live)
}

// SharedLiveJobs is like LiveJobs, but returns the state's own records, which must not be modified. They stay valid after
// View has returned.
func (s *State) SharedLiveJobs() []*Job { return s.liveRecords() }

// liveRecords returns the state's own records of the live jobs, which must not be modified.
func (s *State) liveRecords() []*Job {
	return slices.AppendSeq(make([]*Job, 0, s.countByState[Accepted]), s.liveJobs.jobs())
}

func cloneJobs(records []*Job) []*Job {
	jobs := make([]*Job, len(records))
	for i, j := range records {
		jobs[i] = j.clone()
	}
	return jobs
}

// ReleasedSince lists the jobs of a family whose proofs were released (verified by a quorum of voters and made final)
// at or after sinceMS.
func (m *Machine) ReleasedSince(family string, sinceMS int64) []*Job {
	var found []*Job
	m.View(func(s *State) {
		for j := range s.finishedJobs.jobs() {
			if j.State == Released && j.Family == family && j.FinishedMS >= sinceMS {
				found = append(found, j)
			}
		}
	})
	return cloneJobs(found)
}

// Totals counts job events over the cluster's lifetime. Revived counts the jobs that were submitted again after they
// had ended without a proof.
type Totals struct {
	Accepted, Revived, Released, Failed, Cancelled, Quarantined uint64
}

func (t *Totals) serialize(w *wire.Coder) {
	for _, p := range []*uint64{&t.Accepted, &t.Revived, &t.Released, &t.Failed, &t.Cancelled, &t.Quarantined} {
		w.U64(p, "totals")
	}
}

// Counters summarises the jobs in the state.
type Counters struct {
	Live         int
	Finished     int   // finished jobs that the state still retains
	OldestLiveMS int64 // when the oldest live job was accepted; 0 if no job is live
	Totals       Totals
}

// Counters returns the current job counters.
func (s *State) Counters() Counters {
	c := Counters{Live: s.countByState[Accepted], Finished: len(s.jobs) - s.countByState[Accepted], Totals: s.totals}
	if j := s.liveJobs.first(); j != nil {
		c.OldestLiveMS = j.AcceptedMS
	}
	return c
}

// Families lists the circuit families that have keys or have ever been frozen, sorted by name.
func (s *State) Families() []Family {
	return sortedCopies(s.families, func(f *Family) Family { return *f }, func(a, b Family) int { return cmp.Compare(a.Name, b.Name) })
}

// Keys lists the circuit keys of all retained epochs, sorted by variant and epoch. A variant is one circuit of a
// family, and each rotation of the family's keys begins a new epoch.
func (s *State) Keys() []Key {
	var list []Key
	for _, keys := range s.keys {
		for _, k := range keys {
			list = append(list, *k)
		}
	}
	slices.SortFunc(list, func(a, b Key) int { return compareKeys(&a, &b) })
	return list
}

// CurrentKey returns a variant's key for the current epoch of its family, if that key has been recorded.
func (s *State) CurrentKey(id VariantID) (Key, bool) {
	if k := newestKey(s.keys[id]); k != nil && k.GraceUntilMS == 0 { // A rotation gives the old keys a grace period.
		return *k, true
	}
	return Key{}, false
}

// Validator returns the registration of a validator of the built-in chain.
func (s *State) Validator(id ValidatorID) (*Validator, bool) {
	if v := s.validators[id]; v != nil {
		return v.clone(), true
	}
	return nil, false
}

// Validators lists all validators, sorted by ID.
func (s *State) Validators() []*Validator {
	return sortedCopies(s.validators, (*Validator).clone, func(a, b *Validator) int { return slices.Compare(a.ID[:], b.ID[:]) })
}

// Tokens lists the join tokens, including spent and recently expired tokens, sorted by ID.
func (s *State) Tokens() []Token {
	return sortedCopies(s.tokens, func(k *Token) Token { return *k }, func(a, b Token) int { return cmp.Compare(a.ID, b.ID) })
}

// Member returns the member with the given ID.
func (s *State) Member(id NodeID) (*Member, bool) {
	if m := s.members[id]; m != nil {
		return m.clone(), true
	}
	return nil, false
}

// APIAddress returns the address of a member's API, or "" if there is no such member. Unlike Member, it copies no
// record, because Raft needs the address for every message that it sends.
func (s *State) APIAddress(id NodeID) string {
	if m := s.members[id]; m != nil {
		return m.APIAddress
	}
	return ""
}

// Members lists all members, sorted by name.
func (s *State) Members() []*Member {
	return sortedCopies(s.members, (*Member).clone, func(a, b *Member) int { return cmp.Compare(a.Name, b.Name) })
}

// IsRevoked reports whether a member was removed permanently.
func (s *State) IsRevoked(id NodeID) bool { return s.revoked[id] != nil }

// Revocations lists the permanently removed members, sorted by ID.
func (s *State) Revocations() []Revocation {
	return sortedCopies(s.revoked, func(r *Revocation) Revocation { return *r }, func(a, b Revocation) int { return compareNodeIDs(a.ID, b.ID) })
}

// Quarantine lists the quarantine entries, sorted by kind, tenant and subject.
func (s *State) Quarantine() []Quarantine {
	return sortedCopies(s.quarantine, func(q *Quarantine) Quarantine { return *q }, func(a, b Quarantine) int { return compareQuarantine(&a, &b) })
}

// SpecQuarantined reports whether the spec (the statement to prove) of the job id is quarantined for the tenant.
func (s *State) SpecQuarantined(tenant string, id JobID) bool {
	return s.quarantine[specKey(tenant, id)] != nil
}

// DeviceQuarantined reports whether a device, or its node, is quarantined.
func (s *State) DeviceQuarantined(device string, node NodeID) bool {
	return s.quarantine[quarantineKey{kind: QuarantinedDevice, subject: device}] != nil ||
		s.quarantine[quarantineKey{kind: QuarantinedNode, subject: node.String()}] != nil
}

// Keyring returns the progress of the rotation of the gossip key.
func (s *State) Keyring() GossipKeyring {
	k := s.keyring
	k.KeyDigests = slices.Clone(k.KeyDigests)
	return k
}

// sortedCopies returns copies of a map's values, sorted by compare.
func sortedCopies[K comparable, V, T any](m map[K]V, copy func(V) T, compare func(a, b T) int) []T {
	list := make([]T, 0, len(m))
	for _, v := range m {
		list = append(list, copy(v))
	}
	slices.SortFunc(list, compare)
	return list
}
