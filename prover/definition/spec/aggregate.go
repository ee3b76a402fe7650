package spec

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/wire"
)

const (
	// Aggregate is the family and the profile in the spec of a node of an aggregate. The variant is the
	// name of the node's program.
	Aggregate = "aggregate"
	// Import is the variant of a node that was made elsewhere. Its witness is its aggregate file.
	Import = "import"

	// MaxChildren bounds the children of a node.
	MaxChildren = 2
	// MaxRecordBytes bounds the encoded record of a node.
	MaxRecordBytes = 2048

	aggregateVersion = 3
)

// NewNode returns the spec of a node that has no children yet. The record is encoded, and therefore
// begins with the root of its set, which becomes the fingerprint.
func NewNode(chainID uint64, program string, record []byte) *Spec {
	s := &Spec{Family: Aggregate, Variant: program, Profile: Aggregate, Hash: hashOf(program), Field: field.KoalaBear.Name(), ChainID: chainID, Record: record}
	copy(s.Fingerprint[:], record)
	return s
}

// hashOf returns the hash of the Merkle trees in a program's proofs. Only a seal has a choice.
func hashOf(program string) string {
	if hash, sealed := strings.CutPrefix(program, "seal/"); sealed {
		return hash
	}
	return "poseidon2"
}

// IsAggregate reports whether the spec is for a node of an aggregate, which may be an import.
func (s *Spec) IsAggregate() bool { return s.Family == Aggregate }

// IsImport reports whether the spec is for a node that was made elsewhere.
func (s *Spec) IsImport() bool { return s.IsAggregate() && s.Variant == Import }

func (s *Spec) checkAggregate() error {
	hasWitness := s.Witness != [32]byte{}
	switch {
	case s.Profile != Aggregate || s.Hash != hashOf(s.Variant) || s.Field != field.KoalaBear.Name() || len(s.Publics) > 0:
		return fmt.Errorf("%w: a node has no profile, hash, field or public values of its own", ErrSpec)
	case len(s.Record) > MaxRecordBytes:
		return fmt.Errorf("%w: record: %d bytes, but the limit is %d", ErrSpec, len(s.Record), MaxRecordBytes)
	case !bytes.HasPrefix(s.Record, s.Fingerprint[:]):
		return fmt.Errorf("%w: record: it does not begin with the root of the node's set", ErrSpec)
	case s.IsImport() && (!hasWitness || len(s.Children) > 0 || s.Loose):
		return fmt.Errorf("%w: an import has a witness and no children, and is not loose", ErrSpec)
	case !s.IsImport() && (hasWitness || len(s.Children) == 0 || len(s.Children) > MaxChildren):
		return fmt.Errorf("%w: a node has 1 to %d children and no witness", ErrSpec, MaxChildren)
	}
	return nil
}

func (s *Spec) encodeAggregate() []byte {
	b := binary.LittleEndian.AppendUint32([]byte(magic), aggregateVersion)
	b = append(append(b, byte(len(s.Variant))), s.Variant...)
	b = appendBool(binary.LittleEndian.AppendUint64(b, s.ChainID), s.Loose)
	b = append(binary.LittleEndian.AppendUint32(b, uint32(len(s.Record))), s.Record...)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(s.Children)))
	for _, id := range s.Children {
		b = append(b, id[:]...)
	}
	return append(b, s.Witness[:]...)
}

// decodeAggregate reads what follows the version.
func decodeAggregate(r *wire.Reader) (*Spec, error) {
	program := string(r.Take(int(r.U8("program")), "program"))
	chainID, loose := r.U64("chain id"), r.Bool("loose")
	s := NewNode(chainID, program, bytes.Clone(r.Bytes("record", MaxRecordBytes)))
	s.Loose = loose
	for range r.Count("children", MaxChildren) {
		s.Children = append(s.Children, ID(r.Take(len(ID{}), "child")))
	}
	copy(s.Witness[:], r.Take(32, "witness digest"))
	return s.ended(r)
}
