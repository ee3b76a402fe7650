//width:any

package merkle

import "fmt"

// Kind names a pair of hash functions and, with it, a challenger.
type Kind uint8

// The suites. The built-in families use Poseidon2 and Keccak; users' circuits may use all that
// are defined over their field. The last three are for Goldilocks, and the other algebraic suites for the 31-bit fields.
const (
	Poseidon2      Kind = iota // leaves: width 24, rate 16; nodes: width 16
	Keccak                     // Keccak-f[1600] sponges over 64-bit lanes, no padding
	Poseidon2W16               // leaves: width 16, rate 8; nodes: width 16
	KeccakBytes                // Keccak-256 over bytes
	SHA256                     // SHA-256 over bytes
	BLAKE3                     // BLAKE3 over bytes
	Poseidon2W8                // leaves: width 8, rate 4; nodes: width 8
	Poseidon2W12               // leaves: width 12, rate 8; nodes: width 12
	Poseidon2W12W8             // leaves: width 12, rate 8; nodes: width 8
)

var kindNames = [...]string{
	"poseidon2", "keccak", "poseidon2-w16", "keccak-bytes", "sha256", "blake3", "poseidon2-w8", "poseidon2-w12", "poseidon2-w12-w8",
}

func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return fmt.Sprintf("kind(%d)", uint8(k))
}

// Algebraic reports whether the suite hashes with Poseidon2.
func (k Kind) Algebraic() bool {
	return k == Poseidon2 || k == Poseidon2W16 || k >= Poseidon2W8 && k <= Poseidon2W12W8
}

// LeafWidth is the width of the permutation that hashes the leaves of an algebraic suite.
func (k Kind) LeafWidth() int {
	switch k {
	case Poseidon2W16:
		return 16
	case Poseidon2W8:
		return 8
	case Poseidon2W12, Poseidon2W12W8:
		return 12
	}
	return 24
}

// NodeWidth is the width of the permutation that hashes the nodes of an algebraic suite.
func (k Kind) NodeWidth() int {
	switch k {
	case Poseidon2W8, Poseidon2W12W8:
		return 8
	case Poseidon2W12:
		return 12
	}
	return NodeWidth
}
