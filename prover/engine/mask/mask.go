package mask

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"fmt"
	"io"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/blake3sum"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
)

// Purpose says what a stream masks.
type Purpose uint8

// The purposes. Their numbers enter the derivation.
const (
	Rows       Purpose = iota // the random row after each row of a trace
	Columns                   // the random columns beside the rows of a trace or a quotient chunk
	Salts                     // the salts of a matrix in a Merkle tree
	Quotient                  // the coefficients of the polynomial that masks a quotient chunk
	Polynomial                // the random polynomial that masks FRI's codeword
	Blinding                  // the new fields of the blinding messages
)

// keyPurpose begins the counters from which ForRenewal derives its key. No stream has this purpose.
const keyPurpose = 0xff

// Folding is the Commitment of the streams that salt FRI's own trees. The other commitments are
// numbered like system.RoundKind.
const Folding = 5

// Stream names an endless sequence of independent and uniform field elements.
type Stream struct {
	Purpose    Purpose
	Commitment uint8
	Index      int // the matrix in its commitment, or the folding round
}

// Generator gives the masks of one proof. Source is the only implementation that a proof may use.
// Tests wrap a Source to leave masks out.
type Generator interface {
	// Fill sets dst to the elements of a stream from the given position on.
	Fill(dst []field.Elem, s Stream, from int)
}

// BlockElements elements of a stream are derived together. Fill is fastest for whole blocks.
const BlockElements = 1 << 12

// Source is the Generator of one proof.
type Source struct {
	modulus field.Word
	cipher  cipher.Block
}

// New derives the masks of a proof from a secret seed and the proof's inputs: the body of the
// definition, the statement file, and the traces.
func New(f *field.Field, seed *[SeedBytes]byte, definition, statement []byte, traces []matrix.Matrix) *Source {
	return NewOn(parallel.On(1), f, seed, definition, statement, traces)
}

// NewOn is New on several workers. each calls body over ranges that cover [0, n), perhaps concurrently.
func NewOn(each func(n int, body func(from, to int)), f *field.Field, seed *[SeedBytes]byte, definition, statement []byte, traces []matrix.Matrix) *Source {
	tables := make([][]byte, len(traces))
	for i, t := range traces {
		tables[i] = field.Bytes(t.Values)
	}
	return FromDigest(each, f, seed, definition, statement, blake3sum.Sum(each, tables...))
}

// FromDigest is NewOn for a caller that has the BLAKE3 digest of the traces' words, table after table.
func FromDigest(each func(n int, body func(from, to int)), f *field.Field, seed *[SeedBytes]byte, definition, statement []byte, traces [32]byte) *Source {
	key, _ := blake3.NewKeyed(seed[:]) // fails only for a key of another length
	_, _ = fmt.Fprintf(key, "rpp-node masks 1%s%s%s", blake3sum.Sum(each, definition), blake3.Sum256(statement), traces)
	block, _ := aes.NewCipher(key.Sum(nil)) // likewise
	return &Source{modulus: f.Modulus(), cipher: block}
}

// ForRenewal returns unrelated masks, for a proof whose blinding messages are renewed. A seed may already have served
// for a proof of the same inputs without the renewal, and two different proofs must not open the same masks.
func (g *Source) ForRenewal() *Source {
	key := [2 * aes.BlockSize]byte{0: keyPurpose, aes.BlockSize: keyPurpose, 2*aes.BlockSize - 1: 1}
	defer clear(key[:])
	for half := range slices.Chunk(key[:], aes.BlockSize) {
		g.cipher.Encrypt(half, half)
	}
	block, _ := aes.NewCipher(key[:]) // fails only for a key of another length
	return &Source{modulus: g.modulus, cipher: block}
}

// Format keeps the key out of logs and errors.
func (Source) Format(w fmt.State, _ rune) { _, _ = io.WriteString(w, "secret masks") }

// Fill implements Generator.
func (g *Source) Fill(dst []field.Elem, s Stream, from int) {
	if skip := from % BlockElements; skip > 0 && len(dst) > 0 {
		start := make([]field.Elem, min(BlockElements, skip+len(dst)))
		g.block(start, s, from/BlockElements)
		n := copy(dst, start[skip:])
		dst, from = dst[n:], from+n
	}
	for len(dst) > 0 {
		n := min(len(dst), BlockElements)
		g.block(dst[:n], s, from/BlockElements)
		dst, from = dst[n:], from+n
	}
}

// block sets dst to the first elements of a block. A word of the key stream that is not below the
// modulus is skipped, so that the elements are exactly uniform.
func (g *Source) block(dst []field.Elem, s Stream, number int) {
	counter := [aes.BlockSize]byte{byte(s.Purpose), s.Commitment}
	binary.BigEndian.PutUint32(counter[2:], uint32(s.Index))
	binary.BigEndian.PutUint64(counter[6:], uint64(number)<<16)
	stream := cipher.NewCTR(g.cipher, counter[:])
	for len(dst) > 0 {
		stream.XORKeyStream(field.Bytes(dst), zeros[:field.WordBytes*len(dst)])
		dst = dst[accept(dst, g.modulus):]
	}
}

// zeros is the plaintext whose encryption is the key stream. It is never written.
var zeros [field.WordBytes * BlockElements]byte
