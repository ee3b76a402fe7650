package signature

import (
	"fmt"
	"slices"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// Signature is a signature of one message under one key. Neither is part of it.
type Signature struct {
	Leaf   uint32
	Salt   Salt
	Values [Chains]gadget.Digest // of each chain the value as many steps from its end as the encoding says
	Path   [Depth]gadget.Digest  // siblings, from the leaf up
}

// Digest is the digest of the message under that key, leaf and salt. It is the
// signature's own as well: given the key, it determines all that the signature holds.
func (s *Signature) Digest(key, message gadget.Digest) gadget.Digest {
	return oneWay(DigestInput(key, message, s.Leaf, s.Salt))
}

// Verify checks that s signs message under key. Its errors wrap ErrInvalid and one of the
// errors below it.
func Verify(key, message gadget.Digest, s *Signature) error {
	if err := s.check(); err != nil {
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	steps, ok := Encode(s.Digest(key, message))
	if !ok {
		return fmt.Errorf("%w: %w", ErrInvalid, ErrEncoding)
	}
	node := s.LeafDigest(steps)
	for h, sibling := range s.Path {
		if s.Leaf>>h&1 == 0 {
			node = gadget.Node(node, sibling)
		} else {
			node = gadget.Node(sibling, node)
		}
	}
	if node != key {
		return fmt.Errorf("%w: %w", ErrInvalid, ErrKey)
	}
	return nil
}

// LeafDigest is the digest of the leaf whose chains have these values so many steps from
// their ends.
func (s *Signature) LeafDigest(steps [Chains]uint8) gadget.Digest {
	values := s.Values
	for left := Steps; left > 0; left-- {
		var chains []int
		var states []gadget.State
		for c := range values {
			if int(steps[c]) >= left {
				label := Label(s.Leaf, c*(Steps+1)+Steps-left)
				chains = append(chains, c)
				states = append(states, gadget.State(slices.Concat(values[c][:], label[:])))
			}
		}
		gadget.PermuteAll(states)
		for i, c := range chains {
			gadget.Field.AddVec(values[c][:], values[c][:], states[i][:gadget.DigestLen])
		}
	}
	var ends []field.Elem
	for _, end := range values {
		ends = append(ends, end[:]...)
	}
	return gadget.Hash(gadget.SignatureLeaf, ends)
}

// check looks at what the type allows and the encoding does not.
func (s *Signature) check() error {
	if s.Leaf >= LeafLimit {
		return fmt.Errorf("%w: %d is not below %d", ErrLeaf, s.Leaf, LeafLimit)
	}
	for i, e := range s.Salt {
		if uint32(e) >= gadget.Field.Modulus() {
			return fmt.Errorf("%w: salt, element %d", ErrElement, i)
		}
	}
	for i, d := range s.Values {
		if !d.Reduced() {
			return fmt.Errorf("%w: value of chain %d", ErrElement, i)
		}
	}
	for i, d := range s.Path {
		if !d.Reduced() {
			return fmt.Errorf("%w: sibling %d", ErrElement, i)
		}
	}
	return nil
}
