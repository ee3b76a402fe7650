package header

import (
	"slices"

	"rpp-node/prover/chain/native"
	"rpp-node/prover/field"
)

// Anchor ties a header to its chain and to its time. The digest covers every field of the header. An anchor needs no
// field for the header's slot, because the slot is the index of the anchor's leaf in the accumulator.
type Anchor struct {
	Header native.Digest `json:"header"` // its digest
	Chain  uint64        `json:"chain"`
	Time   Time          `json:"time"`
}

// AnchorLen is the number of elements of an anchor.
const AnchorLen = native.DigestLen + native.LimbsU64 + TimeLen

// Elements are the elements of an anchor, in the order in which Leaf hashes them.
func (a *Anchor) Elements() []field.Elem {
	chain, at := native.LimbsOfU64(a.Chain), a.Time.Elements()
	return slices.Concat(a.Header[:], chain[:], at[:])
}

// Leaf is the leaf of an anchor, and what a validator signs as his heartbeat. Nobody knows
// it before the header is made.
func (a *Anchor) Leaf() native.Digest { return native.Hash(native.Anchor, a.Elements()) }
