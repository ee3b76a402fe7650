package fsm

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"strings"

	"rpp-node/cluster/internal/wire"
)

// Cluster is the cluster's name.
func (s *State) Cluster() string { return s.cluster }

// AppliedIndex is the index of the last entry in the state.
func (s *State) AppliedIndex() uint64 { return s.applied }

// NowMS is the latest time that a leader has told.
func (s *State) NowMS() int64 { return s.nowMS }

// Configuration is what the cluster has agreed to be bound by.
func (s *State) Configuration() Configuration { return s.config }

// Voters are those of Raft's configuration, sorted.
func (s *State) Voters() []NodeID { return slices.Clone(s.voters) }

// Digest is that of the state. It costs as much as writing a snapshot: take
// Machine.Snapshot's, outside of View, if the state may be large.
func (s *State) Digest() Digest { return s.Snapshot().Digest() }

// Job is the job of that name.
func (s *State) Job(id JobID) (*Job, bool) {
	if j := s.jobs[id]; j != nil {
		return j.clone(), true
	}
	return nil, false
}

// JobByIdempotencyKey is the job that the tenant submitted under that key.
func (s *State) JobByIdempotencyKey(tenant, key string) (*Job, bool) {
	return s.Job(s.bySubscription[subscriptionKey{tenant, key}])
}

// Filter chooses jobs; what is zero chooses all.
type Filter struct {
	Tenant string
	State  JobState // as the tenant sees it, if one is named
	Family string
	// Search, in lower case, is the beginning of an identifier or a part of a key: of the tenant, if one is named.
	Search string
	// Circuit is the fingerprint of a registered circuit.
	Circuit Digest
	// SinceMS and UntilMS limit the time of acceptance. UntilMS is excluded, and 0 sets no limit.
	SinceMS, UntilMS int64
	// Ended leaves out the live jobs.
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

// HasJobOf reports whether a job exists, and a tenant has submitted it. Unlike Job, it copies nothing.
func (s *State) HasJobOf(tenant string, id JobID) bool {
	j := s.jobs[id]
	return j != nil && j.IsKnownTo(tenant)
}

// Jobs lists jobs, the one accepted last first. Page is 0 for the first page, then what
// the last call returned as next; next is 0 after the last page. A page may be short, or
// empty, and yet not be the last.
func (s *State) Jobs(f Filter, page uint64, limit int) (jobs []*Job, next uint64) {
	if limit <= 0 {
		limit = defaultPage
	}
	limit = min(limit, maxPage)
	entries := s.allJobs.entries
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

// LiveJobs lists the live jobs in the order in which they were accepted.
func (s *State) LiveJobs() []*Job { return cloneJobs(s.liveRecords()) }

// LiveJobs lists the live jobs in the order in which they were accepted. Apply waits for
// a small part of the work only.
func (m *Machine) LiveJobs() []*Job {
	var live []*Job
	m.View(func(s *State) { live = s.liveRecords() })
	return cloneJobs(live)
}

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

// ReleasedSince lists the jobs of a family whose proofs were released from then on.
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

// Totals count what has ever happened to jobs.
type Totals struct {
	Accepted, Revived, Released, Failed, Cancelled, Quarantined uint64
}

func (t *Totals) serialize(w *wire.Coder) {
	for _, p := range []*uint64{&t.Accepted, &t.Revived, &t.Released, &t.Failed, &t.Cancelled, &t.Quarantined} {
		w.U64(p, "totals")
	}
}

// Counters tell how much there is.
type Counters struct {
	Live         int
	Finished     int   // still remembered
	OldestLiveMS int64 // when the oldest live job was accepted, 0 without one
	Totals       Totals
}

// Counters of the state.
func (s *State) Counters() Counters {
	c := Counters{Live: s.countByState[Accepted], Finished: len(s.jobs) - s.countByState[Accepted], Totals: s.totals}
	if j := s.liveJobs.first(); j != nil {
		c.OldestLiveMS = j.AcceptedMS
	}
	return c
}

// Families lists the families that have keys or are frozen, by name.
func (s *State) Families() []Family {
	return sortedCopies(s.families, func(f *Family) Family { return *f }, func(a, b Family) int { return cmp.Compare(a.Name, b.Name) })
}

// Keys lists the keys of all epochs that are kept, by variant and epoch.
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

// CurrentKey is a variant's key of its family's present epoch, if there is one yet.
func (s *State) CurrentKey(id VariantID) (Key, bool) {
	if k := newestKey(s.keys[id]); k != nil && k.GraceUntilMS == 0 {
		return *k, true
	}
	return Key{}, false
}

// Validator is the validator of that name.
func (s *State) Validator(id ValidatorID) (*Validator, bool) {
	if v := s.validators[id]; v != nil {
		return v.clone(), true
	}
	return nil, false
}

// Validators lists all, by name.
func (s *State) Validators() []*Validator {
	return sortedCopies(s.validators, (*Validator).clone, func(a, b *Validator) int { return slices.Compare(a.ID[:], b.ID[:]) })
}

// Tokens lists those that may be spent and those that were, by name.
func (s *State) Tokens() []Token {
	return sortedCopies(s.tokens, func(k *Token) Token { return *k }, func(a, b Token) int { return cmp.Compare(a.ID, b.ID) })
}

// Member is the member of that name.
func (s *State) Member(id NodeID) (*Member, bool) {
	if m := s.members[id]; m != nil {
		return m.clone(), true
	}
	return nil, false
}

// APIAddress is where a member's API is, empty if there is no such member. Raft asks with
// every message that it sends.
func (s *State) APIAddress(id NodeID) string {
	if m := s.members[id]; m != nil {
		return m.APIAddress
	}
	return ""
}

// Members lists all, by their own names.
func (s *State) Members() []*Member {
	return sortedCopies(s.members, (*Member).clone, func(a, b *Member) int { return cmp.Compare(a.Name, b.Name) })
}

// IsRevoked says whether a node was removed.
func (s *State) IsRevoked(id NodeID) bool { return s.revoked[id] != nil }

// Revocations lists the removed nodes.
func (s *State) Revocations() []Revocation {
	return sortedCopies(s.revoked, func(r *Revocation) Revocation { return *r }, func(a, b Revocation) int { return compareNodeIDs(a.ID, b.ID) })
}

// Quarantine lists what is quarantined, by kind, tenant and subject.
func (s *State) Quarantine() []Quarantine {
	return sortedCopies(s.quarantine, func(q *Quarantine) Quarantine { return *q }, func(a, b Quarantine) int { return compareQuarantine(&a, &b) })
}

// SpecQuarantined says whether a tenant's spec is quarantined.
func (s *State) SpecQuarantined(tenant string, id JobID) bool {
	return s.quarantine[specKey(tenant, id)] != nil
}

// DeviceQuarantined says whether a device, or its node, is quarantined.
func (s *State) DeviceQuarantined(device string, node NodeID) bool {
	return s.quarantine[quarantineKey{kind: QuarantinedDevice, subject: device}] != nil ||
		s.quarantine[quarantineKey{kind: QuarantinedNode, subject: node.String()}] != nil
}

// Keyring is how far the rotation of the gossip key has come.
func (s *State) Keyring() GossipKeyring {
	k := s.keyring
	k.KeyDigests = slices.Clone(k.KeyDigests)
	return k
}

// sortedCopies copies a map's values in order.
func sortedCopies[K comparable, V, T any](m map[K]V, copy func(V) T, compare func(a, b T) int) []T {
	list := make([]T, 0, len(m))
	for _, v := range m {
		list = append(list, copy(v))
	}
	slices.SortFunc(list, compare)
	return list
}
