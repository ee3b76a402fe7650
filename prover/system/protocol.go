package system

import (
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
)

// Protocol is what a user's configuration decides besides the field, the hash suite and the FRI
// parameters.
type Protocol struct {
	Format     Format
	Kind       Kind
	Challenger challenger.Kind
	// Permutations is nil unless the suite is Poseidon2 with other than the default round constants.
	Permutations *Permutations
	// FoldCapHeight is the cap height of FRI's own trees. That of the other trees is fri.Params.CapHeight.
	FoldCapHeight int
	// Format 0.8 also grinds before the lookup challenges, before ζ, and before the batching challenge.
	LookupPoWBits, OODPoWBits, BatchPoWBits int
	// Hiding is zero unless the proof hides the witness.
	Hiding Hiding
}

// Permutations are the five instances of Poseidon2 in a configuration.
type Permutations struct {
	Leaf, Node         *poseidon2.Perm // of the trees over traces
	FoldLeaf, FoldNode *poseidon2.Perm // of FRI's own trees
	Challenger         *poseidon2.Perm
}

// All lists the permutations in the order of their fields.
func (p *Permutations) All() [5]*poseidon2.Perm {
	return [...]*poseidon2.Perm{p.Leaf, p.Node, p.FoldLeaf, p.FoldNode, p.Challenger}
}

// PermutationWidths lists the widths that the permutations of an algebraic suite must have, in
// the order of Permutations.All.
func PermutationWidths(hash merkle.Kind, transcript challenger.Kind) [5]int {
	return [...]int{hash.LeafWidth(), hash.NodeWidth(), hash.LeafWidth(), hash.NodeWidth(), transcript.Width()}
}

// DefaultProtocol is the protocol of the built-in families, for a hash suite and FRI parameters.
func DefaultProtocol(hash merkle.Kind, p fri.Params) Protocol {
	return Protocol{Challenger: challenger.KindOf(hash), FoldCapHeight: p.CapHeight}
}

// permutes reports whether Poseidon2 has the given width in the fields of this package. Its state has
// the size of two or three digests.
func permutes(width int) bool { return width*field.WordBytes == 64 || width*field.WordBytes == 96 }

func (p *Protocol) validate(c *air.Circuit, hash merkle.Kind) error {
	invalid := func(format string, a ...any) error {
		return fmt.Errorf("%w: %s", ErrProtocol, fmt.Sprintf(format, a...))
	}
	most, least := max(p.LookupPoWBits, p.OODPoWBits, p.BatchPoWBits), min(p.LookupPoWBits, p.OODPoWBits, p.BatchPoWBits)
	switch {
	case !formats.Known(p.Format) || p.Kind > Uni || hash > merkle.Poseidon2W12W8 || p.Challenger > challenger.Duplex12:
		return invalid("the format, the kind, the hash suite or the challenger is unknown")
	case hash.Algebraic() && !permutes(hash.LeafWidth()):
		return invalid("the hash suite %s is not defined over %s", hash, c.Field.Name())
	case p.Challenger.Width() > 0 && !permutes(p.Challenger.Width()):
		return invalid("the challenger %s is not defined over %s", p.Challenger, c.Field.Name())
	case hash.Algebraic() != (p.Challenger.Width() > 0):
		return invalid("the hash suite %s cannot be combined with the challenger %s", hash, p.Challenger)
	case p.Kind == Uni && (len(c.Tables) != 1 || c.HasLookups() || p.LookupPoWBits != 0):
		return invalid("uni-stark requires exactly one table, no lookups and no grinding for lookups")
	case p.FoldCapHeight < 0 || p.FoldCapHeight > fri.MaxCustomLog:
		return invalid("the cap height of FRI's trees is %d, want 0 to %d", p.FoldCapHeight, fri.MaxCustomLog)
	case least < 0 || most > challenger.MaxBits:
		return invalid("proof-of-work bits must be between 0 and %d", challenger.MaxBits)
	case p.grindsOutsideFormat():
		return invalid("format %s grinds only before the folds and the queries", p.Format)
	case p.Permutations == nil:
		return nil
	case !hash.Algebraic():
		return invalid("the hash suite %s does not use Poseidon2 constants", hash)
	}
	widths := PermutationWidths(hash, p.Challenger)
	for i, perm := range p.Permutations.All() {
		if perm == nil || perm.Width() != widths[i] || perm.Field() != c.Field {
			return invalid("permutation %d must have width %d over %s", i, widths[i], c.Field.Name())
		}
	}
	return nil
}

// grindsOutsideFormat reports whether the protocol asks for a proof of work that its format lacks.
func (p *Protocol) grindsOutsideFormat() bool {
	f := formats.Of(p.Format)
	return p.LookupPoWBits > 0 && !f.GrindsLookups || p.OODPoWBits > 0 && !f.GrindsOutOfDomain || p.BatchPoWBits > 0 && !f.GrindsBatching
}

// Protocol returns the protocol of the system: Custom, or else that of the built-in families.
func (s *System) Protocol() Protocol {
	if s.Custom != nil {
		return *s.Custom
	}
	return DefaultProtocol(s.Hash, s.FRI)
}

// Codec returns the encoding of the system's proofs.
func (s *System) Codec() codec.Format {
	p := s.Protocol()
	return codec.Format{
		Ext: s.Ext, Hash: s.Hash, Row: formats.Of(p.Format), Uni: p.Kind == Uni,
		Hiding: s.Hides(), Salted: p.Hiding.Salt > 0, FoldSalted: p.Hiding.FoldSalt > 0,
	}
}

// Suite returns the hash suite of the trees over traces.
func (s *System) Suite() merkle.Suite {
	if p := s.Protocol().Permutations; p != nil {
		return merkle.NewPoseidon2Suite(p.Leaf, p.Node)
	}
	return merkle.NewSuite(s.Hash, s.Ext.Base)
}

// Folds describes FRI's own trees.
func (s *System) Folds() fri.Trees {
	p := s.Protocol()
	trees := fri.Trees{Suite: s.Suite(), CapHeight: p.FoldCapHeight, Salt: p.Hiding.FoldSalt}
	if p.Permutations != nil {
		trees.Suite = merkle.NewPoseidon2Suite(p.Permutations.FoldLeaf, p.Permutations.FoldNode)
	}
	return trees
}

// Challenger describes the challenger of the system's transcripts.
func (s *System) Challenger() challenger.Config {
	p := s.Protocol()
	c := challenger.Config{Kind: p.Challenger, SqueezeBeforeGrinding: formats.Of(p.Format).SqueezesBeforeGrinding}
	if p.Permutations != nil {
		c.Perm = p.Permutations.Challenger
	}
	return c
}

// Opening returns the messages of the transcript from the opened values on.
func (s Typed[T]) Opening() *fri.MessagesOf[T] {
	p := s.Protocol()
	return &fri.MessagesOf[T]{Ext: s.Ext, Params: s.FRI, Row: formats.Of(p.Format), BatchPoWBits: p.BatchPoWBits}
}

// integer embeds a size in the base field.
func (s *System) integer(n int) field.Elem { return s.Ext.Base.FromUint(uint64(n)) }
