package container

import (
	"encoding/binary"
	"fmt"

	"rpp-node/prover/definition/spec"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/wire"
)

const (
	registeredVersion = 2

	// MaxStatementBytes bounds the statement in the proof file of a registered circuit.
	MaxStatementBytes = 4 << 20
	// MaxRegisteredProofBytes bounds the proof in it.
	MaxRegisteredProofBytes = 16 << 20
	// MaxRegisteredBytes bounds the whole file. It is larger than MaxBytes, so it bounds every proof file.
	MaxRegisteredBytes = MaxStatementBytes + MaxRegisteredProofBytes + 1<<10
)

// IsRegistered reports whether the file is about a tenant's own circuit.
func (c *File) IsRegistered() bool { return c.Family == spec.Registered }

func (c *File) encodeRegistered() []byte {
	b := append(make([]byte, 0, len(c.Statement)+len(c.Proof)+1<<8), Magic...)
	b = binary.LittleEndian.AppendUint32(b, registeredVersion)
	for _, s := range []string{c.Hash, c.Field} {
		b = append(append(b, byte(len(s))), s...)
	}
	b = append(b, c.Fingerprint[:]...)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(c.Statement)))
	return appendProof(append(b, c.Statement...), c.Proof)
}

// decodeRegistered reads a file whose header has been checked.
func decodeRegistered(b []byte) (*File, error) {
	if len(b) > MaxRegisteredBytes {
		return nil, fmt.Errorf("%w: %d bytes, but the limit is %d", ErrContainer, len(b), MaxRegisteredBytes)
	}
	r := wire.NewReader(b[HeaderBytes:], ErrContainer)
	c := &File{Family: spec.Registered, Variant: spec.Registered, Profile: spec.Registered}
	c.Hash = readName(r)
	if c.Field = readName(r); field.ByName(c.Field) == nil && c.Field != wire.Goldilocks {
		r.Fail("field", fmt.Sprintf("unknown %q", c.Field))
	}
	copy(c.Fingerprint[:], r.Take(32, "fingerprint"))
	c.Statement = r.Bytes("statement", MaxStatementBytes)
	return c.readProof(r, b, MaxRegisteredProofBytes)
}
