package aggregate

import (
	"fmt"
	"math"
	"slices"
	"sync/atomic"

	"rpp-node/prover/aggregate/internal/check"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
)

// setDepth is the depth of the Merkle tree of a set.
const setDepth = 10

// Set is what the aggregates of one release may contain on one chain: programs, the keys of leaves
// with their seeds, and the sets of earlier releases. It is immutable.
type Set struct {
	scheme    *scheme
	chainID   uint64
	programs  []listing
	earlier   []*Set
	adoptable []*Set // the earlier sets that are not withdrawn
	entries   []Digest
	tree      *tree.Tree
	bits      float64 // of the weakest key that a node can depend on
}

// NewSet returns this release's set for a chain. It derives no key.
func NewSet(chainID uint64) *Set { return newSet(released, editions(), chainID) }

// lastSet is the set that SetOf has returned last.
var lastSet atomic.Pointer[Set]

// SetOf is NewSet for callers that need the set of one chain again and again.
func SetOf(chainID uint64) *Set {
	s := lastSet.Load()
	if s == nil || s.chainID != chainID {
		s = NewSet(chainID)
		lastSet.Store(s)
	}
	return s
}

func newSet(sc *scheme, catalog []edition, chainID uint64) (s *Set) {
	var earlier []*Set
	for _, e := range catalog {
		s = &Set{scheme: sc, chainID: chainID, programs: e.Programs, earlier: slices.Clone(earlier), bits: math.Inf(1)}
		for i := range s.programs {
			l := &s.programs[i]
			if sc.layerOf(l) != sc.inner {
				continue // a seal is never a child
			}
			s.entries, s.bits = append(s.entries, programEntry(l)), min(s.bits, l.Bits)
			if l.Leaf != nil {
				s.entries = append(s.entries, s.leafEntry(l.Leaf))
			}
		}
		for _, old := range earlier {
			if s.canAdopt(old) {
				s.adoptable = append(s.adoptable, old)
				s.entries, s.bits = append(s.entries, tagEarlier.hash(old.Root())), min(s.bits, old.bits)
			}
		}
		s.tree = tree.Build(s.entries, setDepth)
		earlier = append(earlier, s)
	}
	return s
}

// trusts reports whether a program of any edition is also a program of s, or is marked as still sound.
func (s *Set) trusts(l *listing) bool {
	return l.StillSound || s.find(func(own *listing) bool { return own.Commitment == l.Commitment }) != nil
}

// canAdopt reports whether s trusts every program that can have run below a node of an earlier set. One unsound
// program can state any record, and the other programs of its set would pass that record on.
func (s *Set) canAdopt(old *Set) bool {
	withdrawn := func(l *listing) bool { return s.scheme.layerOf(l) == s.scheme.inner && !s.trusts(l) }
	return old.find(withdrawn) == nil && !slices.ContainsFunc(old.adoptable, func(older *Set) bool { return older.find(withdrawn) != nil })
}

// Root identifies the set.
func (s *Set) Root() Digest { return s.tree.Root() }

// Bits is the proven security of the weakest key that an aggregate of the set can depend on, sealed or not.
func (s *Set) Bits() float64 {
	bits := s.bits
	for _, l := range s.programs {
		bits = min(bits, l.Bits)
	}
	return bits
}

// ID is the root in its canonical bytes, as the spec of a node has it.
func (s *Set) ID() [32]byte { return [32]byte(s.Root().AppendCanonical(nil)) }

func programEntry(l *listing) Digest { return tagProgram.hash(check.BlockOf(l.cap()[0])) }

func (s *Set) leafEntry(l *leafListing) Digest {
	return tagLeaf.hash(keyID(key.Digest(l.Fingerprint)), Digest(s.seed(l)), chainBlock(s.chainID))
}

// seed returns the seed of a leaf's transcript on the set's chain.
func (s *Set) seed(l *leafListing) []field.Elem {
	return key.Seed(base, l.Family, key.Digest(l.Fingerprint), s.scheme.leafProfile, merkle.Poseidon2, s.chainID)
}

// membership returns the path of an entry that is in the set.
func (s *Set) membership(entry Digest) membership {
	i := slices.Index(s.entries, entry)
	return membership{i, [setDepth]Digest(s.tree.Path(uint64(i)))}
}

