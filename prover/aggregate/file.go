package aggregate

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/zeebo/blake3"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/wire"
)

// The first 8 bytes of a file.
const (
	magic   = "RPPAGGR"
	version = 1
)

// MaxBytes bounds an aggregate file.
const MaxBytes = 1 << 20

const maxNameBytes = 160

// File is an aggregate, or an inner node of its tree. docs/formats/aggregate.md has the encoding.
type File struct {
	ChainID uint64
	// Program is "lift/FAMILY/VARIANT", "join", "adopt" or "seal/HASH".
	Program string
	Record
	Proof []byte // in Plonky3's encoding
}

// Is reports whether a file claims to be an aggregate, by its first bytes.
func Is(file []byte) bool { return bytes.HasPrefix(file, []byte(magic)) }

// Sealed reports whether the file is a seal, which no program takes as a child.
func (f *File) Sealed() bool { return strings.HasPrefix(f.Program, Seal.String()+"/") }

// Encode writes the file.
func (f *File) Encode() []byte {
	le := binary.LittleEndian
	b := le.AppendUint64(append([]byte(magic), version), f.ChainID)
	b = append(le.AppendUint32(b, uint32(len(f.Program))), f.Program...)
	b = append(le.AppendUint32(f.Record.append(b), uint32(len(f.Proof))), f.Proof...)
	sum := blake3.Sum256(b)
	return append(b, sum[:]...)
}

// append writes the record as a file and a spec hold it.
func (r *Record) append(b []byte) []byte {
	le := binary.LittleEndian
	b = r.Items.AppendCanonical(le.AppendUint32(r.Set.AppendCanonical(b), r.Count))
	for _, c := range r.Chains {
		if b = le.AppendUint32(b, c.Count); c.Count > 0 {
			b = appendBoundary(appendBoundary(b, c.Start), c.End)
		}
	}
	return b
}

func appendBoundary(b []byte, j circuit.Boundary) []byte {
	le := binary.LittleEndian
	b = j.Root.AppendCanonical(le.AppendUint64(b, j.Chain))
	b = le.AppendUint64(le.AppendUint64(b, j.Height.Lo), j.Height.Hi)
	b = j.List.AppendCanonical(append(b, byte(base.Uint(flag(j.OpenBlock)))))
	return le.AppendUint64(le.AppendUint64(b, j.Fees.Lo), j.Fees.Hi)
}

// Decode reads a file. It accepts exactly what Encode writes, and does not verify the proof, which
// stays where it is in b.
func Decode(b []byte) (*File, error) {
	switch {
	case !Is(b):
		return nil, fmt.Errorf("%w: the file does not begin with the magic bytes of an aggregate", ErrFile)
	case len(b) > MaxBytes:
		return nil, fmt.Errorf("%w: %d bytes, but the limit is %d", ErrFile, len(b), MaxBytes)
	}
	r := reader{wire.NewReader(b[len(magic):], ErrFile)}
	if v := r.U8("version"); r.Err() == nil && v != version {
		return nil, fmt.Errorf("%w: the file has format version %d, but this software version reads version %d", ErrFile, v, version)
	}
	f := &File{ChainID: r.U64("chain id"), Program: string(r.Bytes("program", maxNameBytes)), Record: r.record()}
	f.Proof = r.Bytes("proof", MaxBytes)
	want := blake3.Sum256(b[:len(b)-r.Left()])
	if got := r.Take(len(want), "checksum"); r.Err() == nil && !bytes.Equal(got, want[:]) {
		r.Fail("checksum", "checksum mismatch: the file is damaged; fetch it again")
	}
	if err := r.End("end of the file"); err != nil {
		return nil, err
	}
	return f, nil
}

type reader struct{ *wire.Reader }

func (r reader) record() Record {
	record := Record{Set: r.digest("set"), Count: uint32(r.Count("count", MaxLeaves)), Items: r.digest("items")}
	for i := range record.Chains {
		if n := r.Count("count of a chain", int(record.Count)); n > 0 {
			record.Chains[i] = Chain{uint32(n), r.boundary(), r.boundary()}
		}
	}
	return record
}

func (r reader) digest(what string) Digest {
	d, err := gadget.DecodeDigest(r.Take(len(Digest{})*field.WordBytes, what))
	if err != nil {
		r.Fail(what, err.Error())
	}
	return d
}

func (r reader) u128(what string) gadget.U128 { return gadget.U128{Lo: r.U64(what), Hi: r.U64(what)} }

func (r reader) boundary() circuit.Boundary {
	return circuit.Boundary{
		Chain: r.U64("chain"), Root: r.digest("root"), Height: r.u128("height"),
		OpenBlock: r.Bool("open block"), List: r.digest("list"), Fees: r.u128("fees"),
	}
}
