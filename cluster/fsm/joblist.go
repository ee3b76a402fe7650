package fsm

import (
	"cmp"
	"iter"
	"slices"
)

// jobList lists the jobs that have a place in it, in the order of their places, which
// are indexes of the log. Entries of jobs that have moved on stay until they are many.
type jobList struct {
	logIndex   func(*Job) uint64 // 0: none
	entries    []jobListEntry
	staleCount int // how many entries' jobs have moved on
}

// jobListEntry is a place that a job had when it was entered.
type jobListEntry struct {
	index uint64
	ref   *jobRef
}

// jobRef leads from an entry to a job's present record, nil when the job is forgotten. All
// records of a job share one. Scans follow it faster than they would look up names.
type jobRef struct{ job *Job }

// compactionThreshold is how many dead entries are always tolerated.
const compactionThreshold = 1024

// jobAt is the job that still has an entry's place, or nil.
func (l *jobList) jobAt(e jobListEntry) *Job {
	if j := e.ref.job; j != nil && l.logIndex(j) == e.index {
		return j
	}
	return nil
}

// jobs goes through the jobs in order.
func (l *jobList) jobs() iter.Seq[*Job] {
	return func(yield func(*Job) bool) {
		for _, e := range l.entries {
			if j := l.jobAt(e); j != nil && !yield(j) {
				return
			}
		}
	}
}

// first is the first job, or nil.
func (l *jobList) first() *Job {
	for j := range l.jobs() {
		return j
	}
	return nil
}

// update follows a job from one record to the next, nil before the first and after the
// last. Dead entries never outnumber the others by more than compactionThreshold, and none stands
// in front, so that a scan costs what it finds.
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

// insert adds an entry with the latest index. One command can end several jobs in any order, but their
// entries must be in the order of compareEntries, as they are after reading a snapshot.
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

// compareEntries orders entries whose jobs are all there. One command may end several jobs: in the
// order in which they were accepted.
func compareEntries(a, b jobListEntry) int {
	return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(a.ref.job.AcceptIndex, b.ref.job.AcceptIndex))
}