// find returns the first program that matches, or nil.
func (s *Set) find(matches func(*listing) bool) *listing {
	for i := range s.programs {
		if l := &s.programs[i]; matches(l) {
			return l
		}
	}
	return nil
}

func (s *Set) named(name string) *listing {
	return s.find(func(l *listing) bool { return l.Name == name })
}

// liftFor returns the lift of the leaves with that key, or nil.
func (s *Set) liftFor(fingerprint [32]byte) *listing {
	return s.find(func(l *listing) bool { return l.Leaf != nil && l.Leaf.Fingerprint == fingerprint })
}

// locate returns the set of a node, which is s or an earlier set, and the node's program.
func (s *Set) locate(f *File) (*Set, *listing, error) {
	if f.ChainID != s.chainID {
		return nil, nil, otherChainError{f.ChainID, s.chainID}
	}
	for _, own := range append([]*Set{s}, s.earlier...) {
		if own.Root() != f.Set {
			continue
		}
		l := own.named(f.Program)
		switch {
		case own != s && !slices.Contains(s.adoptable, own):
			return nil, nil, fmt.Errorf("%w: set %s is withdrawn, because it may allow false statements; aggregate the proofs of the leaves again", ErrSet, f.Set)
		case l == nil:
			return nil, nil, fmt.Errorf("%w: its set has no program %q", ErrSet, f.Program)
		case !s.trusts(l):
			return nil, nil, fmt.Errorf("%w: its program %q is withdrawn; seal the unsealed aggregate again", ErrSet, f.Program)
		}
		return own, l, nil
	}
	return nil, nil, fmt.Errorf("%w: this software version does not list set %s; use the software version that made the aggregate, or aggregate the proofs again", ErrSet, f.Set)
}

// Verified is an aggregate that has been verified. Its record shows only the ends of each chain, so a reader
// must also check the leaves: see Leaves and AllLeaves.
type Verified struct {
	*File
	// Bits is the proven security of the weakest key that the aggregate can depend on.
	Bits float64
	// Earlier says that the aggregate belongs to the set of an earlier release.
	Earlier bool

	set      *Set // its own
	verifier *Set // that has verified it
}

// Verify checks that a file is a valid aggregate of the set or of an earlier set, and that none of
// its chains begins or ends within a block. It shows no leaf, so a reader calls proof.VerifyAggregate instead.
func (s *Set) Verify(file []byte) (*Verified, error) {
	v, err := s.VerifyNode(file)
	if err != nil {
		return nil, err
	}
	if err := v.CheckComplete(); err != nil {
		return nil, err
	}
	return v, nil
}

// VerifyNode is Verify for any node of a tree. It accepts chains that begin or end within a block.
func (s *Set) VerifyNode(file []byte) (*Verified, error) {
	f, err := Decode(file)
	if err != nil {
		return nil, err
	}
	own, l, err := s.locate(f)
	if err != nil {
		return nil, err
	}
	if err := verifier.VerifyBytes(s.system(l), s.statement(l, &f.Record), f.Proof, codec.MaxProofBytes); err != nil {
		return nil, err
	}
	return &Verified{f, min(own.bits, l.Bits), own != s, own, s}, nil
}

// system returns the system that verifies the proofs of a program.
func (s *Set) system(l *listing) *system.System {
	sys := *s.scheme.layerOf(l).system()
	sys.PrepCap = l.cap()
	return &sys
}

func (s *Set) statement(l *listing, r *Record) *verifier.Statement {
	digest := r.Digest()
	return &verifier.Statement{LogHeights: []int{s.scheme.layerOf(l).logRows}, Publics: [][]field.Elem{digest[:]}}
}

// Export returns the circuit and the statement with which any verifier of Plonky3's batch proofs can
// check f.Proof. The circuit includes the program, so the node must belong to this release's set.
func (s *Set) Export(f *File) (*system.System, *verifier.Statement, error) {
	if err := required.NonNil("aggregate file", f); err != nil {
		return nil, nil, err
	}
	own, l, err := s.locate(f)
	if err != nil {
		return nil, nil, err
	}
	if own != s {
		return nil, nil, fmt.Errorf("%w: only the software version that made the aggregate has its program", ErrSet)
	}
	p, err := s.scheme.compile(l)
	if err != nil {
		return nil, nil, err
	}
	sys, err := s.scheme.layerOf(l).load(p)
	return sys, s.statement(l, &f.Record), err
}
