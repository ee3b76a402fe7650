package signature

import (
	"errors"
	"math/bits"
	"slices"

	"rpp-node/prover/chain/native"
	"rpp-node/prover/field"
)

// Sizes of the scheme.
const (
	Depth     = 16         // of a key's tree
	Leaves    = 1 << Depth // of a key
	LeafLimit = 1 << 24    // leaf numbers are below it

	Chains   = 60 // of a leaf
	Steps    = 3  // of a chain, from its start to its end
	Revealed = 68 // steps that a signature leaves to its verifier, over all chains

	SaltLen = 4
	KeyLen  = 4 // elements of the key that the digest takes

	Words     = 4 // elements of a digest that are encoded
	digitBits = 2
	wordBits  = Chains / Words * digitBits
)

// Salt is what a signer varies until a message can be encoded.
type Salt [SaltLen]field.Elem

// The errors of Verify, each with what it says of the signature.
var (
	ErrInvalid  = errors.New("invalid signature")
	ErrLeaf     = errors.New("leaf number out of range")
	ErrElement  = errors.New("element not below the modulus")
	ErrEncoding = errors.New("the message has no valid encoding for this key, leaf and salt")
	ErrKey      = errors.New("the signature does not match the public key")
)

// Encode is the encoding of digest, which Digest gives: how many of each chain's steps a
// signature leaves to its verifier. It reports whether there is one: words must fit
// wordBits, and the steps make Revealed in all.
//
// Chain c has a digit of word c mod 4, the first chains the most significant ones.
func Encode(digest native.Digest) (steps [Chains]uint8, ok bool) {
	var v [Words]uint32
	total := 0
	for w := range v {
		v[w] = native.Field.Uint(digest[w])
		if v[w]>>wordBits != 0 {
			return steps, false
		}
		total += digitSum(v[w])
	}
	if total != Revealed {
		return steps, false
	}
	for c := Chains - 1; c >= 0; c-- {
		w := &v[c%Words]
		steps[c] = uint8(*w & Steps)
		*w >>= digitBits
	}
	return steps, true
}

// digitSum is the sum of v's digits of two bits.
func digitSum(v uint32) int {
	const low = 0x5555_5555
	return bits.OnesCount32(v&low) + 2*bits.OnesCount32(v&^low)
}

// DigestInput is what the permutation takes to give the digest of a message. The leaf's
// number is added to the last element of the key: so both have space, and no two leaves of
// a key share an input.
func DigestInput(key, message native.Digest, leaf uint32, salt Salt) (s native.State) {
	copy(s[:], message[:])
	beside := s[native.DigestLen:]
	copy(beside, key[:KeyLen])
	beside[KeyLen-1] = native.Field.Add(beside[KeyLen-1], native.Field.FromUint(uint64(leaf)))
	copy(beside[KeyLen:], salt[:])
	return s
}

// oneWay is perm(x)[0..8] + x[0..8].
func oneWay(x native.State) native.Digest {
	out := native.Permute(x)
	var d native.Digest
	native.Field.AddVec(d[:], x[:native.DigestLen], out[:native.DigestLen])
	return d
}

// Label is what a step of a chain takes beside the value: the domain, the leaf's number,
// and the position, of which chain c has Steps + 1 from c·(Steps + 1) on.
func Label(leaf uint32, position int) native.Digest {
	return label(native.SignatureStep, leaf, position)
}

func label(d native.Domain, leaf uint32, position int) native.Digest {
	l := d.Capacity(native.DigestLen)
	l[LabelLeaf] = native.Field.FromUint(uint64(leaf))
	l[LabelPosition] = native.Field.FromUint(uint64(position))
	return l
}

// Places in a label.
const (
	LabelLeaf     = 3
	LabelPosition = 4
)

// Step is one step of a chain.
func Step(value, label native.Digest) native.Digest {
	return oneWay(native.State(slices.Concat(value[:], label[:])))
}
