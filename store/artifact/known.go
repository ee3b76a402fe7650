package artifact

import (
	"maps"
	"slices"
	"sync"
)

// known says of most artifacts that are not there that they are not, without a look at the
// disk: what is put is new, as a rule. It holds those that may have a record or a pin.
type known struct {
	mu  sync.Mutex
	all bool // nobody can say which
	// set has the value true if a sound record was read or written, and has not been removed since.
	set map[[16]byte]bool
	put map[Digest]bool // the result of the next call of TakePut; nil before its first call
}

func (k *known) add(d Digest) {
	k.mu.Lock()
	defer k.mu.Unlock()
	prefix := [16]byte(d[:16])
	if !k.set[prefix] {
		k.set[prefix] = false
	}
}

// setRecorded is like add, and also says whether the artifact has a sound record.
func (k *known) setRecorded(d Digest, recorded bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.set[[16]byte(d[:16])] = recorded
}

// notePut must follow the write of an artifact's record, and every extension of its pin.
func (k *known) notePut(d Digest) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.put != nil {
		k.put[d] = true
	}
}

func (k *known) remove(d Digest) {
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.set, [16]byte(d[:16]))
}

func (k *known) may(d Digest) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	_, ok := k.set[[16]byte(d[:16])]
	return ok || k.all
}

// Recorded is like Has, but answers from memory. It therefore misses damage that no read has found yet.
func (s *Store) Recorded(d Digest) bool {
	s.known.mu.Lock()
	defer s.known.mu.Unlock()
	return s.known.set[[16]byte(d[:16])]
}

// TakePut returns the artifacts that were put or pinned since its previous call. Its first call returns nothing.
func (s *Store) TakePut() []Digest {
	s.known.mu.Lock()
	defer s.known.mu.Unlock()
	put := slices.Collect(maps.Keys(s.known.put))
	s.known.put = map[Digest]bool{}
	return put
}
