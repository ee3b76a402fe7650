package fsm

import (
	"bytes"
	"slices"

	"rpp-node/cluster/internal/wire"
)

// HeavyVersion is the log version that introduces preprocessed values in pieces, and jobs beyond the fixed limits of
// earlier releases.
const HeavyVersion = 8

const (
	// PieceBytes is the size of every piece of large preprocessed values, except for the last piece.
	PieceBytes = 16 << 20
	// MaxPieces bounds the pieces of one circuit.
	MaxPieces = 1024
	// PiecesDiscount divides what values in pieces count against MaxTenantCircuitBytes. The tenant's disk space, which an
	// operator can set, is their real limit.
	PiecesDiscount = 256

	digestBytes = len(Digest{})
)

// Pieces has the digests of the pieces of a circuit's values, one after the other. Each piece is a blob of its own, so no
// voter ever holds the whole values in memory. The type is a string so that registrations can be compared.
type Pieces string

// Digest identifies the values.
func (p Pieces) Digest() Digest { return DigestOf([]byte(p)) }

// Count returns the number of pieces.
func (p Pieces) Count() int { return len(p) / digestBytes }

// At returns the digest of a piece.
func (p Pieces) At(index int) (d Digest) {
	copy(d[:], p[index*digestBytes:])
	return d
}

// Covers reports whether p has a digest for each piece of values with that size.
func (p Pieces) Covers(size uint64) bool {
	return size > 0 && size <= MaxPieces*PieceBytes && len(p) == int((size+PieceBytes-1)/PieceBytes)*digestBytes
}

// PiecesOf hashes the pieces of values.
func PiecesOf(values []byte) Pieces {
	var digests bytes.Buffer
	for piece := range slices.Chunk(values, PieceBytes) {
		d := DigestOf(piece)
		digests.Write(d[:])
	}
	return Pieces(digests.String())
}

// PieceSize returns the size of a piece of values that have the given size.
func PieceSize(size uint64, index int) uint64 { return min(PieceBytes, size-uint64(index)*PieceBytes) }

func (p *Pieces) serialize(w *wire.Coder) {
	digests := []byte(*p)
	w.Bytes(&digests, MaxPieces*digestBytes, "pieces")
	if w.Reading() {
		*p = Pieces(digests)
	}
}

// ValuesInPieces returns the digests of the values that a tenant's circuits have in pieces.
func (s *State) ValuesInPieces(tenant string) map[Digest]bool {
	set := map[Digest]bool{}
	for _, c := range s.circuits {
		if c.Pieces != "" && c.Tenant == tenant {
			set[c.ValuesDigest] = true
		}
	}
	return set
}

// encodedPieces decodes a PutCircuit that has pieces. An empty PutCircuit would read the first encoding.
type encodedPieces struct{ PutCircuit }

func (*encodedPieces) kind() kind { return kindPutPieces }

func (c *encodedPieces) serialize(w *wire.Coder) {
	c.PutCircuit.serialize(w)
	c.Pieces.serialize(w)
	if c.Pieces == "" {
		w.Fail("pieces", "missing")
	}
}
