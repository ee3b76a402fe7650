package format06

import (
	"fmt"
	"math/bits"
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
)

// Convert verifies a proof in format 0.7, and returns the same proof as Plonky3 0.6 encodes it.
// Like Plonky3, it accepts a table that is shorter than the Merkle cap, so its success does not prove the statement.
func Convert(s *system.System, st *verifier.Statement, proof []byte) ([]byte, error) {
	if format := s.Protocol().Format; !formats.Of(format).ConvertsTo06 {
		return nil, fmt.Errorf("%w: only format 0.7 can be converted for Plonky3 0.6, but the circuit has format %s", system.ErrProtocol, format)
	}
	if err := s.CheckProvable(st.LogHeights); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnsupported, err)
	}
	if s.Ext.Wide() {
		return convert[field.EWide](s, st, proof)
	}
	return convert[field.E](s, st, proof)
}

func convert[T field.Element](s *system.System, st *verifier.Statement, proof []byte) ([]byte, error) {
	p, err := codec.DecodeOf(s.Codec(), new(codec.MemoryOf[T]), proof, definition.MaxProofBytes)
	if err != nil {
		return nil, err
	}
	known := nodes{}
	queries, err := verifier.InspectProvable(s, st, p, func(suite merkle.Suite) merkle.Suite { return recorder{suite, known} })
	if err != nil {
		return nil, err
	}
	e := encoder[T]{Format: s.Codec(), nodes: known, queries: queries, b: make([]byte, 0, 2*len(proof))}
	caps := map[system.RoundKind]codec.Cap{
		system.Main: p.Main, system.Quotient: p.Quotient, system.Preprocessed: s.PrepCap, system.Permutation: p.Permutation, system.Random: p.Random,
	}
	for _, r := range s.Rounds(st.LogHeights) {
		shape := s.Shape(&r)
		e.inputs, e.logMax = append(e.inputs, tree{caps[r.Kind], shape.LogHeights}), max(e.logMax, shape.LogMax())
	}
	logLeaves := e.logMax
	for i, r := range p.FRI.Rounds {
		logLeaves -= int(r.LogArity)
		e.folds = append(e.folds, tree{p.FRI.Commits[i], []int{logLeaves}})
	}
	if e.proof(p); len(e.b) > definition.MaxProofBytes {
		return nil, fmt.Errorf("%w: the proof has more than %d bytes in the encoding of Plonky3 0.6", definition.ErrTooLarge, definition.MaxProofBytes)
	}
	return e.b, nil
}

// nodes holds the two inputs of every compression that the verifier has computed, under its result.
type nodes map[merkle.Digest][2]merkle.Digest

// recorder is a suite that takes note of its compressions. The verifier calls only CompressPairs for them.
type recorder struct {
	merkle.Suite
	nodes nodes
}

func (r recorder) CompressPairs(dst, pairs []merkle.Digest) {
	r.Suite.CompressPairs(dst, pairs)
	for i, parent := range dst {
		r.nodes[parent] = [2]merkle.Digest(pairs[2*i:])
	}
}

// tree is a commitment and the log heights of its matrices.
type tree struct {
	cap        codec.Cap
	logHeights []int
}

// path returns the siblings from a leaf up to the cap. The query is an index into 2^logMax rows.
func (known nodes) path(t tree, query, logMax int) []merkle.Digest {
	logLeaves := slices.Max(t.logHeights)
	top := bits.Len(uint(len(t.cap))) - 1
	siblings := make([]merkle.Digest, logLeaves-top)
	node := t.cap[query>>(logMax-top)]
	for level := top; level < logLeaves; level++ {
		if slices.Contains(t.logHeights, level) {
			node = known[node][0] // the other input is the digest of the rows that join here
		}
		children, side := known[node], query>>(logMax-level-1)&1
		node, siblings[logLeaves-level-1] = children[side], children[side^1]
	}
	return siblings
}
