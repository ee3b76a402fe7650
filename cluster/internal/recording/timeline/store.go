package timeline

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/zeebo/blake3"
	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/store"
)

// magic begins a stored timeline; its last byte is the version of the format.
const magic = "RPPTIME\x01"

// maxBytes bounds one.
const maxBytes = 4 << 20

// ErrFormat is wrapped by the errors of Decode.
var ErrFormat = errors.New("timeline: the data is damaged or does not have format version 1")

// Encode writes a timeline as it is stored.
func Encode(t *rppv1.Timeline) ([]byte, error) {
	b, err := proto.MarshalOptions{Deterministic: true}.MarshalAppend([]byte(magic), t)
	digest := blake3.Sum256(b)
	return append(b, digest[:]...), err
}

// Decode reads one.
func Decode(b []byte) (*rppv1.Timeline, error) {
	end, t := len(b)-32, &rppv1.Timeline{}
	if end < len(magic) || end > maxBytes || string(b[:len(magic)]) != magic || blake3.Sum256(b[:end]) != [32]byte(b[end:]) {
		return nil, ErrFormat
	}
	if err := proto.Unmarshal(b[len(magic):end], t); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFormat, err)
	}
	return t, nil
}

// Store holds the timelines of jobs that have ended, by the time of their end.
type Store struct{ DB *store.DB }

func keyAt(ms int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{store.KeyspaceTimeline}, uint64(max(ms, 0)))
}

// Put stores one without waiting for the disk.
func (s Store) Put(job [32]byte, endedMS int64, t *rppv1.Timeline) error {
	encoded, err := Encode(t)
	if err != nil {
		return err
	}
	b := s.DB.NewBatch()
	b.Set(append(keyAt(endedMS), job[:]...), encoded)
	return b.Commit(false)
}

// Get returns one as it is stored.
func (s Store) Get(job [32]byte, endedMS int64) ([]byte, error) {
	return s.DB.Get(append(keyAt(endedMS), job[:]...))
}

// Expire deletes those of jobs that ended before a time.
func (s Store) Expire(beforeMS int64) error {
	return s.DB.Clear(keyAt(0), keyAt(beforeMS))
}
