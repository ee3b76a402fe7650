package artifact

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"rpp-node/store"
)

// Pin keeps an artifact from collection until a time, or longer if it is pinned for
// longer already. It returns when the disk has synced.
func (s *Store) Pin(d Digest, until time.Time) error {
	release := s.claims.claim(d)
	defer release()
	if _, err := s.record(d); err != nil {
		return err
	}
	return s.extendPin(d, until.UnixMilli())
}

// Unpin removes the pin that info describes. If the artifact was put or pinned again since info
// was read, the pin stays.
func (s *Store) Unpin(info Info) error {
	release := s.claims.claim(info.Digest)
	defer release()
	until, err := s.pinnedUntil(info.Digest)
	if err != nil || until != info.PinnedUntil.UnixMilli() {
		return err
	}
	batch := s.db.NewBatch()
	batch.Delete(tablePin.key(info.Digest))
	if err := batch.Commit(false); err != nil {
		return fmt.Errorf("artifact: %w", err)
	}
	return nil
}

// Repin pins an artifact as if it were put now, even if that shortens its pin. It is for
// artifacts that were put while the clock was wrong.
func (s *Store) Repin(d Digest) error {
	release := s.claims.claim(d)
	defer release()
	batch := s.db.NewBatch()
	batch.Set(tablePin.key(d), encodePin(s.uploadPin()))
	if err := batch.Commit(true); err != nil {
		return fmt.Errorf("artifact: %w", err)
	}
	return nil
}

// LastPut is when an artifact was last put, as far as its pin tells.
func (s *Store) LastPut(info Info) time.Time {
	postdated := info.Created.After(s.opt.Now().Add(s.opt.Pin)) && info.PinnedUntil.UnixMilli() > 0
	if put := info.PinnedUntil.Add(-s.opt.Pin); put.After(info.Created) || postdated {
		return put
	}
	return info.Created
}

func (s *Store) uploadPin() int64 { return s.opt.Now().Add(s.opt.Pin).UnixMilli() }

// extendPin never shortens. The caller has claimed the artifact.
func (s *Store) extendPin(d Digest, untilMS int64) error {
	until, err := s.pinnedUntil(d)
	if err != nil || until >= untilMS {
		return err
	}
	batch := s.db.NewBatch()
	batch.Set(tablePin.key(d), encodePin(untilMS))
	defer s.known.notePut(d)
	if err := batch.Commit(true); err != nil {
		return fmt.Errorf("artifact: %w", err)
	}
	return nil
}

// pinnedUntil is a time in milliseconds, 0 if there is no pin.
func (s *Store) pinnedUntil(d Digest) (int64, error) {
	if !s.known.may(d) {
		return 0, nil
	}
	b, err := s.db.Get(tablePin.key(d))
	switch {
	case errors.Is(err, store.ErrNotFound):
		return 0, nil
	case err != nil:
		return 0, fmt.Errorf("artifact: pin of %v: %w", d, err)
	case len(b) != 8:
		return 0, nil // damaged: whoever needs it pins again
	}
	return int64(binary.LittleEndian.Uint64(b)), nil
}

func encodePin(untilMS int64) []byte {
	return binary.LittleEndian.AppendUint64(nil, uint64(untilMS))
}
