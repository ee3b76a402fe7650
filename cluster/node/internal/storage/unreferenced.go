package storage

import (
	"errors"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// unreferenced follows the stored artifacts to which no job refers, because only those can become due. An artifact enters
// the set when it is put, or when a job drops it. A round therefore reads nothing from the store for the files of waiting
// and retained jobs. It still passes over the jobs in memory, because several jobs can share an artifact.
type unreferenced struct {
	// infos has a nil value for an artifact whose record has yet to be read.
	infos  map[artifact.Digest]*artifact.Info
	cursor fsm.DropCursor
	// updatedAt is the time of the latest update, or zero if the next update must list the whole store.
	updatedAt time.Time
}

// update adds the artifacts that may have lost their references, and returns the references that jobs have dropped.
func (u *unreferenced) update(r Round) (dropped []fsm.DroppedReference, err error) {
	complete := false
	r.View(func(s *fsm.State) { dropped, complete = s.DroppedSince(&u.cursor) })
	put := r.Store.TakePut()
	if !complete || u.updatedAt.IsZero() {
		u.updatedAt = time.Time{}
		if err := u.listStore(r); err != nil {
			return nil, err
		}
	}
	u.updatedAt = r.Now
	for _, d := range put {
		u.infos[d] = nil
	}
	for _, d := range dropped {
		u.infos[artifact.Digest(d.Digest)] = nil
	}
	return dropped, nil
}

func (u *unreferenced) listStore(r Round) error {
	u.infos = map[artifact.Digest]*artifact.Info{}
	return r.Store.Digests(func(d artifact.Digest) { u.infos[d] = nil })
}

// hasOthersThan reports whether the set has an artifact that is not among the given artifacts.
func (u *unreferenced) hasOthersThan(artifacts map[artifact.Digest]bool) bool {
	for d := range u.infos {
		if !artifacts[d] {
			return true
		}
	}
	return false
}

// removeReferenced removes the artifacts to which a job refers.
func (u *unreferenced) removeReferenced(s *fsm.State) {
	s.JobReferences(func(_ fsm.JobID, r fsm.Reference) { delete(u.infos, artifact.Digest(r.Digest)) })
	// A map keeps its largest size, and a loop over it takes that long.
	remaining := make(map[artifact.Digest]*artifact.Info, len(u.infos))
	for d, info := range u.infos {
		remaining[d] = info
	}
	u.infos = remaining
}

// describe returns the record of an artifact in the set. It removes an artifact that is not stored, and returns nil.
func (u *unreferenced) describe(store *artifact.Store, d artifact.Digest) (*artifact.Info, error) {
	if info := u.infos[d]; info != nil {
		return info, nil
	}
	info, err := store.Stat(d)
	switch {
	case errors.Is(err, artifact.ErrNotFound), errors.Is(err, artifact.ErrCorrupt):
		delete(u.infos, d)
		return nil, nil
	case err != nil:
		return nil, err
	}
	u.infos[d] = &info
	return &info, nil
}
