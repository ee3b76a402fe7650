package engine

import (
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
)

// Key proves statements about one circuit. It is safe for concurrent use.
type Key struct {
	*stark.Key
	compact *CompactKey // nil for an ordinary key
}

// NewKey commits to the preprocessed values of a system. A system without a commitment receives the result, and a system
// with another commitment is refused. The caller calls Release after the last proof.
func NewKey(s *system.System, dev device.Device) (*Key, error) {
	return newOrdinaryKey(s, dev, KeyExchange{})
}

func newOrdinaryKey(s *system.System, dev device.Device, x KeyExchange) (*Key, error) {
	if s.HasPreprocessed() && !definition.HasValues(s) {
		return nil, ErrNoValues
	}
	stated := s.PrepCap
	k := storeWholeKey(s, dev, x)
	if stated != nil && !slices.Equal(stated, s.PrepCap) {
		k.Release()
		s.PrepCap = stated
		return nil, ErrCommitment
	}
	return &Key{Key: k}, nil
}

// BuildKey is NewKey for a key of the kind that a plan names.
func BuildKey(s *system.System, kind KeyKind, dev device.Device) (*Key, error) {
	return ExchangeKey(s, kind, dev, KeyExchange{})
}

// ExchangeKey is BuildKey for a key that is exported or imported. A divided key does not use the exchange.
func ExchangeKey(s *system.System, kind KeyKind, dev device.Device, x KeyExchange) (*Key, error) {
	plan := PlanKey(s, kind)
	switch plan.Kind() {
	case KeyOrdinary:
		return newOrdinaryKey(s, dev, x)
	case KeyDivided:
		return NewDividedKey(s, dev)
	}
	if !definition.HasValues(s) {
		return nil, ErrNoValues
	}
	compact := NewCompactKey(plan, dev, x)
	if s.PrepCap == nil {
		s.PrepCap = slices.Clone(compact.Prep.Tree.Top())
	}
	if !slices.Equal(compact.Prep.Tree.Top(), s.PrepCap) {
		compact.Release()
		return nil, ErrCommitment
	}
	return &Key{compact.Key, compact}, nil
}

// NewDividedKey is NewKey for a key that holds only the cosets which its proofs need (see divided_key.go). If the
// system has a commitment, its first proof may return ErrCommitment.
func NewDividedKey(s *system.System, dev device.Device) (*Key, error) {
	if s.HasPreprocessed() && !definition.HasValues(s) {
		return nil, ErrNoValues
	}
	return &Key{Key: keyOfValues(s, dev)}, nil
}

// KeyBytes is the memory that NewKey takes for the extension of the preprocessed columns.
func KeyBytes(s *system.System) (n int64) {
	for i := range s.Circuit.Tables {
		t := &s.Circuit.Tables[i]
		n += field.WordBytes * int64(t.PrepWidth) * int64(t.PrepHeight()) << s.LogCosets()
	}
	return n
}

// Kind is the kind of the key.
func (k *Key) Kind() KeyKind {
	switch {
	case k.compact != nil:
		return KeyCompact
	case KeyCache(k.Key) != nil:
		return KeyDivided
	}
	return KeyOrdinary
}

// CheckValues compares the values of a divided key with its commitment, which its first proof would otherwise do. It must
// not run beside a proof. The other kinds of key have been checked when they were made.
func (k *Key) CheckValues(dev device.Device) error {
	if k.Kind() != KeyDivided {
		return nil
	}
	defer k.Shrink()
	if !slices.Equal(CommitKey(k.Key, dev), k.Sys.PrepCap) {
		return ErrCommitment
	}
	return nil
}

// Shrink frees the cosets that a divided key has kept from its latest use.
func (k *Key) Shrink() {
	if cache := KeyCache(k.Key); cache != nil {
		cache.Shrink()
	}
}

// Release gives back the memory that the key holds outside the Go heap.
func (k *Key) Release() {
	if k.compact != nil {
		k.compact.Release()
	} else {
		k.Key.Release()
	}
}

// SystemWithValues returns the system for Diagnose. A compact key must first recover its preprocessed values.
func (k *Key) SystemWithValues(dev device.Device) *system.System {
	if k.compact != nil {
		return k.compact.WithValues(dev)
	}
	return k.Sys
}
