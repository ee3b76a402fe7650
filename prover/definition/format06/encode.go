package format06

import (
	"encoding/binary"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/codec"
)

// encoder writes a proof that the verifier has accepted.
type encoder[T field.Element] struct {
	codec.Format
	nodes         nodes
	inputs, folds []tree
	queries       []int // indices into 2^logMax rows
	logMax        int
	b             []byte
}

func (e *encoder[T]) proof(p *codec.ProofOf[T]) {
	e.digests(p.Main)
	if !e.Uni && e.option(p.Permutation != nil) {
		e.digests(p.Permutation)
	}
	e.digests(p.Quotient)
	if e.option(p.Random != nil) {
		e.digests(p.Random)
	}
	if !e.Uni {
		e.length(len(p.Instances))
	}
	for i := range p.Instances {
		e.opened(&p.Instances[i])
	}
	if e.Hiding {
		e.codewords(p.Codewords)
	}
	e.fri(&p.FRI)
	if !e.Uni {
		e.length(len(p.Terminals))
		for _, terminal := range p.Terminals {
			if e.option(terminal != nil) {
				e.ext(terminal)
			}
		}
		e.length(len(p.DegreeBits))
	}
	for _, bits := range p.DegreeBits {
		e.number(bits)
	}
}

func (e *encoder[T]) opened(o *codec.OpenedOf[T]) {
	e.exts(o.MainLocal)
	e.optionalExts(o.MainNext)
	e.optionalExts(o.PrepLocal)
	e.optionalExts(o.PrepNext)
	e.extLists(o.Quotient)
	e.optionalExts(o.Random)
	if !e.Uni {
		e.exts(o.PermLocal)
		e.exts(o.PermNext)
	}
}

func (e *encoder[T]) codewords(commitments [][][][]T) {
	e.length(len(commitments))
	for _, matrices := range commitments {
		e.length(len(matrices))
		for _, points := range matrices {
			e.extLists(points)
		}
	}
}

func (e *encoder[T]) fri(p *codec.FRIProofOf[T]) {
	e.length(len(p.Commits))
	for _, commitment := range p.Commits {
		e.digests(commitment)
	}
	e.elems(p.CommitPoW)
	e.length(len(e.queries))
	for q := 0; q < len(e.queries) && len(e.b) <= definition.MaxProofBytes; q++ {
		e.query(p, q)
	}
	e.exts(p.FinalPoly)
	e.number(uint64(p.QueryPoW))
}

// query writes everything that one query opens.
func (e *encoder[T]) query(p *codec.FRIProofOf[T], q int) {
	e.length(len(p.Inputs))
	for i := range p.Inputs {
		e.rows(p.Inputs[i].Rows[q])
		if e.Salted {
			e.rows(p.Inputs[i].Salts[q])
		}
		e.digests(e.nodes.path(e.inputs[i], e.queries[q], e.logMax))
	}
	e.length(len(p.Rounds))
	for i := range p.Rounds {
		r := &p.Rounds[i]
		e.b = append(e.b, r.LogArity)
		e.exts(r.Values[q])
		if e.FoldSalted {
			e.rows(r.Salts[q])
		}
		e.digests(e.nodes.path(e.folds[i], e.queries[q], e.logMax))
	}
}

func (e *encoder[T]) number(n uint64) { e.b = binary.AppendUvarint(e.b, n) }

func (e *encoder[T]) length(n int) { e.number(uint64(n)) }

// option writes whether a value follows, and returns the same.
func (e *encoder[T]) option(some bool) bool {
	if some {
		e.number(1)
	} else {
		e.number(0)
	}
	return some
}

func (e *encoder[T]) words(values []field.Elem) {
	for _, v := range values {
		e.number(uint64(v))
	}
}

func (e *encoder[T]) elems(values []field.Elem) {
	e.length(len(values))
	e.words(values)
}

func (e *encoder[T]) rows(rows [][]field.Elem) {
	e.length(len(rows))
	for _, row := range rows {
		e.elems(row)
	}
}

func (e *encoder[T]) ext(v *T) { e.words(field.Parts(v)[:e.Ext.D]) }

func (e *encoder[T]) exts(values []T) {
	e.length(len(values))
	for i := range values {
		e.ext(&values[i])
	}
}

func (e *encoder[T]) optionalExts(values []T) {
	if e.option(values != nil) {
		e.exts(values)
	}
}

func (e *encoder[T]) extLists(lists [][]T) {
	e.length(len(lists))
	for _, values := range lists {
		e.exts(values)
	}
}

func (e *encoder[T]) digests(list []merkle.Digest) {
	if !e.Hash.Algebraic() { // only digests of field elements differ from those of 0.7
		e.b = e.EncodeCap(e.b, list)
		return
	}
	e.length(len(list))
	e.words(merkle.Elements(list))
}
