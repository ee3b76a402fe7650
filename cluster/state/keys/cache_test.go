package keys

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/forged"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/soundness"
	"rpp-node/store"
	"rpp-node/store/artifact"
	"rpp-node/store/keycache"
)

// member is a node's store, from which others may pull.
type member struct {
	blobs *artifact.Store
	index *keycache.Cache
}

func newMember(t *testing.T) (m member) {
	t.Helper()
	db, err := store.Open(store.Options{Dir: t.TempDir(), CacheBytes: 1 << 20, MemTableBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	if m.blobs, err = artifact.New(db, artifact.Options{QuotaBytes: 1 << 30, Now: time.Now}); err != nil {
		t.Fatal(err)
	}
	if m.index, err = keycache.New(db, m.blobs); err != nil {
		t.Fatal(err)
	}
	return m
}

// pulling has one member get blobs from another.
type pulling struct{ from, into member }

func (p pulling) Fetch(_ context.Context, d [32]byte, _ int64) error {
	b, err := p.from.blobs.Get(artifact.Digest(d))
	if err == nil {
		_, err = p.into.blobs.Put(artifact.Key, b)
	}
	return err
}

// cache is the member's keys, of a cluster that has agreed on some.
func (m member) cache(peers Peers, registry *agreed) *Cache {
	return New(Config{Index: m.index, Blobs: m.blobs, Registry: registry, Peers: peers, Observer: silent{}, Log: slog.New(slog.DiscardHandler), Workers: 1})
}

type agreed []fsm.Key

func (a *agreed) Keys() []fsm.Key { return *a }

type silent struct{}

func (silent) Hit(string)     {}
func (silent) Miss(string)    {}
func (silent) Evicted(string) {}

// register has the cluster agree on a key whose blobs lie with the leader.
func (m member) register(t *testing.T, id fsm.VariantID, vk *key.Verifying) fsm.Key {
	t.Helper()
	put := func(b []byte) (fsm.Digest, uint64) {
		d, err := m.blobs.Put(artifact.Key, b)
		if err != nil {
			t.Fatal(err)
		}
		return fsm.Digest(d), uint64(len(b))
	}
	k := fsm.Key{VariantID: id, Epoch: 1, Fingerprint: fsm.Digest(vk.Fingerprint())}
	k.VerifyingBlob, k.VerifyingBytes = put(vk.Encode())
	k.ProvingBlob, k.ProvingBytes = put([]byte("a proving key"))
	return k
}

// A leader that registers a key of his own, different from the built-in circuit's in any one
// part, finds no voter that takes it: of every variant, pulled or in the voter's own store.
func TestVoterTakesNoForgedKey(t *testing.T) {
	testenv.Long(t)
	dev, profile := device.NewCPU(1), soundness.Profiles()[0]
	for _, f := range circuit.Families() {
		leader, voter, old := newMember(t), newMember(t), newMember(t)
		registry := &agreed{}
		pulls, reads := voter.cache(pulling{leader, voter}, registry), old.cache(pulling{leader, old}, registry)
		all := slices.Concat(f.Variants, f.Former)
		for i := range all {
			v := &all[i]
			id := fsm.VariantID{Family: v.Family, Variant: v.KeyName(), Profile: profile.Name, Hash: merkle.Poseidon2.String()}
			honest, err := derive.Verifying(v, profile, merkle.Poseidon2, dev)
			if err != nil {
				t.Fatal(err)
			}
			lies := forged.Keys(honest, v.Circuit())
			if testing.Short() && i > 0 {
				lies = lies[:1] // derive's tests try all
			}
			for _, lie := range lies {
				*registry = agreed{leader.register(t, id, lie.Verifying)}
				k := (*registry)[0]
				if _, err := pulls.Verifying(context.Background(), k.Fingerprint); !fault.Is(err, fault.CodeKeyChanged) || pulls.Holds(k) {
					t.Errorf("%s: pulled, with another %s: %v, held: %t", id, lie.Part, err, pulls.Holds(k))
				}
				// A store may have it from a release that did not look.
				if _, err := old.index.Put(entryOf(k, blobsOf(k)[0]), lie.Encode()); err != nil {
					t.Fatal(err)
				}
				if _, err := reads.Verifying(context.Background(), k.Fingerprint); err == nil {
					t.Errorf("%s: stored, with another %s: taken", id, lie.Part)
				}
			}
			*registry = agreed{leader.register(t, id, honest)}
			if _, err := pulls.Verifying(context.Background(), (*registry)[0].Fingerprint); err != nil || !pulls.Holds((*registry)[0]) {
				t.Errorf("%s: the honest key: %v", id, err)
			}
		}
	}
}

// A key is registered under its own name, not under another variant's.
func TestVoterTakesNoKeyUnderAnotherName(t *testing.T) {
	leader, voter := newMember(t), newMember(t)
	f := circuit.Families()[0]
	v, err := derive.Verifying(&f.Variants[0], soundness.Profiles()[0], merkle.Poseidon2, device.NewCPU(1))
	if err != nil {
		t.Fatal(err)
	}
	k := leader.register(t, fsm.VariantID{Family: "state", Variant: "block-512", Profile: "production", Hash: "poseidon2"}, v)
	if _, err := voter.cache(pulling{leader, voter}, &agreed{k}).Verifying(context.Background(), k.Fingerprint); !fault.Is(err, fault.CodeKeyChanged) {
		t.Error(err)
	}
}

type nobody struct{}

func (nobody) Fetch(context.Context, [32]byte, int64) error {
	return fault.New(fault.CodeNotFound, "no peer has it")
}

// A key that only a lost leader had is derived, if that gives the bytes that were agreed on.
func TestKeyThatNoPeerHas(t *testing.T) {
	id := fsm.VariantID{Family: "pruning", Variant: "block-16", Profile: "production", Hash: "keccak"}
	put, err := newMember(t).cache(nobody{}, &agreed{}).Derive(t.Context(), id, "")
	if err != nil {
		t.Fatal(err)
	}
	k := fsm.Key{
		VariantID: id, Fingerprint: put.Fingerprint,
		VerifyingBlob: put.VerifyingBlob, VerifyingBytes: put.VerifyingBytes, ProvingBlob: put.ProvingBlob, ProvingBytes: put.ProvingBytes,
	}
	if b, err := newMember(t).cache(nobody{}, &agreed{k}).Proving(t.Context(), k.Fingerprint); err != nil || uint64(len(b)) != k.ProvingBytes {
		t.Errorf("%d bytes, %v", len(b), err)
	}
	k.ProvingBlob[0]++
	if _, err := newMember(t).cache(nobody{}, &agreed{k}).Proving(t.Context(), k.Fingerprint); !fault.Is(err, fault.CodeNotFound) {
		t.Errorf("other bytes: %v", err)
	}
}
