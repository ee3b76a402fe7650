package gadget

import (
	"rpp-node/prover/chain/native"
	"rpp-node/prover/field"
)

// This file gives the circuits the names of package native.

// Field is the field of every family.
var Field = native.Field

// Sizes of the width-16 permutation's uses, in elements.
const (
	StateLen  = native.StateLen
	DigestLen = native.DigestLen
	Rate      = native.Rate
)

// DigestBytes is the length of an encoded digest.
const DigestBytes = native.DigestBytes

// Digest is an output of Hash or Node, or an identifier that is one.
type Digest = native.Digest

// DecodeDigest reads the encoding of a digest from exactly DigestBytes bytes.
func DecodeDigest(b []byte) (Digest, error) { return native.DecodeDigest(b) }

// ParseDigest reads what String wrote, and nothing else: upper case is refused, so that
// a digest has one text.
func ParseDigest(s string) (Digest, error) { return native.ParseDigest(s) }

// State is a state of the permutation: rate first, capacity last.
type State = native.State

// Permute returns the permutation of s.
func Permute(s State) State { return native.Permute(s) }

// PermuteAll permutes every state, as many at a time as the kernels take.
func PermuteAll(states []State) { native.PermuteAll(states) }

// Node is the inner node over two children. The package comment says where it may be used.
func Node(left, right Digest) Digest { return native.Node(left, right) }

// Nodes sets dst to the inner nodes over the digests of src, two by two. Both hold
// digests one after another; dst may be src itself.
func Nodes(dst, src []field.Elem) { native.Nodes(dst, src) }

// Hash is the sponge: each block of up to Rate elements, filled up with zeros, replaces
// the rate, then the state is permuted; the digest is the rate at the end. An empty
// message is one block of zeros. The length is part of the capacity, so the filling is
// no message of its own.
func Hash(d Domain, elems []field.Elem) Digest { return native.Hash(d, elems) }

// HashEach hashes messages of one digest each, side by side.
func HashEach(d Domain, messages []Digest) []Digest { return native.HashEach(d, messages) }

// HashAll hashes messages of one domain, side by side.
func HashAll(d Domain, messages [][]field.Elem) []Digest { return native.HashAll(d, messages) }

// Domain separates the messages that Hash takes: no two kinds of message share one.
type Domain = native.Domain

// Values of Domain.Family. FamilyChain is for messages that several circuits read. The numbers 7
// and 8 are reserved. A new family defines its number in its own package and declares it in the
// registry (package circuit), whose tests refuse a number that is already in use.
const (
	FamilyChain       = native.FamilyChain
	FamilyTransaction = native.FamilyTransaction
	FamilyState       = native.FamilyState
	FamilyPruning     = native.FamilyPruning
	FamilyUptime      = native.FamilyUptime
	FamilyConsensus   = native.FamilyConsensus
)

// The chain's own messages, with their elements. Integers are limbs of 16 bits unless a
// single element is said; digests are 8 elements.
var (
	TransactionLeaf = native.TransactionLeaf // id 8
	EmptyLeaf       = native.EmptyLeaf       // nothing
	Header          = native.Header          // height 4, parent's header digest 8, transaction root 8

	Address       = native.Address       // the first key 8
	AccountLeaf   = native.AccountLeaf   // address 8, next address 8, balance 8, nonce 4, next leaf 1, tier 1, key 8
	TransactionID = native.TransactionID // what the sender signs; prover/chain/account has the order
	ValidatorSet  = native.ValidatorSet  // records of 32: address 8, key 8, VRF root 8, power 4, zeros
	Vote          = native.Vote          // what a validator signs; prover/chain/validator has the order
	Anchor        = native.Anchor        // header digest 8, chain 4, time 3; prover/chain/header has the order
	TimetokeLeaf  = native.TimetokeLeaf  // address 8, time 3, balance 1
	SignatureLeaf = native.SignatureLeaf // the ends of a leaf's chains, 8 each
	VRFCommitment = native.VRFCommitment // secret 8
	VRFInput      = native.VRFInput      // epoch randomness 8, slot 1, round 1
	VRFOutput     = native.VRFOutput     // secret 8, input 8
)

// HeaderLen is the number of elements of a header.
const HeaderLen = native.HeaderLen

// Integers from outside enter circuits as 16-bit limbs, least significant first.
const (
	LimbBits = native.LimbBits
	LimbsU64 = native.LimbsU64
)

// LimbsOfU64 splits v.
func LimbsOfU64(v uint64) [LimbsU64]field.Elem { return native.LimbsOfU64(v) }

// U64OfLimbs joins four limbs and reports whether each was below 2^16.
func U64OfLimbs(l []field.Elem) (uint64, bool) { return native.U64OfLimbs(l) }

// LimbsU128 is the number of limbs of an amount.
const LimbsU128 = native.LimbsU128

// U128 is an unsigned integer of 128 bits: an amount of the chain's coin.
type U128 = native.U128

// ErrU128 is wrapped by every error about the text of a U128.
var ErrU128 = native.ErrU128

// LimbsOfU128 splits v.
func LimbsOfU128(v U128) [LimbsU128]field.Elem { return native.LimbsOfU128(v) }

// U128OfLimbs joins eight limbs and reports whether each was below 2^16.
func U128OfLimbs(l []field.Elem) (U128, bool) { return native.U128OfLimbs(l) }

// ParseU128 reads what String wrote, and nothing else: a number has one text.
func ParseU128(s string) (U128, error) { return native.ParseU128(s) }

// Loop calls body over disjoint ranges that cover [0, n), possibly at the same time, and returns when all
// calls have. The method For of a device is a Loop. A nil Loop uses all CPU cores.
type Loop = native.Loop

// Collect is Chunks for tasks that have a result. It returns the results in the order of the pieces.
func Collect[T any](l Loop, n, size int, do func(from, to int) T) []T {
	return native.Collect(l, n, size, do)
}
