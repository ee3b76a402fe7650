package fsm

import (
	"bytes"
	"encoding/binary"
)

// SnapshotVersionBytes is how much of an encoded snapshot SnapshotVersion needs.
const SnapshotVersionBytes = len(snapshotMagic) + 4

// SnapshotVersion returns the version that an encoded snapshot declares, even if this program cannot read that
// version. It returns 0 if b is not a snapshot.
func SnapshotVersion(b []byte) uint32 {
	rest, ok := bytes.CutPrefix(b, []byte(snapshotMagic))
	if !ok || len(rest) < 4 {
		return 0
	}
	return binary.LittleEndian.Uint32(rest)
}
