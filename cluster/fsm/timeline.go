package fsm

import (
	"cmp"
	"iter"
	"slices"
)

// timeline lists the jobs that have a place in it, in the order of their places, which
// are indexes of the log. Entries of jobs that have moved on stay until they are many.
type timeline struct {
	place   func(*Job) uint64 // 0: none
	entries []entry
	dead    int // how many entries' jobs have moved on
}

// entry is a place that a job had when it was entered.
type entry struct {
	index uint64
	ref   *jobRef
}

// jobRef leads from an entry to a job's present record, nil when the job is forgotten. All
// records of a job share one. Scans follow it faster than they would look up names.
type jobRef struct{ job *Job }

// compactAbove is how many dead entries are always tolerated.
const compactAbove = 1024

// holder is the job that still has an entry's place, or nil.
func (t *timeline) holder(e entry) *Job {
	if j := e.ref.job; j != nil && t.place(j) == e.index {
		return j
	}
	return nil
}

// jobs goes through the jobs in order.
func (t *timeline) jobs() iter.Seq[*Job] {
	return func(yield func(*Job) bool) {
		for _, e := range t.entries {
			if j := t.holder(e); j != nil && !yield(j) {
				return
			}
		}
	}
}

// first is the first job, or nil.
func (t *timeline) first() *Job {
	for j := range t.jobs() {
		return j
	}
	return nil
}

// move follows a job from one record to the next, nil before the first and after the
// last. Dead entries never outnumber the others by more than compactAbove, and none stands
// in front, so that a scan costs what it finds.
func (t *timeline) move(s *jobRef, old, new *Job) {
	was, is := t.placeOf(old), t.placeOf(new)
	if was == is {
		return
	}
	if is != 0 {
		t.insert(entry{is, s})
	}
	if was != 0 {
		t.dead++
		t.trim()
	}
}

// insert adds an entry with the latest index. One command can end several jobs in any order, but their
// entries must be in the order of compareEntries, as they are after reading a snapshot.
func (t *timeline) insert(e entry) {
	at := len(t.entries)
	for i := at - 1; i >= 0 && t.entries[i].index == e.index; i-- {
		if j := t.holder(t.entries[i]); j != nil && j.AcceptIndex < e.ref.job.AcceptIndex {
			break
		}
		at = i
	}
	t.entries = slices.Insert(t.entries, at, e)
}

func (t *timeline) placeOf(j *Job) uint64 {
	if j == nil {
		return 0
	}
	return t.place(j)
}

func (t *timeline) trim() {
	front := 0
	for front < len(t.entries) && t.holder(t.entries[front]) == nil {
		front++
	}
	t.entries, t.dead = t.entries[front:], t.dead-front
	if t.dead <= compactAbove || t.dead <= len(t.entries)/2 {
		return
	}
	kept := make([]entry, 0, len(t.entries))
	for _, e := range t.entries {
		if t.holder(e) != nil {
			kept = append(kept, e)
		}
	}
	t.entries, t.dead = kept, 0
}

// compareEntries orders entries whose jobs are all there. One command may end several jobs: in the
// order in which they were accepted.
func compareEntries(a, b entry) int {
	return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(a.ref.job.AcceptIndex, b.ref.job.AcceptIndex))
}
