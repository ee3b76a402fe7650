package usage

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/monitor/load"
	"rpp-node/store"
)

// Kept is how long lines are: a week can be read for a day.
const Kept = 8 * 24 * time.Hour

// storeVersion is in every key, so that lines of another format are never met.
const storeVersion = 1

// Store holds the lines that a voter wrote while it led, by their time.
type Store struct{ DB *store.DB }

func keyAt(ms int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{store.KeyspaceLoad, storeVersion}, uint64(max(ms, 0)))
}

func checksum(line []byte) []byte {
	digest := blake3.Sum256(line)
	return digest[:8]
}

// basicKeyBytes is the length of the key of a line's basic form. The key of its full form begins with that key.
const basicKeyBytes = 2 + 8 + 2 + 8

// fullChecksum ends the key of a full form. Earlier versions take such an entry for a damaged line, and skip it.
func fullChecksum(line []byte) []byte {
	sum := checksum(line)
	sum[0] ^= 0xff
	return sum
}

// Put stores lines without waiting for the disk: all but those that the format does not hold. It stores the basic form
// of each line, which a voter can still serve after a downgrade, and the full form if that differs.
func (s Store) Put(lines []load.Line) (err error) {
	b := s.DB.NewBatch()
	for i, l := range lines {
		full, wrong := l.Encode()
		basic, wrongBasic := l.Basic().Encode()
		if wrong = cmp.Or(wrong, wrongBasic); wrong != nil {
			err = wrong
			continue
		}
		key := binary.BigEndian.AppendUint16(keyAt(l.AtMS()), uint16(i)) // equal jobs are refused in one millisecond
		key = append(key, checksum(basic)...)
		b.Set(key, basic)
		if !bytes.Equal(full, basic) {
			b.Set(slices.Concat(key, fullChecksum(full)), full)
		}
	}
	return errors.Join(err, b.Commit(false))
}

// Read hands over the lines of a time, about so many bytes at once, and holds nothing of the store
// meanwhile. One that is damaged counts as missing. Without splits, the lines are in their basic form.
func (s Store) Read(fromMS, toMS int64, splits bool, size int, each func(lines []byte) error) error {
	full := errors.New("the batch is full")
	for from := keyAt(fromMS); ; {
		var lines, lastKey []byte
		lastAt := 0 // where the line of lastKey begins
		err := s.DB.Scan(from, keyAt(toMS), func(key, line []byte) error {
			if len(key) > basicKeyBytes {
				if splits && bytes.Equal(key[:basicKeyBytes], lastKey) && bytes.HasSuffix(key, fullChecksum(line)) {
					lines = append(lines[:lastAt], line...)
				}
				return nil
			}
			if len(lines) >= size {
				from = bytes.Clone(key)
				return full
			}
			if bytes.HasSuffix(key, checksum(line)) {
				lastKey, lastAt = append(lastKey[:0], key...), len(lines)
				lines = append(lines, line...)
			}
			return nil
		})
		if err == nil {
			return each(lines)
		}
		if !errors.Is(err, full) {
			return err
		}
		if err := each(lines); err != nil {
			return err
		}
	}
}

// Expire deletes what is older than Kept.
func (s Store) Expire(now time.Time) error {
	return s.DB.Clear(keyAt(0), keyAt(now.Add(-Kept).UnixMilli()))
}
