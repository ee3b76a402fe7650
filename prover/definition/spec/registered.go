package spec

import (
	"encoding/binary"
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/internal/wire"
)

// Registered is the family, the variant and the profile in the spec of a tenant's own circuit.
const Registered = "registered"

const (
	registeredVersion = 2
	// maxLogHeight bounds the tables of every field.
	maxLogHeight = 27
)

// IsRegistered reports whether the spec is for a tenant's own circuit.
func (s *Spec) IsRegistered() bool { return s.Family == Registered }

func (s *Spec) checkRegistered() error {
	switch {
	case s.Variant != Registered || s.Profile != Registered || s.ChainID != 0 || len(s.Publics) > 0:
		return fmt.Errorf("%w: a registered circuit has no variant, profile, chain ID or public values of its own", ErrSpec)
	case len(s.Tenant) == 0 || len(s.Tenant) > MaxNameBytes:
		return fmt.Errorf("%w: tenant: %d bytes, want 1 to %d", ErrSpec, len(s.Tenant), MaxNameBytes)
	case len(s.LogHeights) == 0 || len(s.LogHeights) > air.MaxTables:
		return fmt.Errorf("%w: %d tables, want 1 to %d", ErrSpec, len(s.LogHeights), air.MaxTables)
	}
	for _, h := range s.LogHeights {
		if h < 0 || h > maxLogHeight {
			return fmt.Errorf("%w: log heights: 2^%d, but the limit is 2^%d", ErrSpec, h, maxLogHeight)
		}
	}
	return nil
}

func (s *Spec) encodeRegistered() []byte {
	b := binary.LittleEndian.AppendUint32([]byte(magic), registeredVersion)
	for _, text := range []string{s.Hash, s.Field, s.Tenant} {
		b = append(append(b, byte(len(text))), text...)
	}
	b = append(b, s.Fingerprint[:]...)
	b = append(b, byte(len(s.LogHeights)))
	for _, h := range s.LogHeights {
		b = append(b, byte(h))
	}
	b = append(append(b, s.Statement[:]...), s.Witness[:]...)
	return appendBool(b, s.Attached)
}

// decodeRegistered reads what follows the version.
func decodeRegistered(r *wire.Reader) (*Spec, error) {
	s := &Spec{Family: Registered, Variant: Registered, Profile: Registered}
	for _, text := range []*string{&s.Hash, &s.Field, &s.Tenant} {
		*text = string(r.Take(int(r.U8("name")), "name"))
	}
	copy(s.Fingerprint[:], r.Take(32, "fingerprint"))
	for _, h := range r.Take(int(r.U8("tables")), "log heights") {
		s.LogHeights = append(s.LogHeights, int(h))
	}
	copy(s.Statement[:], r.Take(32, "statement digest"))
	copy(s.Witness[:], r.Take(32, "witness digest"))
	s.Attached = r.Bool("attached")
	return s.ended(r)
}
