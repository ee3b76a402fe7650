package keys

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/key"
	"rpp-node/store/artifact"
	"rpp-node/store/keycache"
)

// blob is one of a key's two.
type blob struct {
	kind   keycache.Kind
	digest fsm.Digest
	bytes  uint64
}

func blobsOf(k fsm.Key) [2]blob {
	return [2]blob{
		{keycache.Verifying, k.VerifyingBlob, k.VerifyingBytes},
		{keycache.Proving, k.ProvingBlob, k.ProvingBytes},
	}
}

func entryOf(k fsm.Key, b blob) keycache.Entry {
	return keycache.Entry{
		Name:        keycache.Name{Family: k.Family, Variant: k.Variant, Profile: k.Profile, Hash: k.Hash, Kind: b.kind},
		Fingerprint: keycache.Fingerprint(k.Fingerprint), Blob: artifact.Digest(b.digest), SizeBytes: int64(b.bytes),
	}
}

// pull gets both blobs of a key from the peers. Callers who want the same key wait for the
// first.
func (c *Cache) pull(ctx context.Context, k fsm.Key) error {
	return c.flights.do(ctx, "pull "+k.Fingerprint.String(), func(ctx context.Context) error {
		miss := sync.OnceFunc(func() { c.cfg.Observer.Miss(k.Family) }) // for both blobs
		for _, b := range blobsOf(k) {
			if e, err := c.cfg.Index.ByFingerprint(keycache.Fingerprint(k.Fingerprint), b.kind); err == nil && fsm.Digest(e.Blob) == b.digest {
				continue
			}
			miss()
			if err := c.pullBlob(ctx, k, b); err != nil {
				return fmt.Errorf("%s key of %s: %w", kindName(b.kind), k.VariantID, err)
			}
			if b.kind == keycache.Verifying {
				if err := c.checkVerifying(k, b); err != nil {
					return err
				}
			}
			if err := c.cfg.Index.Add(entryOf(k, b)); err != nil {
				return err
			}
		}
		c.cfg.Log.Info("key pulled", "target", "plonky3", "key", k.VariantID, "fingerprint", k.Fingerprint, "epoch", k.Epoch)
		return nil
	})
}

func kindName(k keycache.Kind) string {
	if k == keycache.Verifying {
		return "verifying"
	}
	return "proving"
}

// pullBlob gets one blob, unless its bytes are there already. A blob that no reachable peer has is
// derived: a leader may be lost before anybody has pulled what it has registered, and a recovered
// cluster starts without any.
func (c *Cache) pullBlob(ctx context.Context, k fsm.Key, b blob) error {
	if have, err := c.cfg.Blobs.Has(artifact.Digest(b.digest)); err != nil || have {
		return err
	}
	absent := c.cfg.Peers.Fetch(ctx, b.digest, int64(b.bytes))
	if ctx.Err() != nil || !fault.Is(absent, fault.CodeNotFound) && !fault.Is(absent, fault.CodeUnreachable) {
		return absent
	}
	data, err := c.deriveBlob(k, b)
	if err != nil {
		return absent
	}
	_, err = c.cfg.Blobs.Put(artifact.Key, data)
	return err
}

// deriveBlob computes one blob of a registered key.
func (c *Cache) deriveBlob(k fsm.Key, b blob) ([]byte, error) {
	vk, data, err := c.compute(k.VariantID)
	if err != nil {
		return nil, err
	}
	if b.kind == keycache.Verifying {
		data = vk.Encode()
	}
	if blake3.Sum256(data) != b.digest {
		return nil, fault.New(fault.CodeKeyChanged, "this node derives another %s key of %s than the cluster has", kindName(b.kind), k.VariantID)
	}
	return data, nil
}

// derivedInMemory returns a blob for which the disk has no space. Without it, a worker's devices would try
// the job again and again while other jobs wait.
func (c *Cache) derivedInMemory(ctx context.Context, k fsm.Key, kind keycache.Kind) ([]byte, error) {
	blobs := blobsOf(k)
	b := blobs[slices.IndexFunc(blobs[:], func(b blob) bool { return b.kind == kind })]
	data, release, err := c.unstored.Acquire(ctx, b.digest, func(context.Context) ([]byte, int64, error) {
		data, err := c.deriveBlob(k, b)
		return data, int64(len(data)), err
	})
	if err != nil {
		return nil, err
	}
	release()
	return data, nil
}

// checkVerifying compares a verifying key with the fingerprint and the names that it was
// registered under, and with what this node derives for them.
func (c *Cache) checkVerifying(k fsm.Key, b blob) error {
	data, err := c.cfg.Blobs.Get(artifact.Digest(b.digest))
	if err != nil {
		return err
	}
	vk, err := key.Decode(data)
	if err != nil {
		return fault.New(fault.CodeKeyChanged, "this version cannot read the cluster's verifying key of %s: %w", k.VariantID, err)
	}
	if got := fsm.Digest(vk.Fingerprint()); got != k.Fingerprint {
		return fault.New(fault.CodeCorrupt, "the verifying key of %s has fingerprint %s, but the cluster has recorded %s", k.VariantID, got, k.Fingerprint)
	}
	v, err := own(vk)
	if err != nil {
		return err
	}
	if is := (fsm.VariantID{Family: v.Family, Variant: v.KeyName(), Profile: vk.Profile.Name, Hash: vk.Hash.String()}); is != k.VariantID {
		return fault.New(fault.CodeKeyChanged, "the cluster's verifying key of %s is actually a key of %s", k.VariantID, is)
	}
	return nil
}

// own finds the circuit of a key, and refuses one that this node does not derive itself, part
// by part: whoever made it could have false proofs accepted under it.
func own(vk *key.Verifying) (*circuit.Variant, error) {
	_, v, err := derive.System(vk, 0)
	if err != nil {
		return nil, fault.New(fault.CodeKeyChanged, "verifying key %s: %w", vk.Fingerprint(), err)
	}
	return v, nil
}
