package signer

import (
	"bytes"
	"encoding/binary"

	"github.com/zeebo/blake3"
)

// record is the content of a file; docs/formats/signature.md has its bytes.
type record struct {
	key   [32]byte
	next  uint64 // the first leaf that is not spent
	birth birth  // of the file itself
}

// birth tells a file from all others that ever had its name.
type birth struct {
	inode       uint64
	nanoseconds int64 // when it was made
}

const (
	version    = 1
	magic      = "RPPLEA"
	digestAt   = 64
	recordSize = digestAt + 32
)

func (r *record) encode() []byte {
	b := append(make([]byte, 0, recordSize), magic...)
	b = append(b, version, ^byte(version))
	b = append(b, r.key[:]...)
	b = binary.LittleEndian.AppendUint64(b, r.next)
	b = binary.LittleEndian.AppendUint64(b, r.birth.inode)
	b = binary.LittleEndian.AppendUint64(b, uint64(r.birth.nanoseconds))
	digest := blake3.Sum256(b)
	return append(b, digest[:]...)
}

// decode reads what encode wrote.
func decode(b []byte) (r record, err error) {
	if len(b) < len(magic)+2 || string(b[:len(magic)]) != magic || b[6] != ^b[7] {
		return r, ErrDamaged
	}
	if b[6] != version {
		return r, ErrVersion
	}
	if len(b) != recordSize {
		return r, ErrDamaged
	}
	if digest := blake3.Sum256(b[:digestAt]); !bytes.Equal(digest[:], b[digestAt:]) {
		return r, ErrDamaged
	}
	r.key = [32]byte(b[8:])
	r.next = binary.LittleEndian.Uint64(b[40:])
	r.birth = birth{binary.LittleEndian.Uint64(b[48:]), int64(binary.LittleEndian.Uint64(b[56:]))}
	return r, nil
}
