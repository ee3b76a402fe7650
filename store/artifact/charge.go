package artifact

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"rpp-node/store"
)

// Charge records for whom an artifact was stored, so that a quota survives a restart. The store does not interpret
// charges, and does not delete them with their artifacts. An artifact has at most one charge for each owner.
type Charge struct {
	Digest    Digest
	Owner     string
	Purpose   uint8
	Job       [32]byte
	SizeBytes int64
	AtMS      int64
}

const (
	chargeVersion = 1
	// chargeHeader is the size of a charge without its owner and its checksum.
	chargeHeader = 1 + 1 + 32 + 8 + 8
)

func (c Charge) key() []byte { return append(tableCharge.key(c.Digest), c.Owner...) }

func (c Charge) encode() []byte {
	b := append([]byte{chargeVersion, c.Purpose}, c.Job[:]...)
	b = binary.LittleEndian.AppendUint64(b, uint64(c.SizeBytes))
	b = binary.LittleEndian.AppendUint64(b, uint64(c.AtMS))
	return seal(append(b, c.Owner...), c.Digest)
}

func decodeCharge(d Digest, b []byte) (Charge, error) {
	b, err := unseal(b, d, chargeVersion, chargeHeader)
	if err != nil {
		return Charge{}, fmt.Errorf("charge: %w", err)
	}
	return Charge{
		Digest: d, Owner: string(b[chargeHeader:]), Purpose: b[1], Job: [32]byte(b[2:]),
		SizeBytes: int64(binary.LittleEndian.Uint64(b[34:])), AtMS: int64(binary.LittleEndian.Uint64(b[42:])),
	}, nil
}

// SetCharge writes a charge without a sync. The charge is durable once an artifact has been put after it.
func (s *Store) SetCharge(c Charge) error {
	release := s.claims.claim(c.Digest)
	defer release()
	batch := s.db.NewBatch()
	batch.Set(c.key(), c.encode())
	if err := batch.Commit(false); err != nil {
		return fmt.Errorf("artifact: %w", err)
	}
	return nil
}

// DeleteCharge deletes a charge, unless another charge has replaced it.
func (s *Store) DeleteCharge(c Charge) error {
	release := s.claims.claim(c.Digest)
	defer release()
	stored, err := s.db.Get(c.key())
	if err == nil && bytes.Equal(stored, c.encode()) {
		batch := s.db.NewBatch()
		batch.Delete(c.key())
		err = batch.Commit(false)
	}
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return fmt.Errorf("artifact: %w", err)
	}
	return nil
}

// Charges calls visit for every charge. It skips damaged charges.
func (s *Store) Charges(visit func(Charge)) error {
	return s.chargesUnder([]byte(tableCharge), visit)
}

// ChargesOf is like Charges, for one artifact.
func (s *Store) ChargesOf(d Digest, visit func(Charge)) error {
	return s.chargesUnder(tableCharge.key(d), visit)
}

func (s *Store) chargesUnder(prefix []byte, visit func(Charge)) error {
	return s.db.Scan(prefix, store.PrefixEnd(prefix), func(key, value []byte) error {
		d, _ := tableCharge.split(key)
		if c, err := decodeCharge(d, value); err == nil {
			visit(c)
		}
		return nil
	})
}
