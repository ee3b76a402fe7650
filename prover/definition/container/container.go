package container

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/zeebo/blake3"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/wire"
	"rpp-node/prover/system/codec"
)

// Magic begins every proof file.
const Magic = "RPPPROOF"

const (
	version = 1
	maxName = 64

	// MaxBytes bounds a proof file: the proof, and little more.
	MaxBytes = codec.MaxProofBytes + 1<<20
)

// ErrContainer is wrapped by every error of Decode.
var ErrContainer = errors.New("invalid proof file")

// File is a proof file.
type File struct {
	Family      string
	Variant     string
	Profile     string
	Hash        string
	Field       string
	ChainID     uint64
	Fingerprint [32]byte // of the verifying key
	LogHeights  []int
	Publics     [][]field.Elem // by table
	Proof       []byte         // upstream's encoding
	// Statement is the statement file of a registered circuit. It takes the place of ChainID,
	// LogHeights and Publics.
	Statement []byte
}

// Encode writes the file. The field must be one that the program knows.
func (c *File) Encode() []byte {
	if c.IsRegistered() {
		return c.encodeRegistered()
	}
	f := field.ByName(c.Field)
	b := []byte(Magic)
	b = binary.LittleEndian.AppendUint32(b, version)
	for _, s := range []string{c.Family, c.Variant, c.Profile, c.Hash, c.Field} {
		b = append(b, byte(len(s)))
		b = append(b, s...)
	}
	b = binary.LittleEndian.AppendUint64(b, c.ChainID)
	b = append(b, c.Fingerprint[:]...)
	b = append(b, byte(len(c.LogHeights)))
	for i, h := range c.LogHeights {
		b = append(b, byte(h))
		b = binary.LittleEndian.AppendUint32(b, uint32(len(c.Publics[i])))
		for _, v := range c.Publics[i] {
			b = f.AppendCanonical(b, v)
		}
	}
	return appendProof(b, c.Proof)
}

// appendProof ends a file of either version with the proof and the checksum.
func appendProof(b, proof []byte) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(len(proof)))
	b = append(b, proof...)
	d := blake3.Sum256(b)
	return append(b, d[:]...)
}

// HeaderBytes is how much of a file CheckHeader needs.
const HeaderBytes = len(Magic) + 4

// CheckHeader refuses a file by its first bytes, so that the rest need not be read.
func CheckHeader(first []byte) error {
	r := wire.NewReader(first, ErrContainer)
	if string(r.Take(len(Magic), "magic")) != Magic {
		return fmt.Errorf("%w: magic: not a proof file", ErrContainer)
	}
	if v := r.U32("version"); r.Err() == nil && v != version && v != registeredVersion {
		return fmt.Errorf("%w: version: %d, but this software version reads versions %d and %d", ErrContainer, v, version, registeredVersion)
	}
	return r.Err()
}

// Decode reads a file. It accepts exactly what Encode writes; the proof inside, which stays
// where it is in b, is checked by the verifier.
func Decode(b []byte) (*File, error) {
	if CheckHeader(b) == nil && binary.LittleEndian.Uint32(b[len(Magic):]) == registeredVersion {
		return decodeRegistered(b)
	}
	if len(b) > MaxBytes {
		return nil, fmt.Errorf("%w: %d bytes, but the limit is %d", ErrContainer, len(b), MaxBytes)
	}
	if err := CheckHeader(b); err != nil {
		return nil, err
	}
	r := wire.NewReader(b[HeaderBytes:], ErrContainer)
	c := &File{}
	for _, s := range []*string{&c.Family, &c.Variant, &c.Profile, &c.Hash, &c.Field} {
		*s = readName(r)
	}
	if c.IsRegistered() {
		r.Fail("family", "a registered circuit needs version 2")
	}
	c.ChainID = r.U64("chain id")
	copy(c.Fingerprint[:], r.Take(32, "fingerprint"))
	f := field.ByName(c.Field)
	if r.Err() == nil && f == nil {
		return nil, fmt.Errorf("%w: field: unknown %q", ErrContainer, c.Field)
	}
	n := int(r.U8("tables"))
	if n > air.MaxTables {
		r.Fail("tables", fmt.Sprintf("%d, but the limit is %d", n, air.MaxTables))
	}
	for i := 0; i < n && r.Err() == nil; i++ {
		h := int(r.U8("log heights"))
		if h > air.MaxLogHeight {
			r.Fail("log heights", fmt.Sprintf("2^%d, but the limit is 2^%d", h, air.MaxLogHeight))
		}
		c.LogHeights = append(c.LogHeights, h)
		c.Publics = append(c.Publics, wire.Elems(r, f.DecodeCanonical, "public values", air.MaxPublics))
	}
	return c.readProof(r, b, codec.MaxProofBytes)
}

// readProof reads what appendProof has written at the end of the file b.
func (c *File) readProof(r *wire.Reader, b []byte, limit int) (*File, error) {
	c.Proof = r.Bytes("proof", limit)
	want := blake3.Sum256(b[:len(b)-r.Left()])
	var got [32]byte
	copy(got[:], r.Take(32, "digest"))
	if r.Err() == nil && got != want {
		r.Fail("digest", "checksum mismatch: the file is damaged; fetch it again")
	}
	if err := r.End("end of the file"); err != nil {
		return nil, err
	}
	return c, nil
}

func readName(r *wire.Reader) string {
	n := int(r.U8("name"))
	if n > maxName {
		r.Fail("name", fmt.Sprintf("%d bytes, but the limit is %d", n, maxName))
		return ""
	}
	return string(r.Take(n, "name"))
}
