package fsm

import "slices"

// A voter must find the files that jobs have stopped needing, without examining the files of all other jobs. The state
// therefore lists the latest references that were dropped. The list is not in snapshots, and affects no command.

// droppedMax bounds the list. A reader that falls further behind must examine every file.
const droppedMax = 1 << 15

// DroppedReference says that a job has stopped referring to its witness or its proof, or that a tenant has deleted its
// subscription to the job. Other jobs or tenants may still need the file.
type DroppedReference struct {
	Digest  Digest
	EndedMS int64 // when the job had ended, or 0 if it was live
	// Subscriptions are those that the job had. They are shared, and must not be modified.
	Subscriptions []Subscription
}

type droppedReferences struct {
	latest []DroppedReference
	count  uint64 // including those that are not in latest any more
	// identity distinguishes the lists of different states. A pointer to the State would keep a replaced state in memory.
	identity *byte
}

// note records a change of a job's record, if the change drops a reference.
func (l *droppedReferences) note(old, new *Job) {
	before, referred := old.reference()
	if !referred {
		return
	}
	after, _ := new.reference()
	hasLeft := func(sub Subscription) bool { return !new.IsKnownTo(sub.Tenant) }
	if after == before && !slices.ContainsFunc(old.Subscriptions, hasLeft) {
		return
	}
	if len(l.latest) == droppedMax {
		l.latest = slices.Delete(l.latest, 0, droppedMax/4)
	}
	l.latest = append(l.latest, DroppedReference{Digest: before.Digest, EndedMS: old.FinishedMS, Subscriptions: old.Subscriptions})
	l.count++
}

// DropCursor is a reader's position among the dropped references. The zero value has read nothing.
type DropCursor struct {
	identity *byte
	count    uint64
}

// DroppedSince returns the references that were dropped after the cursor, and advances the cursor. complete is false if
// other references may be gone too, as in the first call or after a restore.
func (s *State) DroppedSince(cursor *DropCursor) (dropped []DroppedReference, complete bool) {
	l := &s.dropped
	unread := l.count - cursor.count
	complete = cursor.identity == l.identity && unread <= uint64(len(l.latest))
	*cursor = DropCursor{l.identity, l.count}
	if !complete {
		return nil, false
	}
	return slices.Clone(l.latest[len(l.latest)-int(unread):]), true
}
