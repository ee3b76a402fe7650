//width:31

package merkle

// NodeWidth is the width of the permutation that hashes the nodes of every algebraic suite
// over a 31-bit field.
const NodeWidth = 16

// KindByName finds a suite among those that the built-in families may use.
func KindByName(name string) (Kind, bool) {
	for _, k := range []Kind{Poseidon2, Keccak} {
		if k.String() == name {
			return k, true
		}
	}
	return 0, false
}
