package circuit

import (
	"fmt"
	"slices"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/plaintext"
)

// Boundary is the state at the start or at the end of a statement. In a bundle, each statement
// must start at the boundary where the previous statement ends. A family leaves the fields that
// it does not use at zero.
type Boundary struct {
	Chain uint64
	Root  gadget.Digest // a Merkle root, or a running hash
	// Height is the height of the next block, or of the open block. It has 128 bits so that it
	// cannot overflow.
	Height gadget.U128
	// OpenBlock is true between two segments of one block. List and Fees are then the hash of the
	// block's transactions so far and the sum of their fees.
	OpenBlock bool
	List      gadget.Digest
	Fees      gadget.U128
}

// linkFunc reads the two boundaries of a statement from its public values.
type linkFunc func(variant string, values []field.Elem) (start, end Boundary, err error)

// Boundaries returns where a statement starts and ends, given its public values by table. It
// returns an error for a family that is unknown or whose proofs cannot be bundled. It needs no
// circuit version, because all versions of a variant have the same public values.
func Boundaries(family, variant string, publics [][]field.Elem) (start, end Boundary, err error) {
	f, err := ByName(family)
	if err != nil || f.link == nil {
		return start, end, fmt.Errorf("proofs of family %s cannot be bundled", plaintext.Quote(family))
	}
	return f.link(variant, slices.Concat(publics...))
}

// nextHeight returns height + 1 without overflow.
func nextHeight(height uint64) gadget.U128 {
	next, _ := gadget.U128{Lo: height}.Add(gadget.U128{Lo: 1})
	return next
}
