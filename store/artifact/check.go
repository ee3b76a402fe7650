package artifact

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
)

// Checked is what a check found.
type Checked struct {
	Missing []Digest
	Corrupt []Digest // set aside now: missing from here on
	Bytes   int64    // that were read and are sound
}

// Check reads every one of the artifacts that a node should hold. It stops between two of
// them when ctx ends.
func (s *Store) Check(ctx context.Context, refs []Digest) (Checked, error) {
	return s.CheckPaced(ctx, refs, unpaced)
}

func unpaced(int) error { return nil }

// CheckPaced is Check that calls pause with the size of each chunk that it has read. An error from pause ends the check.
func (s *Store) CheckPaced(ctx context.Context, refs []Digest, pause func(bytes int) error) (Checked, error) {
	var out Checked
	for _, d := range refs {
		if err := ctx.Err(); err != nil {
			return out, err
		}
		info, err := s.Stat(d)
		if err == nil {
			err = s.verify(d, pause)
		}
		switch {
		case err == nil:
			out.Bytes += info.SizeBytes
		case errors.Is(err, ErrNotFound):
			out.Missing = append(out.Missing, d)
		case errors.Is(err, ErrCorrupt):
			out.Corrupt = append(out.Corrupt, d)
		default:
			return out, err
		}
	}
	return out, nil
}

// SetCheckPosition stores how far a slow check has come. It does not sync, so a crash may repeat a part of the check.
func (s *Store) SetCheckPosition(position uint32) error {
	batch := s.db.NewBatch()
	batch.Set([]byte(tableCheck), binary.LittleEndian.AppendUint32(nil, position))
	if err := batch.Commit(false); err != nil {
		return fmt.Errorf("artifact: %w", err)
	}
	return nil
}

// CheckPosition returns the value of SetCheckPosition, or 0 if there is no readable value.
func (s *Store) CheckPosition() uint32 {
	if b, err := s.db.Get([]byte(tableCheck)); err == nil && len(b) == 4 {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}
