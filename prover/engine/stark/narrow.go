//width:31

package stark

import (
	"rpp-node/prover/field"
	"rpp-node/prover/system/codec"
)

// Prove makes the proof of a witness. One that breaks the circuit is an ErrContradiction,
// before the low-degree test begins. An extension of degree 8 needs ProveOf.
//
//go:noinline
func Prove(k *Key, w *Witness, o Options) (*codec.Proof, error) { return ProveOf[field.E](k, w, o) }
