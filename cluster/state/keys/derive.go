package keys

import (
	"context"
	"errors"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
	"rpp-node/store/keycache"
)

// Derive makes a variant's keys and stores them, and returns the command that registers
// them. Callers who want the same variant wait for the first.
func (c *Cache) Derive(ctx context.Context, id fsm.VariantID, build string) (*fsm.PutKey, error) {
	put := &fsm.PutKey{VariantID: id, Build: build}
	err := c.flights.do(ctx, "derive "+id.String(), func(ctx context.Context) error {
		return c.derive(id)
	})
	if err != nil {
		return nil, err
	}
	for _, kind := range []keycache.Kind{keycache.Verifying, keycache.Proving} {
		e, err := c.cfg.Index.Lookup(keycache.Name{Family: id.Family, Variant: id.Variant, Profile: id.Profile, Hash: id.Hash, Kind: kind})
		if err != nil {
			return nil, err
		}
		put.Fingerprint = fsm.Digest(e.Fingerprint)
		if kind == keycache.Verifying {
			put.VerifyingBlob, put.VerifyingBytes = fsm.Digest(e.Blob), uint64(e.SizeBytes)
		} else {
			put.ProvingBlob, put.ProvingBytes = fsm.Digest(e.Blob), uint64(e.SizeBytes)
		}
	}
	return put, nil
}

func (c *Cache) derive(id fsm.VariantID) error {
	vk, proving, err := c.compute(id)
	if err != nil {
		return err
	}
	c.cfg.Observer.Miss(id.Family)
	name := keycache.Name{Family: id.Family, Variant: id.Variant, Profile: id.Profile, Hash: id.Hash, Kind: keycache.Verifying}
	fingerprint := keycache.Fingerprint(vk.Fingerprint())
	if _, err := c.cfg.Index.Put(keycache.Entry{Name: name, Fingerprint: fingerprint}, vk.Encode()); err != nil {
		return err
	}
	name.Kind = keycache.Proving
	if _, err := c.cfg.Index.Put(keycache.Entry{Name: name, Fingerprint: fingerprint}, proving); err != nil {
		return err
	}
	c.cfg.Log.Info("key derived", "target", "plonky3", "key", id, "fingerprint", fingerprint)
	return nil
}

func (c *Cache) compute(id fsm.VariantID) (vk *key.Verifying, proving []byte, err error) {
	v, profile, hash, err := Find(id)
	if err != nil {
		return nil, nil, err
	}
	dev := device.NewCPU(c.cfg.Workers)
	if vk, err = derive.Verifying(v, profile, hash, dev); errors.Is(err, system.ErrHeights) {
		unfit := fault.New(fault.CodeField, "profile: %w", err)
		unfit.Remedy = "choose another profile, or a larger variant"
		return nil, nil, unfit
	} else if err != nil {
		return nil, nil, err
	}
	pk, err := derive.Proving(vk, v.Circuit(), 0, dev)
	if err != nil {
		return nil, nil, err
	}
	defer pk.Release()
	return vk, derive.Encode(vk, pk), nil
}

// Find looks a variant's names up. A variant's is that of its keys, which says the version.
func Find(id fsm.VariantID) (*circuit.Variant, soundness.Profile, merkle.Kind, error) {
	profile, err := soundness.ProfileByName(id.Profile)
	if err != nil {
		return nil, profile, 0, fault.New(fault.CodeField, "profile: %w", err)
	}
	hash, ok := merkle.KindByName(id.Hash)
	if !ok {
		return nil, profile, 0, fault.New(fault.CodeField, "hash: %q must be poseidon2 or keccak", id.Hash)
	}
	f, err := circuit.ByName(id.Family)
	if err == nil {
		var v *circuit.Variant
		if v, err = f.ByKeyName(id.Variant); err == nil {
			return v, profile, hash, nil
		}
	}
	if errors.Is(err, circuit.ErrUnknown) {
		err = fault.New(fault.CodeFamily, "%w", err)
	}
	return nil, profile, hash, err
}

// Wanted lists the variants that preloading a family makes ready: each size of it, in the
// default profile and with the default tree, in the newest version, if new jobs may ask for it
// under that version of the log's commands.
func Wanted(f *circuit.Family, commands uint32) []fsm.VariantID {
	allowed := jobspec.Allowed(commands)
	var list []fsm.VariantID
	for i := range f.Variants {
		if v := &f.Variants[i]; allowed(v) {
			list = append(list, fsm.VariantID{Family: f.Name, Variant: v.KeyName(), Profile: DefaultProfile, Hash: DefaultHash})
		}
	}
	return list
}

// What a submission that names neither gets.
const (
	DefaultProfile = jobspec.DefaultProfile
	DefaultHash    = jobspec.DefaultHash
)
