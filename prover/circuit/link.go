package circuit

import (
	"fmt"
	"slices"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/rules"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/plaintext"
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

// Boundaries returns where a statement starts and ends, given its public values by table. It
// returns an error for a family that is unknown or whose proofs cannot be bundled. It needs no
// circuit version, because all versions of a variant have the same public values.
func Boundaries(family, variant string, publics [][]field.Elem) (start, end Boundary, err error) {
	f, err := ByName(family)
	if err != nil || !f.Linked() {
		return start, end, fmt.Errorf("proofs of family %s cannot be bundled", plaintext.Quote(family))
	}
	v, err := f.Variant(variant)
	if err != nil {
		return start, end, err
	}
	values, r := slices.Concat(publics...), v.Rules()
	if _, err := v.values(values); err != nil {
		return start, end, err
	}
	start, end = boundaryAt(r.Chain, r.Link.Start, values), boundaryAt(r.Chain, r.Link.End, values)
	start.OpenBlock = start.List != gadget.Digest{} || start.Fees != gadget.U128{}
	if end.OpenBlock = slices.Contains(r.Link.Last.Of(values), 0); !end.OpenBlock {
		end.List, end.Fees = gadget.Digest{}, gadget.U128{}
		if r.Link.End.Height.Len > 0 {
			end.Height, _ = end.Height.Add(gadget.U128{Lo: 1})
		}
	}
	return start, end, nil
}

// boundaryAt reads a joint from public values that are in range.
func boundaryAt(chain rules.Span, j rules.Joint, values []field.Elem) (b Boundary) {
	integer := func(s rules.Span) gadget.U128 {
		var limbs [gadget.LimbsU128]field.Elem
		copy(limbs[:], s.Of(values))
		n, _ := gadget.U128OfLimbs(limbs[:])
		return n
	}
	copy(b.Root[:], j.Root.Of(values))
	copy(b.List[:], j.List.Of(values))
	b.Chain, b.Height, b.Fees = integer(chain).Lo, integer(j.Height), integer(j.Fees)
	return b
}
