package spec

import (
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/wire"
)

// Decode reads a spec. It accepts exactly what Encode writes.
func Decode(b []byte) (*Spec, error) {
	if len(b) > MaxBytes {
		return nil, fmt.Errorf("%w: %d bytes, but the limit is %d", ErrSpec, len(b), MaxBytes)
	}
	r := wire.NewReader(b, ErrSpec)
	if string(r.Take(len(magic), "magic")) != magic {
		return nil, fmt.Errorf("%w: magic: not a spec", ErrSpec)
	}
	switch v := r.U32("version"); {
	case v == registeredVersion:
		return decodeRegistered(r)
	case v == aggregateVersion:
		return decodeAggregate(r)
	case r.Err() == nil && v != version:
		return nil, fmt.Errorf("%w: version: %d, but this software version reads versions %d to %d", ErrSpec, v, version, aggregateVersion)
	}
	s := &Spec{}
	for _, n := range s.names() {
		*n.text = string(r.Take(int(r.U8("name")), "name"))
	}
	s.ChainID = r.U64("chain id")
	copy(s.Fingerprint[:], r.Take(32, "fingerprint"))
	f := field.ByName(s.Field)
	if tables := int(r.U8("tables")); f != nil && tables <= air.MaxTables {
		s.Publics = make([][]field.Elem, tables)
	} else if r.Err() == nil && f != nil {
		return nil, fmt.Errorf("%w: %d tables, but the limit is %d", ErrSpec, tables, air.MaxTables)
	}
	for i := range s.Publics {
		s.Publics[i] = wire.Elems(r, f.DecodeCanonical, "public values", MaxPublicsCount)
	}
	copy(s.Witness[:], r.Take(32, "witness digest"))
	// With an unknown field the public values were not read, and Check names the real fault.
	if f != nil || s.Field == "" && r.Err() != nil {
		if err := r.End("spec"); err != nil {
			return nil, err
		}
	}
	if err := s.Check(); err != nil {
		return nil, err
	}
	return s, nil
}

// ended returns a spec that has been read from r, if nothing follows it and it passes Check.
func (s *Spec) ended(r *wire.Reader) (*Spec, error) {
	if err := r.End("spec"); err != nil {
		return nil, err
	}
	if err := s.Check(); err != nil {
		return nil, err
	}
	return s, nil
}
