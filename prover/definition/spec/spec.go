package spec

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/zeebo/blake3"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/wire"
)

const (
	magic   = "RPPSPEC\x00"
	version = 1

	// MaxNameBytes bounds each name.
	MaxNameBytes = 64
	// MaxPublicsCount bounds the public values of all tables together.
	MaxPublicsCount = 4096
	// MaxBytes bounds an encoded spec.
	MaxBytes = len(magic) + 4 + 5*(1+MaxNameBytes) + 8 + 32 + 1 + air.MaxTables*4 + MaxPublicsCount*field.WordBytes + 32
)

// ErrSpec is wrapped by every error of Decode and Check.
var ErrSpec = errors.New("invalid spec")

// ID names a spec: the BLAKE3-256 digest of its encoding.
type ID [32]byte

func (id ID) String() string { return fmt.Sprintf("%x", id[:]) }

// Spec is what a proof is asked for.
type Spec struct {
	Family      string
	Variant     string
	Profile     string
	Hash        string
	Field       string
	ChainID     uint64
	Fingerprint [32]byte       // of the verifying key
	Publics     [][]field.Elem // by table
	Witness     [32]byte       // BLAKE3-256 of the witness in its binary form

	// Only the spec of a registered circuit has these fields. It has no chain ID and no Publics.
	Tenant     string
	Statement  [32]byte // BLAKE3-256 of the statement file
	LogHeights []int
	// Attached means that the caller keeps the witness and feeds it to the worker, so no voter stores it.
	Attached bool

	// Only the spec of a node of an aggregate has these fields. It has no Publics, and its Fingerprint is
	// the root of its set. Package aggregate gives them their meaning.
	Record   []byte // encoded
	Children []ID
	// Loose means that a lift leaves its leaf out of the chain of its family.
	Loose bool
}

// Check refuses what has no encoding.
func (s *Spec) Check() error {
	for _, n := range s.names() {
		if len(*n.text) == 0 || len(*n.text) > MaxNameBytes {
			return fmt.Errorf("%w: %s: %d bytes, want 1 to %d", ErrSpec, n.what, len(*n.text), MaxNameBytes)
		}
	}
	if field.ByName(s.Field) == nil && !(s.IsRegistered() && s.Field == wire.Goldilocks) {
		return fmt.Errorf("%w: field: unknown %q", ErrSpec, s.Field)
	}
	if !s.IsAggregate() && (len(s.Record) > 0 || len(s.Children) > 0 || s.Loose) {
		return fmt.Errorf("%w: only a node of an aggregate has a record and children, or is loose", ErrSpec)
	}
	if s.IsRegistered() {
		return s.checkRegistered()
	}
	if s.Tenant != "" || s.Statement != [32]byte{} || len(s.LogHeights) > 0 || s.Attached {
		return fmt.Errorf("%w: only a registered circuit has a tenant, a statement digest, heights and attached traces", ErrSpec)
	}
	if s.IsAggregate() {
		return s.checkAggregate()
	}
	if len(s.Publics) > air.MaxTables {
		return fmt.Errorf("%w: %d tables, but the limit is %d", ErrSpec, len(s.Publics), air.MaxTables)
	}
	count := 0
	for _, p := range s.Publics {
		count += len(p)
	}
	if count > MaxPublicsCount {
		return fmt.Errorf("%w: %d public values, but the limit is %d", ErrSpec, count, MaxPublicsCount)
	}
	return nil
}

type name struct {
	what string
	text *string
}

func (s *Spec) names() []name {
	return []name{{"family", &s.Family}, {"variant", &s.Variant}, {"profile", &s.Profile}, {"hash", &s.Hash}, {"field", &s.Field}}
}

// Encode writes a spec that passes Check.
func (s *Spec) Encode() []byte {
	if s.IsRegistered() {
		return s.encodeRegistered()
	}
	if s.IsAggregate() {
		return s.encodeAggregate()
	}
	f := field.ByName(s.Field)
	b := append([]byte(nil), magic...)
	b = binary.LittleEndian.AppendUint32(b, version)
	for _, n := range s.names() {
		b = append(b, byte(len(*n.text)))
		b = append(b, *n.text...)
	}
	b = binary.LittleEndian.AppendUint64(b, s.ChainID)
	b = append(b, s.Fingerprint[:]...)
	b = append(b, byte(len(s.Publics)))
	for _, p := range s.Publics {
		b = binary.LittleEndian.AppendUint32(b, uint32(len(p)))
		for _, v := range p {
			b = f.AppendCanonical(b, v)
		}
	}
	return append(b, s.Witness[:]...)
}

func appendBool(b []byte, v bool) []byte {
	if v {
		return append(b, 1)
	}
	return append(b, 0)
}

// ID is the spec's name.
func (s *Spec) ID() ID { return IDOf(s.Encode()) }

// IDOf is the name of an encoded spec.
func IDOf(encoded []byte) ID { return blake3.Sum256(encoded) }
