package codec

import (
	"encoding/binary"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/merkle"
)

// Format says how a proof's elements and digests are written.
type Format struct {
	Ext  *field.Ext
	Hash merkle.Kind
	// Uni selects the layout of uni-stark, which has one table and no lookups.
	Uni bool
	// Row has the properties of the proof format. Nil stands for the first format.
	Row *formats.Row
	// Hiding selects the layout of hiding FRI. Salted and FoldSalted say whether the openings of
	// the trees over the traces, and of FRI's own trees, have salts.
	Hiding, Salted, FoldSalted bool
}

func (c Format) properties() *formats.Row { return formats.OrFirst(c.Row) }

// EncodeOf appends the proof's encoding to b.
func EncodeOf[T field.Element](c Format, b []byte, p *ProofOf[T]) []byte {
	e := encoder[T]{c, slices.Grow(b, roughBytes(c, p))}
	if c.Uni {
		e.uni(p)
	} else {
		e.batch(p)
	}
	if c.properties().GrindsOutOfDomain {
		e.b = field.AppendWord(e.b, p.OODPoW)
	}
	return e.b
}

// roughBytes estimates the size of a proof from its largest parts, so that its buffer seldom has to grow.
func roughBytes[T field.Element](c Format, p *ProofOf[T]) int {
	words, digests := 0, 0
	for _, o := range p.Instances {
		words += c.Ext.D * (len(o.MainLocal) + len(o.MainNext) + len(o.PermLocal) + len(o.PermNext))
	}
	for _, in := range p.FRI.Inputs {
		digests += len(in.Siblings)
		for _, rows := range in.Rows {
			for _, row := range rows {
				words += 1 + len(row)
			}
		}
	}
	for _, r := range p.FRI.Rounds {
		digests += len(r.Siblings)
		for _, values := range r.Values {
			words += c.Ext.D * len(values)
		}
	}
	n := field.WordBytes*words + 4*len(merkle.Digest{})*digests
	return n + n/8
}

// EncodeCap appends the encoding of a commitment alone.
func (c Format) EncodeCap(b []byte, commitment Cap) []byte {
	e := encoder[field.E]{c, b}
	e.cap(commitment)
	return e.b
}

func (e *encoder[T]) uni(p *ProofOf[T]) {
	e.cap(p.Main)
	e.cap(p.Quotient)
	e.optionalCap(p.Random)
	e.opened(&p.Instances[0])
	e.codewords(p.Codewords)
	e.fri(&p.FRI)
	e.b = binary.AppendUvarint(e.b, p.DegreeBits[0])
}

func (e *encoder[T]) batch(p *ProofOf[T]) {
	e.cap(p.Main)
	e.optionalCap(p.Permutation)
	e.cap(p.Quotient)
	e.optionalCap(p.Random)
	e.length(len(p.Instances))
	for i := range p.Instances {
		e.opened(&p.Instances[i])
	}
	e.codewords(p.Codewords)
	e.fri(&p.FRI)
	e.length(len(p.Terminals))
	for _, t := range p.Terminals {
		e.option(t != nil)
		if t != nil {
			e.ext(*t)
		}
	}
	e.length(len(p.DegreeBits))
	for _, d := range p.DegreeBits {
		e.b = binary.AppendUvarint(e.b, d)
	}
	if e.properties().GrindsLookups {
		e.option(p.LookupPoW != nil)
		if p.LookupPoW != nil {
			e.b = field.AppendWord(e.b, *p.LookupPoW)
		}
	}
}

type encoder[T field.Element] struct {
	Format
	b []byte
}

func (e *encoder[T]) length(n int) { e.b = binary.AppendUvarint(e.b, uint64(n)) }

func (e *encoder[T]) option(some bool) {
	if some {
		e.b = append(e.b, 1)
	} else {
		e.b = append(e.b, 0)
	}
}

func (e *encoder[T]) ext(v T) {
	for _, c := range field.Parts(&v)[:e.Ext.D] {
		e.b = field.AppendWord(e.b, c)
	}
}

func (e *encoder[T]) exts(v []T) {
	e.length(len(v))
	for i := range v {
		e.ext(v[i])
	}
}

func (e *encoder[T]) elems(v []field.Elem) {
	e.length(len(v))
	b := slices.Grow(e.b, field.WordBytes*len(v)) // a local slice needs no write barriers
	for _, c := range v {
		b = field.AppendWord(b, c)
	}
	e.b = b
}

func (e *encoder[T]) optionalExts(v []T) {
	e.option(v != nil)
	if v != nil {
		e.exts(v)
	}
}

func (e *encoder[T]) digests(v []merkle.Digest) {
	e.length(len(v))
	for i := range v {
		if e.Hash == merkle.Keccak {
			for k := range 4 {
				e.b = binary.AppendUvarint(e.b, v[i].Lane(k))
			}
			continue
		}
		d := v[i].Bytes() // field words and raw bytes alike
		e.b = append(e.b, d[:]...)
	}
}

func (e *encoder[T]) cap(c Cap) { e.digests(c) }

func (e *encoder[T]) optionalCap(c Cap) {
	e.option(c != nil)
	if c != nil {
		e.cap(c)
	}
}

func (e *encoder[T]) codewords(commitments [][][][]T) {
	if !e.Hiding {
		return
	}
	e.length(len(commitments))
	for _, matrices := range commitments {
		e.length(len(matrices))
		for _, points := range matrices {
			e.length(len(points))
			for _, values := range points {
				e.exts(values)
			}
		}
	}
}

// queries writes rows or salts, by query and matrix.
func (e *encoder[T]) queries(queries [][][]field.Elem) {
	e.length(len(queries))
	for _, q := range queries {
		e.length(len(q))
		for _, row := range q {
			e.elems(row)
		}
	}
}

func (e *encoder[T]) opened(o *OpenedOf[T]) {
	e.exts(o.MainLocal)
	e.optionalExts(o.MainNext)
	e.optionalExts(o.PrepLocal)
	e.optionalExts(o.PrepNext)
	e.length(len(o.Quotient))
	for _, q := range o.Quotient {
		e.exts(q)
	}
	e.optionalExts(o.Random)
	if !e.Uni {
		e.exts(o.PermLocal)
		e.exts(o.PermNext)
	}
}

func (e *encoder[T]) fri(p *FRIProofOf[T]) {
	if e.properties().GrindsBatching {
		e.b = field.AppendWord(e.b, p.BatchPoW)
	}
	e.length(len(p.Commits))
	for _, c := range p.Commits {
		e.cap(c)
	}
	e.elems(p.CommitPoW)
	e.length(len(p.Inputs))
	for i := range p.Inputs {
		in := &p.Inputs[i]
		e.queries(in.Rows)
		if e.Salted {
			e.queries(in.Salts)
		}
		e.digests(in.Siblings)
	}
	e.length(len(p.Rounds))
	for i := range p.Rounds {
		r := &p.Rounds[i]
		if e.properties().SendsArities {
			e.b = append(e.b, r.LogArity)
		}
		e.length(len(r.Values))
		for _, v := range r.Values {
			e.exts(v)
		}
		if e.FoldSalted {
			e.queries(r.Salts)
		}
		e.digests(r.Siblings)
	}
	e.exts(p.FinalPoly)
	e.b = field.AppendWord(e.b, p.QueryPoW)
}
