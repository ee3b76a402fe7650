package codec

import (
	"fmt"

	"rpp-node/prover/field"
)

// Size limits of an encoded proof, checked before anything is decoded.
const (
	MaxProofBytes   = 4 << 20
	MaxInteropBytes = 16 << 20
)

// DecodeOf reads a proof of at most limit bytes, in the memory of the last proof that was decoded
// there. The short lists of a proof share memory, so that one of them keeps others.
func DecodeOf[T field.Element](c Format, m *MemoryOf[T], b []byte, limit int) (*ProofOf[T], error) {
	if len(b) > limit {
		return nil, fmt.Errorf("%w: %d bytes, but the limit is %d", ErrTooLarge, len(b), limit)
	}
	if !field.Holds[T](c.Ext) {
		return nil, field.ErrElementType
	}
	d := newDecoder(c, m, b)
	p := &ProofOf[T]{Main: d.cap()}
	if c.Uni {
		d.uniProof(p)
	} else {
		d.batchProof(p)
	}
	if c.properties().GrindsOutOfDomain {
		p.OODPoW = d.elem()
	}
	return p, d.finish()
}

// DecodeCap reads a commitment alone.
func (c Format) DecodeCap(b []byte) (Cap, error) {
	d := newDecoder(c, &MemoryOf[field.E]{}, b)
	commitment := d.cap()
	return commitment, d.finish()
}

// uniProof reads what follows the main commitment in uni-stark, as a batch of one table.
func (d *decoder[T]) uniProof(p *ProofOf[T]) {
	p.Quotient = d.cap()
	if d.random() {
		p.Random = d.cap()
	}
	p.Instances = []OpenedOf[T]{d.opened()}
	p.Codewords = d.codewords()
	p.FRI = d.fri()
	p.Terminals = []*T{nil}
	p.DegreeBits = []uint64{d.uvarint()}
}

// batchProof reads what follows the main commitment in batch-stark.
func (d *decoder[T]) batchProof(p *ProofOf[T]) {
	if d.optionTag() {
		p.Permutation = d.cap()
	}
	p.Quotient = d.cap()
	if d.random() {
		p.Random = d.cap()
	}
	p.Instances = list(d, 7, (*decoder[T]).opened)
	p.Codewords = d.codewords()
	p.FRI = d.fri()
	p.Terminals = list(d, 1, (*decoder[T]).terminal)
	p.DegreeBits = list(d, 1, (*decoder[T]).uvarint)
	if d.properties().GrindsLookups && d.optionTag() {
		p.LookupPoW = new(d.elem())
	}
}

func (d *decoder[T]) optionalExts() []T {
	if !d.optionTag() {
		return nil
	}
	return d.exts()
}

func (d *decoder[T]) cap() Cap { return d.digests() }

func (d *decoder[T]) opened() (o OpenedOf[T]) {
	o.MainLocal = d.exts()
	o.MainNext = d.optionalExts()
	o.PrepLocal = d.optionalExts()
	o.PrepNext = d.optionalExts()
	o.Quotient = list(d, 1, (*decoder[T]).exts)
	if d.random() {
		o.Random = d.exts()
	}
	if !d.Uni {
		o.PermLocal = d.exts()
		o.PermNext = d.exts()
	}
	return o
}

func (d *decoder[T]) fri() (p FRIProofOf[T]) {
	roundBytes := 2 // at least
	if d.properties().SendsArities {
		roundBytes++
	}
	if d.properties().GrindsBatching {
		p.BatchPoW = d.elem()
	}
	p.Commits = list(d, 1, (*decoder[T]).cap)
	p.CommitPoW = d.elems()
	p.Inputs = list(d, 2, (*decoder[T]).batch)
	p.Rounds = list(d, roundBytes, (*decoder[T]).round)
	p.FinalPoly = d.exts()
	p.QueryPoW = d.elem()
	return p
}

// random reads the tag of a part that only a hiding proof has.
func (d *decoder[T]) random() bool {
	present := d.optionTag()
	if present && !d.Hiding {
		d.fail(ErrHiding)
	}
	return present && d.Hiding
}

func (d *decoder[T]) codewords() [][][][]T {
	if !d.Hiding {
		return nil
	}
	points := func(d *decoder[T]) [][]T { return list(d, 1, (*decoder[T]).exts) }
	matrices := func(d *decoder[T]) [][][]T { return list(d, 1, points) }
	return list(d, 1, matrices)
}

// queries reads rows or salts, by query and matrix.
func (d *decoder[T]) queries() [][][]field.Elem {
	return listInSlab(d, 1, (*decoder[T]).rows, &d.lists.queryLists, 0)
}

func (d *decoder[T]) batch() (in BatchOpening) {
	in.Rows = d.queries()
	if d.Salted {
		in.Salts = d.queries()
	}
	in.Siblings = d.digests()
	return in
}

func (d *decoder[T]) round() (r RoundOpeningOf[T]) {
	if d.properties().SendsArities {
		r.LogArity = d.u8()
	}
	r.Values = listInSlab(d, 1, (*decoder[T]).exts, &d.lists.valueLists, 0)
	if d.FoldSalted {
		r.Salts = d.queries()
	}
	r.Siblings = d.digests()
	return r
}

func (d *decoder[T]) terminal() *T {
	if !d.optionTag() {
		return nil
	}
	v := d.ext()
	return &v
}
