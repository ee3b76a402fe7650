package family

import (
	"cmp"

	"rpp-node/prover/internal/required"
	"rpp-node/prover/key"
	"rpp-node/prover/stark"
)

// Keys are a variant's two keys; PK is for the chain of the proofs to make.
type Keys struct {
	VK *key.Verifying
	PK *stark.Key
}

// Release gives back what the keys hold outside the Go heap.
func (k *Keys) Release() { k.PK.Release() }

// checkKeys refuses a pair that lacks a key.
func checkKeys(k *Keys) error {
	if err := required.NonNil("pair of keys", k); err != nil {
		return err
	}
	return cmp.Or(required.NonNil("verifying key", k.VK), required.NonZero("proving key", k.PK))
}
