package keys

import (
	"sync"
	"time"

	"rpp-node/cluster/state/fsm"
)

// held remembers for heldFor which keys were all there.
type held struct {
	mu   sync.Mutex
	seen map[fsm.Key]time.Time // guarded by mu
}

func (h *held) has(k fsm.Key) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	at, ok := h.seen[k]
	return ok && time.Since(at) < heldFor
}

func (h *held) add(k fsm.Key) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.seen == nil || len(h.seen) >= heldCount {
		h.seen = map[fsm.Key]time.Time{}
	}
	h.seen[k] = time.Now()
}

// drop forgets all: a key was found damaged.
func (h *held) drop() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.seen = nil
}
