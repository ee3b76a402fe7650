//width:31

package codec

import (
	"fmt"

	"rpp-node/prover/field"
)

// The generic types for the element type field.E, which holds the extensions of degree 4 and 5.
type (
	Proof        = ProofOf[field.E]
	Opened       = OpenedOf[field.E]
	FRIProof     = FRIProofOf[field.E]
	RoundOpening = RoundOpeningOf[field.E]
	Memory       = MemoryOf[field.E]
)

// Encode is EncodeOf for field.E.
//
//go:noinline
func (c Format) Encode(b []byte, p *Proof) []byte { return EncodeOf(c, b, p) }

// Decode is DecodeIn in new memory.
func (c Format) Decode(b []byte, limit int) (*Proof, error) { return c.DecodeIn(&Memory{}, b, limit) }

// DecodeIn is DecodeOf for field.E.
//
//go:noinline
func (c Format) DecodeIn(m *Memory, b []byte, limit int) (*Proof, error) {
	return DecodeOf(c, m, b, limit)
}

// EncodeFRI appends the encoding of the low-degree test's part alone.
func (c Format) EncodeFRI(b []byte, p *FRIProof) []byte {
	e := encoder[field.E]{c, b}
	e.fri(p)
	return e.b
}

// DecodeFRI reads the low-degree test's part alone.
func (c Format) DecodeFRI(b []byte, limit int) (*FRIProof, error) {
	if len(b) > limit {
		return nil, fmt.Errorf("%w: %d bytes, but the limit is %d", ErrTooLarge, len(b), limit)
	}
	if c.Ext.Wide() {
		return nil, field.ErrElementType
	}
	d := newDecoder(c, &Memory{}, b)
	p := d.fri()
	return &p, d.finish()
}
