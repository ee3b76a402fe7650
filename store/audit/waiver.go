package audit

import (
	"encoding/binary"

	"github.com/zeebo/blake3"
)

// These actions record that a log has lost its anchored record.
const (
	ActionForged = "audit.forged" // A node has found the loss.
	ActionAccept = "audit.accept" // An operator has accepted the loss.
	ActionFill   = "audit.fill"   // The record only takes the number of a lost record.
)

// Waiver returns the anchor that replaces a lost anchor, until the log is anchored again. It names no record.
func Waiver(lost Head) Head { return waiverAt(lost.Sequence + 1) }

// IsWaiver reports whether an anchor comes from Waiver.
func (h Head) IsWaiver() bool { return h == waiverAt(h.Sequence) }

func waiverAt(sequence uint64) Head {
	return Head{sequence, blake3.Sum256(binary.LittleEndian.AppendUint64([]byte("rpp-audit-waiver-1"), sequence))}
}
