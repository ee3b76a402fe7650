package keycmd

import (
	"bytes"
	"fmt"
	"os"

	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
	"rpp-node/store/keydir"
)

// keyDir is the key directory with what the stored bytes mean.
type keyDir struct{ *keydir.Dir }

// OpenDir opens the key directory, and creates it if necessary.
func OpenDir(dir string) (*keyDir, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, exit.UsageError(fmt.Errorf("--keys: %w", err))
	}
	return existingKeys(dir)
}

// existingKeys opens a key directory that must be there: a mistyped name must not look
// like a directory in which nothing is wrong.
func existingKeys(dir string) (*keyDir, error) {
	info, err := os.Stat(dir)
	switch {
	case err != nil:
		return nil, exit.UsageError(fmt.Errorf("--keys: %w; run 'keys derive' to create the directory", err))
	case !info.IsDir():
		return nil, exit.UsageError(fmt.Errorf("--keys: %s is not a directory", dir))
	}
	return &keyDir{keydir.Open(keydir.OS(dir), keydir.Limits{})}, nil
}

func keyName(v *circuit.Variant, p soundness.Profile, hash merkle.Kind, kind keydir.Kind) keydir.Name {
	return keydir.Name{Family: v.Family, Variant: v.KeyName(), Profile: p.Name, Hash: hash.String(), Kind: kind}
}

// deriveBlob derives the bytes of a key file. Chains share a proving key: its bytes do not
// depend on the chain, only the transcript does.
func deriveBlob(v *circuit.Variant, p soundness.Profile, hash merkle.Kind, kind keydir.Kind, dev device.Device) ([32]byte, []byte, error) {
	if kind == keydir.Verifying {
		vk, err := derive.Verifying(v, p, hash, dev)
		if err != nil {
			return [32]byte{}, nil, err
		}
		return vk.Fingerprint(), vk.Encode(), nil
	}
	vk, pk, err := ProvingKey(v, p, hash, 0, "", dev)
	if err != nil {
		return [32]byte{}, nil, err
	}
	return vk.Fingerprint(), derive.Encode(vk, pk), nil
}

// Verifying returns a verifying key from the directory. It derives and stores the key if the stored
// file is damaged or differs from the key that this version derives.
func (d *keyDir) Verifying(v *circuit.Variant, p soundness.Profile, hash merkle.Kind, dev device.Device) (*key.Verifying, keydir.Result, error) {
	vk, err := derive.Verifying(v, p, hash, dev)
	if err != nil {
		return nil, keydir.Result{}, err
	}
	r, err := d.GetOwnOrDerive(keyName(v, p, hash, keydir.Verifying), func(e keydir.Entry) error {
		return same(vk, e.Fingerprint, e.Blob)
	}, func() ([32]byte, []byte, error) { return vk.Fingerprint(), vk.Encode(), nil })
	return vk, r, err
}

// same refuses another key than vk.
func same(vk *key.Verifying, fingerprint [32]byte, blob []byte) error {
	if vk.Fingerprint() != fingerprint || !bytes.Equal(vk.Encode(), blob) {
		return fmt.Errorf("%w: the stored key has fingerprint %x, but this version derives %s", key.ErrMismatch, fingerprint, vk.Fingerprint())
	}
	return nil
}

// proving returns a proving key for a chain in the same way.
func (d *keyDir) proving(v *circuit.Variant, p soundness.Profile, hash merkle.Kind, chainID uint64, dev device.Device) (*key.Verifying, *stark.Key, keydir.Result, error) {
	vk, err := derive.Verifying(v, p, hash, dev)
	if err != nil {
		return nil, nil, keydir.Result{}, err
	}
	var pk *stark.Key
	open := func(e keydir.Entry) error {
		read, found, err := derive.Decode(e.Blob, v.Circuit(), chainID, dev)
		if err != nil {
			return err
		}
		if err := same(vk, read.Fingerprint(), read.Encode()); err != nil {
			found.Release()
			return err
		}
		pk = found
		return nil
	}
	r, err := d.GetOwnOrDerive(keyName(v, p, hash, keydir.Proving), open, func() ([32]byte, []byte, error) {
		return deriveBlob(v, p, hash, keydir.Proving, dev)
	})
	if err == nil && pk == nil { // just derived
		err = open(r.Entry)
	}
	if err != nil {
		return nil, nil, r, fmt.Errorf("%s: %w", keyName(v, p, hash, keydir.Proving), err)
	}
	return vk, pk, r, nil
}
