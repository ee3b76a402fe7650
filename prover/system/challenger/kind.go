//width:any

package challenger

import (
	"fmt"

	"rpp-node/prover/merkle"
)

// Kind names a challenger.
type Kind uint8

// The challengers. The last two are for Goldilocks, and the other duplex challengers for the 31-bit fields.
const (
	Duplex24  Kind = iota // Poseidon2 of width 24 and rate 16
	Keccak256             // Keccak-256 over bytes
	Duplex16              // Poseidon2 of width 16 and rate 8
	SHA256                // SHA-256 over bytes
	BLAKE3                // BLAKE3 over bytes
	Duplex8               // Poseidon2 of width 8 and rate 4
	Duplex12              // Poseidon2 of width 12 and rate 8
)

func (k Kind) String() string {
	switch k {
	case Duplex24:
		return "duplex-w24"
	case Keccak256:
		return "keccak-256"
	case Duplex16:
		return "duplex-w16"
	case SHA256:
		return "sha256"
	case BLAKE3:
		return "blake3"
	case Duplex8:
		return "duplex-w8"
	case Duplex12:
		return "duplex-w12"
	}
	return fmt.Sprintf("kind(%d)", uint8(k))
}

// Width is the width of a duplex challenger's permutation, and 0 for any other kind.
func (k Kind) Width() int {
	switch k {
	case Duplex24:
		return 24
	case Duplex16:
		return 16
	case Duplex8:
		return 8
	case Duplex12:
		return 12
	}
	return 0
}

// KindOf returns the challenger that usually goes with a hash suite.
func KindOf(suite merkle.Kind) Kind {
	switch suite {
	case merkle.Poseidon2:
		return Duplex24
	case merkle.Poseidon2W16:
		return Duplex16
	case merkle.Keccak, merkle.KeccakBytes:
		return Keccak256
	case merkle.SHA256:
		return SHA256
	case merkle.BLAKE3:
		return BLAKE3
	case merkle.Poseidon2W8:
		return Duplex8
	case merkle.Poseidon2W12, merkle.Poseidon2W12W8:
		return Duplex12
	}
	panic("challenger: unknown suite " + suite.String())
}
