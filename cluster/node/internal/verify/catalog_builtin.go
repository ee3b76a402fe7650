package verify

import (
	"context"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/worker"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/key"
)

// keyTimeout limits the wait for a verifying key from other nodes, which may all be down.
const keyTimeout = 5 * time.Second

// builtIn is the circuit of a job of a built-in family.
type builtIn struct {
	catalog *Catalog
	job     *fsm.Job
}

func (builtIn) Owner() string { return "" }

func (b builtIn) Security(context.Context) Security {
	id := b.job.VariantID
	result, ok := b.catalog.security.Load(id)
	if !ok {
		result, _ = b.catalog.security.LoadOrStore(id, sync.OnceValue(func() Security { return analyse(id) }))
	}
	return result.(func() Security)()
}

// Verifier gets the key before it takes a slot, because the key may have to come from another node.
func (b builtIn) Verifier(ctx context.Context, s *spec.Spec) (func([]byte) error, func(), error) {
	vk, err := b.verifyingKey(ctx)
	if err != nil {
		return nil, nil, err
	}
	done, err := b.catalog.Slots.Acquire(ctx, "")
	return func(file []byte) error { return b.catalog.proofs().Judge(vk, s, file) }, done, err
}

// verifyingKey derives the key again if it belongs to an earlier epoch and is no longer kept, or if the other nodes
// do not deliver it in time.
func (b builtIn) verifyingKey(ctx context.Context) (*key.Verifying, error) {
	j := b.job
	pull, cancel := context.WithTimeout(ctx, stretch.Timeout(keyTimeout))
	defer cancel()
	vk, err := b.catalog.Keys.Verifying(pull, j.Fingerprint)
	late := err != nil && pull.Err() != nil && ctx.Err() == nil
	if !late && !fault.Is(err, fault.CodeKeyMissing) {
		return vk, err
	}
	return b.catalog.Derived.Named(j.Family, j.Variant, j.Profile, j.Hash, key.Digest(j.Fingerprint))
}

func (b builtIn) Load(ctx context.Context, t *worker.Task) (err error) {
	t.Key, err = b.catalog.Keys.Proving(ctx, b.job.Fingerprint)
	return err
}
