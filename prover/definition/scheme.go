package definition

import (
	"encoding/binary"
	"fmt"
	"math"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
)

// maxConstants bounds one list of round constants.
const maxConstants = 1 << 12

// scheme is the part of a definition that comes from the user's configuration.
type scheme struct {
	ext      *field.Ext
	hash     merkle.Kind
	fri      fri.Params
	protocol system.Protocol
}

// parameters lists the numbers of FRI and of grinding, in the order of the file.
func (s *scheme) parameters() []*int {
	f, p := &s.fri, &s.protocol
	return []*int{
		&f.LogBlowup, &f.LogFinalPolyLen, &f.MaxLogArity, &f.NumQueries, &f.CapHeight, &p.FoldCapHeight,
		&p.LookupPoWBits, &p.OODPoWBits, &p.BatchPoWBits, &f.CommitPoWBits, &f.QueryPoWBits,
	}
}

func (w *writer) scheme(sys *system.System) {
	s := scheme{sys.Ext, sys.Hash, sys.FRI, sys.Protocol()}
	p := &s.protocol
	w.words(int(formats.Of(p.Format).Number), int(p.Kind))
	w.b = field.AppendWord(w.b, field.Elem(s.ext.Base.Modulus()))
	w.words(s.ext.D, int(s.hash), int(p.Challenger))
	for _, n := range s.parameters() {
		w.words(*n)
	}
	if p.Permutations == nil {
		w.words(0)
		return
	}
	all := p.Permutations.All()
	w.words(len(all))
	for _, perm := range all {
		c := perm.Constants()
		w.elems(c.Initial)
		w.elems(c.Internal)
		w.elems(c.Terminal)
	}
}

// scheme reads a scheme, whose extension is nil after an error. system.NewCustom checks the
// ranges of the parameters.
func (r *reader) scheme() (s scheme) {
	p := &s.protocol
	format, err := formats.ByNumber[system.Format](r.word("the format"))
	if err != nil {
		r.fail(ErrFile, "%v", err)
	}
	p.Format = format
	p.Kind = system.Kind(r.choice("the kind", int(system.Uni)))
	ext := r.extension()
	s.hash = merkle.Kind(r.choice("the hash suite", int(lastSuite)))
	p.Challenger = challenger.Kind(r.choice("the challenger", int(lastChallenger)))
	for _, n := range s.parameters() {
		*n = r.number("the parameters", math.MaxInt32)
	}
	if r.err == nil {
		p.Permutations = r.permutations(ext.Base, system.PermutationWidths(s.hash, p.Challenger))
	}
	if r.err == nil {
		s.ext = ext
	}
	return s
}

func (r *reader) extension() *field.Ext {
	var word [8]byte
	copy(word[:], r.take("the modulus", field.WordBytes))
	modulus, degree := binary.LittleEndian.Uint64(word[:]), r.word("the degree")
	for _, f := range field.Fields {
		if uint64(f.Modulus()) == modulus && degree <= field.WideDegree {
			if x := field.ChallengeExt(f, int(degree)); x != nil {
				return x
			}
		}
	}
	r.fail(ErrFile, "the field of %d elements with an extension of degree %d is not supported", modulus, degree)
	return nil
}

func (r *reader) permutations(f *field.Field, widths [5]int) *system.Permutations {
	switch n := r.word("the permutations"); {
	case n == 0:
		return nil
	case int(n) != len(widths):
		r.fail(ErrFile, "there are %d permutations, want 0 or %d", n, len(widths))
		return nil
	}
	var perms [len(widths)]*poseidon2.Perm
	for i, width := range widths {
		what := fmt.Sprintf("the round constants of permutation %d", i)
		c := poseidon2.Constants{Initial: r.elems(f, what, maxConstants)}
		c.Internal = r.elems(f, what, maxConstants)
		c.Terminal = r.elems(f, what, maxConstants)
		if r.err != nil {
			return nil
		}
		var err error
		if perms[i], err = poseidon2.FromConstants(f, width, c); err != nil {
			r.fail(ErrFile, "%s: %v", what, err)
		}
	}
	return &system.Permutations{Leaf: perms[0], Node: perms[1], FoldLeaf: perms[2], FoldNode: perms[3], Challenger: perms[4]}
}

// hiding writes the parameters of hiding, which version 1 lacks.
func (w *writer) hiding(h system.Hiding) {
	if h != (system.Hiding{}) || plainVersion == hidingVersion {
		w.words(h.RandomCodewords, h.Salt, h.FoldSalt)
	}
}

// hiding reads the parameters of hiding. system.NewCustom checks them.
func (r *reader) hiding() (h system.Hiding) {
	if r.version < hidingVersion {
		return h
	}
	for _, n := range []*int{&h.RandomCodewords, &h.Salt, &h.FoldSalt} {
		*n = r.number("the parameters of hiding", math.MaxInt32)
	}
	if h == (system.Hiding{}) && plainVersion != hidingVersion { // such a system would prove without masks
		r.fail(system.ErrHiding, "the circuit hides, but it has no random codewords")
	}
	return h
}
