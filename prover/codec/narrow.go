package codec

import (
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
