package memo

import "sync"

// generationCount is the number of results after which a Table begins a new generation.
const generationCount = 128

// Table holds at most two generations of results. A result that is used moves to the newer one, so only unused results
// are dropped. The zero value is ready, and it is safe for concurrent use.
type Table[K comparable, V any] struct {
	mu           sync.Mutex
	newer, older map[K]V // guarded by mu
}

// Get returns the result for a key, and calls compute if it has none. It holds no lock meanwhile, so a slow
// computation delays no other key, and concurrent callers may each compute the same result.
func (t *Table[K, V]) Get(key K, compute func() V) V {
	value, known := t.find(key)
	if !known {
		value = compute()
	}
	t.keep(key, value)
	return value
}

func (t *Table[K, V]) find(key K) (V, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	value, known := t.newer[key]
	if !known {
		value, known = t.older[key]
	}
	return value, known
}

func (t *Table[K, V]) keep(key K, value V) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.newer == nil || len(t.newer) == generationCount {
		t.older = t.newer
		t.newer = map[K]V{}
	}
	t.newer[key] = value
}
