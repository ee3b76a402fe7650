package derive

import (
	"runtime"
	"sync"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/key"
)

// Keeper derives the keys that proof files and jobs name, each once, and keeps them. Only keys
// of this release's circuits are kept, so they are few. The zero value is ready; it is safe for
// concurrent use.
type Keeper struct {
	// Workers is how many threads derive, all if it is zero.
	Workers int

	mu   sync.Mutex
	keys map[key.Digest]*key.Verifying // guarded by mu
}

// Named is the function Named, with the same errors: a key that is kept is given out only for
// what it is a key of.
func (k *Keeper) Named(family, variant, profile, hash string, fingerprint key.Digest) (*key.Verifying, error) {
	k.mu.Lock()
	vk := k.keys[fingerprint]
	k.mu.Unlock()
	if vk != nil && vk.Family == family && vk.Variant == variant && vk.Profile.Name == profile && vk.Hash.String() == hash {
		return vk, nil
	}
	workers := k.Workers
	if workers == 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	vk, err := Named(family, variant, profile, hash, fingerprint, device.NewCPU(workers))
	if err != nil {
		return nil, err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.keys == nil {
		k.keys = map[key.Digest]*key.Verifying{}
	}
	k.keys[fingerprint] = vk
	return vk, nil
}
