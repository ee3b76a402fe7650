package xmss

import (
	"fmt"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/poseidon2"
)

// Recorder records what signatures ask, and makes the trace of Chains.
type Recorder struct {
	P2    *gadget.Permutations
	Bytes *gadget.Bytes
	Paths *path.Recorder

	runs []run
}

// Record writes the columns from at on that Verify reads, but for the leaf's digest, and
// records their questions. Trace writes the digest, and tells it to Paths, whose trace comes
// after it.
//
// A signature that does not verify is written all the same, and some question of it has
// no answer.
func (r *Recorder) Record(row []field.Elem, at int, key, message gadget.Digest, s *signature.Signature) {
	digest := s.Digest(key, message)
	r.claim(row[at:][:Width], key, message, digest, s)
	tellPath := r.Paths.RecordLater(uint64(s.Leaf%signature.Leaves), s.Path[:])
	if steps, ok := signature.Encode(digest); ok {
		r.run(s, steps, func(leaf gadget.Digest) {
			copy(row[at+colEnds:], leaf[:])
			tellPath(leaf)
		})
	}
}

// Fill is Record, and writes the leaf's digest too.
func (r *Recorder) Fill(row []field.Elem, at int, key, message gadget.Digest, s *signature.Signature) {
	digest := s.Digest(key, message)
	r.claim(row[at:][:Width], key, message, digest, s)
	var ends gadget.Digest
	if steps, ok := signature.Encode(digest); ok {
		r.run(s, steps, func(gadget.Digest) {})
		ends = s.LeafDigest(steps)
		copy(row[at+colEnds:], ends[:])
	}
	r.Paths.Record(uint64(s.Leaf%signature.Leaves), ends, s.Path[:])
}

// claim writes all but the leaf's digest.
func (r *Recorder) claim(row []field.Elem, key, message, digest gadget.Digest, s *signature.Signature) {
	num := gadget.Field.FromUint
	r.P2.Record(signature.DigestInput(key, message, s.Leaf, s.Salt))
	tree := num(uint64(s.Leaf / signature.Leaves))
	r.Bytes.Ask(tree)
	copy(row[colKey:], key[:])
	copy(row[colMessage:], message[:])
	copy(row[colDigest:], digest[:])
	row[colLeaf], row[colTree] = num(uint64(s.Leaf)), tree
	copy(row[colSalt:], s.Salt[:])
	clear(row[colEnds:])
}

// run records a question to Chains.
func (r *Recorder) run(s *signature.Signature, steps [signature.Chains]uint8, tell func(gadget.Digest)) {
	values := s.Values
	r.runs = append(r.runs, run{leaf: gadget.Field.FromUint(uint64(s.Leaf)), count: gadget.Field.One(), steps: steps, values: &values, tell: tell})
}

// Join records the questions that another recorder has asked of Chains. The caller joins the recorders
// to which it has passed its other questions.
func (r *Recorder) Join(other *Recorder) { r.runs = append(r.runs, other.runs...) }

// Trace is the trace of Chains in 2^logHeight rows.
func (r *Recorder) Trace(logHeight int) (matrix.Matrix, error) {
	height := 1 << logHeight
	if len(r.runs)*RunRows > height {
		return matrix.Matrix{}, fmt.Errorf("chains: %d signatures do not fit 2^%d rows; use a larger variant", len(r.runs), logHeight)
	}
	leaves := make([]gadget.Digest, height/RunRows)
	var tracer gadget.Tracer
	if r.P2 != nil {
		tracer = r.P2.Tracer
	}
	m := tracer.PermutationTable(height, chainsWidth, poseidon2.Lanes*RunRows, func(rows matrix.Matrix, first int) {
		first /= RunRows
		walkAll(rows, r.runs[min(first, len(r.runs)):], leaves[first:])
	})
	for i := range r.runs {
		r.runs[i].tell(leaves[i])
	}
	return m, nil
}
