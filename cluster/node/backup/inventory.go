package backup

import (
	"slices"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

// Item is a proof, or a blob of a registered circuit, that the state of a backup refers to.
type Item struct {
	Digest   fsm.Digest
	Bytes    int64
	Jobs     []fsm.JobID   // the released jobs whose proof it is
	Circuits []fsm.Circuit // the circuits that it is a part of
	Heads    []fsm.History // the histories whose head it is

	needed bool  // it belongs even in a backup without proofs
	intact bool  // the backup has an undamaged copy
	offset int64 // of that copy, from the end of the state
}

// IsProof reports whether the item is a proof.
func (i *Item) IsProof() bool { return len(i.Jobs) > 0 }

// inventory lists the items of a state: first the blobs, and then the proofs. The oldest proofs come first, because
// they are the next to expire while a backup is being written.
type inventory struct {
	items    []*Item
	byDigest map[fsm.Digest]*Item
}

func inventoryOf(s *fsm.State) *inventory {
	v := &inventory{byDigest: map[fsm.Digest]*Item{}}
	for _, c := range s.Circuits("") {
		for digest, size := range c.Blobs() {
			item := v.add(digest, size)
			item.Circuits, item.needed = append(item.Circuits, c), true
		}
	}
	s.JobReferences(func(id fsm.JobID, r fsm.Reference) {
		if r.Kind == fsm.ProofArtifact {
			j, _ := s.Job(id)
			item := v.add(r.Digest, j.Release.ProofBytes)
			item.Jobs = append(item.Jobs, id)
		}
	})
	for _, j := range s.NeededProofs() {
		v.byDigest[j.Release.ProofDigest].needed = true
	}
	for _, h := range s.Histories("") {
		if r, ok := s.JobReference(h.Head); ok && r.Kind == fsm.ProofArtifact {
			item := v.byDigest[r.Digest]
			item.Heads = append(item.Heads, h)
		}
	}
	return v
}

func (v *inventory) add(digest fsm.Digest, size uint64) *Item {
	item := v.byDigest[digest]
	if item == nil {
		item = &Item{Digest: digest, Bytes: int64(min(size, MaxProofBytes))}
		v.byDigest[digest], v.items = item, append(v.items, item)
	}
	return item
}

func (v *inventory) filter(keep func(*Item) bool) []*Item {
	return slices.DeleteFunc(slices.Clone(v.items), func(i *Item) bool { return !keep(i) })
}

// wanted lists the items that belong in a backup with the given contents.
func (v *inventory) wanted(c raft.Contents) []*Item {
	return v.filter(func(i *Item) bool { return i.needed || c == raft.AllFiles })
}

// absent lists the wanted items of which the backup has no undamaged copy.
func (v *inventory) absent(c raft.Contents) []*Item {
	return slices.DeleteFunc(v.wanted(c), func(i *Item) bool { return i.intact })
}

func totalBytes(items []*Item) (total int64) {
	for _, item := range items {
		total += item.Bytes
	}
	return total
}

// CountProofs counts the jobs whose proofs are among the items.
func CountProofs(items []*Item) (count int) {
	for _, item := range items {
		count += len(item.Jobs)
	}
	return count
}
