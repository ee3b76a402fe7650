package fsm

import (
	"bytes"
	"slices"

	"rpp-node/cluster/internal/base/wire"
)

// A circuit that a tenant registers can have preprocessed values, which are the contents of its fixed columns. Large
// values are cut into pieces. Each piece is stored as a separate blob, so a voter need not hold all of the values in
// memory. The state records only the digests of the pieces. For example, 40 MiB of values have pieces of 16, 16 and 8
// MiB.

// HeavyVersion is the log version that introduces preprocessed values in pieces.
const HeavyVersion = 8

const (
	// PieceBytes is the size of every piece of large preprocessed values, except for the last piece.
	PieceBytes = 16 << 20
	// MaxPieces bounds the pieces of one circuit.
	MaxPieces = 1024
	// PiecesDiscount reduces the quota that values in pieces use: only 1/PiecesDiscount of their size counts against
	// MaxTenantCircuitBytes. Their real limit is the tenant's disk space, which an operator can set.
	PiecesDiscount = 256

	digestBytes = len(Digest{})
)

// Pieces is the concatenation of the digests of a circuit's pieces, in order. The type is a string so that the structs
// that contain it can be compared with ==.
type Pieces string

// Digest returns the digest of the list of digests, which identifies the values as a whole.
func (p Pieces) Digest() Digest { return DigestOf([]byte(p)) }

// Count returns the number of pieces.
func (p Pieces) Count() int { return len(p) / digestBytes }

// At returns the digest of a piece.
func (p Pieces) At(index int) (d Digest) {
	copy(d[:], p[index*digestBytes:])
	return d
}

// Covers reports whether size is a valid size in bytes for values in pieces, and p has exactly one digest for each
// piece.
func (p Pieces) Covers(size uint64) bool {
	return size > 0 && size <= MaxPieces*PieceBytes && len(p) == int((size+PieceBytes-1)/PieceBytes)*digestBytes
}

// PiecesOf cuts values into pieces and returns their digests.
func PiecesOf(values []byte) Pieces {
	var digests bytes.Buffer
	for piece := range slices.Chunk(values, PieceBytes) {
		d := DigestOf(piece)
		digests.Write(d[:])
	}
	return Pieces(digests.String())
}

// PieceSize returns the size in bytes of the piece at index, if the values have size bytes in total.
func PieceSize(size uint64, index int) uint64 { return min(PieceBytes, size-uint64(index)*PieceBytes) }

func (p *Pieces) serialize(w *wire.Coder) {
	digests := []byte(*p)
	w.Bytes(&digests, MaxPieces*digestBytes, "pieces")
	if w.Reading() {
		*p = Pieces(digests)
	}
}

// ValuesInPieces returns the set of the ValuesDigest of each of the tenant's circuits whose values are stored in
// pieces.
func (s *State) ValuesInPieces(tenant string) map[Digest]bool {
	set := map[Digest]bool{}
	for _, c := range s.circuits {
		if c.Pieces != "" && c.Tenant == tenant {
			set[c.ValuesDigest] = true
		}
	}
	return set
}

// encodedPieces is the type into which a PutCircuit with pieces is decoded. PutCircuit.serialize handles Pieces only if
// that field is already set, so decoding into an empty PutCircuit would not read the pieces.
type encodedPieces struct{ PutCircuit }

func (*encodedPieces) kind() kind { return kindPutPieces }

func (c *encodedPieces) serialize(w *wire.Coder) {
	c.PutCircuit.serialize(w)
	c.Pieces.serialize(w)
	if c.Pieces == "" {
		w.Fail("pieces", "missing")
	}
}
