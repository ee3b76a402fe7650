package codec

import (
	"errors"
	"fmt"

	"rpp-node/prover/field"
)

// Size limits of an encoded proof, checked before anything is decoded.
const (
	MaxProofBytes   = 4 << 20
	MaxInteropBytes = 16 << 20
)

// The ways in which bytes can fail to be a proof.
var (
	ErrTruncated    = errors.New("proof: input ends early")
	ErrTrailing     = errors.New("proof: unexpected bytes after the end")
	ErrNonCanonical = errors.New("proof: non-canonical encoding")
	ErrTooLarge     = errors.New("proof: too large")
	ErrHiding       = errors.New("proof: the proof is a hiding proof, but the circuit does not hide")
)

// Decode reads a proof of at most limit bytes. Its short lists share memory, so that one of
// them keeps others.
func (c Format) Decode(b []byte, limit int) (*Proof, error) { return c.DecodeIn(&Memory{}, b, limit) }

// DecodeIn is Decode in the memory of the last proof that was decoded there.
func (c Format) DecodeIn(m *Memory, b []byte, limit int) (*Proof, error) {
	if len(b) > limit {
		return nil, fmt.Errorf("%w: %d bytes, but the limit is %d", ErrTooLarge, len(b), limit)
	}
	m.reuse()
	d := newDecoder(c, m, b)
	p := &Proof{Main: d.cap()}
	if c.Uni {
		d.uniProof(p)
	} else {
		d.batchProof(p)
	}
	if c.V08 {
		p.OODPoW = d.elem()
	}
	return p, d.end()
}

// DecodeCap reads a commitment alone.
func (c Format) DecodeCap(b []byte) (Cap, error) {
	d := newDecoder(c, &Memory{}, b)
	commitment := d.cap()
	return commitment, d.end()
}

// uniProof reads what follows the main commitment in uni-stark, as a batch of one table.
func (d *decoder) uniProof(p *Proof) {
	p.Quotient = d.cap()
	if d.random() {
		p.Random = d.cap()
	}
	p.Instances = []Opened{d.opened()}
	p.Codewords = d.codewords()
	p.FRI = d.fri()
	p.Terminals = []*field.E{nil}
	p.DegreeBits = []uint64{d.uvarint()}
}

// batchProof reads what follows the main commitment in batch-stark.
func (d *decoder) batchProof(p *Proof) {
	if d.option() {
		p.Permutation = d.cap()
	}
	p.Quotient = d.cap()
	if d.random() {
		p.Random = d.cap()
	}
	p.Instances = list(d, 7, (*decoder).opened)
	p.Codewords = d.codewords()
	p.FRI = d.fri()
	p.Terminals = list(d, 1, (*decoder).terminal)
	p.DegreeBits = list(d, 1, (*decoder).uvarint)
	if d.V08 && d.option() {
		p.LookupPoW = new(d.elem())
	}
}

// DecodeFRI reads the low-degree test's part alone.
func (c Format) DecodeFRI(b []byte, limit int) (*FRIProof, error) {
	if len(b) > limit {
		return nil, fmt.Errorf("%w: %d bytes, but the limit is %d", ErrTooLarge, len(b), limit)
	}
	d := newDecoder(c, &Memory{}, b)
	p := d.fri()
	return &p, d.end()
}

func (d *decoder) optionalExts() []field.E {
	if !d.option() {
		return nil
	}
	return d.exts()
}

func (d *decoder) cap() Cap { return d.digests() }

func (d *decoder) opened() (o Opened) {
	o.MainLocal = d.exts()
	o.MainNext = d.optionalExts()
	o.PrepLocal = d.optionalExts()
	o.PrepNext = d.optionalExts()
	o.Quotient = list(d, 1, (*decoder).exts)
	if d.random() {
		o.Random = d.exts()
	}
	if !d.Uni {
		o.PermLocal = d.exts()
		o.PermNext = d.exts()
	}
	return o
}

func (d *decoder) fri() (p FRIProof) {
	roundBytes := 3 // at least
	if d.V08 {
		p.BatchPoW, roundBytes = d.elem(), 2
	}
	p.Commits = list(d, 1, (*decoder).cap)
	p.CommitPoW = d.elems()
	p.Inputs = list(d, 2, (*decoder).batch)
	p.Rounds = list(d, roundBytes, (*decoder).round)
	p.FinalPoly = d.exts()
	p.QueryPoW = d.elem()
	return p
}

// random reads the tag of a part that only a hiding proof has.
func (d *decoder) random() bool {
	present := d.option()
	if present && !d.Hiding {
		d.fail(ErrHiding)
	}
	return present && d.Hiding
}

func (d *decoder) codewords() [][][][]field.E {
	if !d.Hiding {
		return nil
	}
	points := func(d *decoder) [][]field.E { return list(d, 1, (*decoder).exts) }
	matrices := func(d *decoder) [][][]field.E { return list(d, 1, points) }
	return list(d, 1, matrices)
}

// queries reads rows or salts, by query and matrix.
func (d *decoder) queries() [][][]field.Elem {
	return listIn(d, 1, (*decoder).rows, &d.queryLists, 0)
}

func (d *decoder) batch() (in BatchOpening) {
	in.Rows = d.queries()
	if d.Salted {
		in.Salts = d.queries()
	}
	in.Siblings = d.digests()
	return in
}

func (d *decoder) round() (r RoundOpening) {
	if !d.V08 {
		r.LogArity = d.u8()
	}
	r.Values = listIn(d, 1, (*decoder).exts, &d.valueLists, 0)
	if d.FoldSalted {
		r.Salts = d.queries()
	}
	r.Siblings = d.digests()
	return r
}

func (d *decoder) terminal() *field.E {
	if !d.option() {
		return nil
	}
	v := d.ext()
	return &v
}
