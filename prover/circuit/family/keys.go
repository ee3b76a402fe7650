package family

import (
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/key"
	"rpp-node/prover/system/soundness"
)

// Keys are a variant's two keys; PK is for the chain of the proofs to make.
type Keys struct {
	VK *key.Verifying
	PK *stark.Key
	// Floor is the fewest proven bits with which the keys make a proof.
	Floor float64
	// Checked, if set, gets the bits that a proof will have, before it is made.
	Checked func(soundness.Report)
}

// Release gives back what the keys hold outside the Go heap.
func (k *Keys) Release() { k.PK.Release() }
