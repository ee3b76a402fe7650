package fsm

import (
	"cmp"
	"iter"
	"slices"
	"sort"
)

// jobList keeps jobs in the order of a log index, such as the index at which each job was accepted. Log indexes only
// grow, so new entries go at the end.
//
// Removal is lazy, because deleting from the middle of a slice is slow. When a job leaves the list or gets a new index,
// its old entry becomes stale. Scans skip stale entries, and trim removes them in batches. For example, if job B is
// revived at index 12, the list of all jobs changes like this:
//
//	before:  (5, A) (7, B)       (9, C)
//	after:   (5, A) (7, stale)   (9, C) (12, B)
type jobList struct {
	logIndex   func(*Job) uint64 // returns the job's sort key, or 0 if the job does not belong in the list
	entries    []jobListEntry    // in ascending order of index
	staleCount int               // the number of stale entries
}

// jobListEntry refers to a job, and records the log index that the job had when the entry was inserted.
type jobListEntry struct {
	index uint64
	ref   *jobRef
}

// jobRef points to the current record of a job, or to nil after the job has been removed from the state. All successive
// records of a job share one jobRef. Following it is faster than looking up the job's ID in a map.
type jobRef struct{ job *Job }

// compactionThreshold is the number of stale entries up to which a list is never compacted.
const compactionThreshold = 1024

// jobAt returns the job of an entry, or nil if the entry is stale.
func (l *jobList) jobAt(e jobListEntry) *Job {
	if j := e.ref.job; j != nil && l.logIndex(j) == e.index {
		return j
	}
	return nil
}

// jobs yields the jobs in order. It yields the state's own records, not copies.
func (l *jobList) jobs() iter.Seq[*Job] { return l.jobsFrom(0) }

// jobsFrom is like jobs, but omits the jobs before a log index.
func (l *jobList) jobsFrom(index uint64) iter.Seq[*Job] {
	return func(yield func(*Job) bool) {
		start := sort.Search(len(l.entries), func(i int) bool { return l.entries[i].index >= index })
		for _, e := range l.entries[start:] {
			if j := l.jobAt(e); j != nil && !yield(j) {
				return
			}
		}
	}
}

// first returns the first job, or nil if the list is empty.
func (l *jobList) first() *Job {
	for j := range l.jobs() {
		return j
	}
	return nil
}

// update adjusts the list after the record of a job has changed from old to new. old is nil for a new job, and new is
// nil for a removed job. ref must already point to new.
func (l *jobList) update(ref *jobRef, old, new *Job) {
	oldIndex, newIndex := l.logIndexOf(old), l.logIndexOf(new)
	if oldIndex == newIndex {
		return
	}
	if newIndex != 0 {
		l.insert(jobListEntry{newIndex, ref})
	}
	if oldIndex != 0 {
		l.staleCount++
		l.trim()
	}
}

// insert adds an entry whose index is the highest so far. One command can finish several jobs in any order, and those
// jobs get the same index. insert orders them by AcceptIndex, as compareEntries does, so that the list is the same on a
// node that has loaded a snapshot.
func (l *jobList) insert(e jobListEntry) {
	at := len(l.entries)
	for i := at - 1; i >= 0 && l.entries[i].index == e.index; i-- {
		if j := l.jobAt(l.entries[i]); j != nil && j.AcceptIndex < e.ref.job.AcceptIndex {
			break
		}
		at = i
	}
	l.entries = slices.Insert(l.entries, at, e)
}

func (l *jobList) logIndexOf(j *Job) uint64 {
	if j == nil {
		return 0
	}
	return l.logIndex(j)
}

// trim drops the stale entries at the front. It then compacts the list if the remaining stale entries are more than
// compactionThreshold and more than half of the list. The cost of a scan thus stays proportional to the number of jobs.
func (l *jobList) trim() {
	front := 0
	for front < len(l.entries) && l.jobAt(l.entries[front]) == nil {
		front++
	}
	l.entries = l.entries[front:]
	l.staleCount -= front
	if l.staleCount <= compactionThreshold || l.staleCount <= len(l.entries)/2 {
		return
	}
	kept := make([]jobListEntry, 0, len(l.entries))
	for _, e := range l.entries {
		if l.jobAt(e) != nil {
			kept = append(kept, e)
		}
	}
	l.entries, l.staleCount = kept, 0
}

// compareEntries orders entries by log index, and entries with the same index by the order in which their jobs were
// accepted. Neither entry may be stale.
func compareEntries(a, b jobListEntry) int {
	return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(a.ref.job.AcceptIndex, b.ref.job.AcceptIndex))
}
