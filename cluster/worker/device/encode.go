package device

import "encoding/binary"

// This file has the encode method of every Message; docs/formats/device.md specifies the layouts. A payload is head
// followed by tail. The tail is the message's last, possibly large field, which is returned without a copy.
//
// The messages pass between a worker and its device process, in frames whose header has the message's Kind. Some types
// have several kinds, and their kind method picks one from the fields that are set. The kind tells the reader which of
// the optional fields below are present.

func (m *Load) encode() (head, tail []byte) {
	if m.kind() == KindPreloadEvicting {
		head = appendKeyIDs(head, m.Evictable)
	}
	return appendName(appendName(m.KeyID.append(head), m.Family), m.Variant), m.Blob
}

func (m *LoadCircuit) encode() (head, tail []byte) {
	if m.KeyKind != 0 {
		head = append(head, byte(m.KeyKind))
	}
	head = binary.LittleEndian.AppendUint32(append(head, m.Fingerprint[:]...), uint32(len(m.Body)))
	return append(head, m.Body...), m.Values
}

func (m *Task) encode() (head, tail []byte) {
	head = binary.LittleEndian.AppendUint64(nil, m.ID)
	if m.Role != Whole {
		head = append(head, byte(m.Role), m.LinkCount)
	}
	if m.kind() == KindCutGroupTask {
		// The first byte says where the witness is: in the frame (0), in a memory file (1), or kept by the device (2).
		head = append(head, boolByte(m.WitnessInFile)+2*boolByte(m.UsesKeptWitness))
		head = m.Cut.append(head)
	}
	head = binary.LittleEndian.AppendUint32(head, uint32(len(m.Spec)))
	return append(head, m.Spec...), m.Witness
}

func (c *Cut) append(b []byte) []byte {
	b = append(b, c.LogShards, boolByte(c.Accelerated), boolByte(c.Relayed), byte(len(c.Shares)))
	return append(b, c.Shares...)
}

func (m *Prepare) encode() (head, tail []byte) {
	return m.Cut.append(append(binary.LittleEndian.AppendUint64(nil, m.ID), m.Rank)), m.Spec
}

func (m *Arrived) encode() (head, tail []byte) {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, m.ID), uint64(m.Bytes)), nil
}

func (m *Piece) encode() (head, tail []byte) {
	return append(binary.LittleEndian.AppendUint64(nil, m.ID), m.Link), m.Data
}

func (m *Join) encode() (head, tail []byte) {
	return append(binary.LittleEndian.AppendUint64(nil, m.ID), m.Rank), m.Shares
}

func (m *Progress) encode() (head, tail []byte) {
	head = binary.LittleEndian.AppendUint64(nil, m.StepCount)
	if m.AwaitedRank != 0 {
		head = append(head, m.AwaitedRank)
	}
	return head, nil
}

func (m *Claim) encode() (head, tail []byte) { return binary.LittleEndian.AppendUint64(nil, m.ID), nil }

func (m *Yield) encode() (head, tail []byte) { return binary.LittleEndian.AppendUint64(nil, m.ID), nil }

func (m *Leave) encode() (head, tail []byte) { return binary.LittleEndian.AppendUint64(nil, m.ID), nil }

func (m *Recover) encode() (head, tail []byte) {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, m.ID), uint64(m.Position)), nil
}

func (m *Recovered) encode() (head, tail []byte) {
	head, _ = m.Recover.encode()
	for _, v := range []int64{m.Offset, m.Run, m.Stride} {
		head = binary.LittleEndian.AppendUint64(head, uint64(v))
	}
	return append(head, boolByte(m.Continues)), m.Data
}

func (m *Journal) encode() (head, tail []byte) { return nil, m.Message }

func (m *GPUWork) encode() (head, tail []byte) {
	head = binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint64(nil, m.ID), m.Tasks)
	return binary.LittleEndian.AppendUint64(head, uint64(m.Busy)), []byte(m.Failure[:min(len(m.Failure), MaxReasonBytes)])
}

func (m *Calibrate) encode() (head, tail []byte) { return appendName(nil, m.Family), nil }

func (m *Drop) encode() (head, tail []byte) {
	return binary.LittleEndian.AppendUint64(nil, m.ID), nil
}

func (*Cancel) encode() (head, tail []byte) { return nil, nil }

func (*Cancelled) encode() (head, tail []byte) { return nil, nil }

func (m *Ready) encode() (head, tail []byte) {
	return appendName(binary.LittleEndian.AppendUint32(nil, m.Threads), m.Kernels), nil
}

func (m *Held) encode() (head, tail []byte) { return appendKeyIDs(nil, m.Keys), nil }

func (m *Evicted) encode() (head, tail []byte) { return appendKeyIDs(nil, m.Keys), nil }

func (m *Advance) encode() (head, tail []byte) {
	head = binary.LittleEndian.AppendUint64(nil, m.ID)
	head = binary.LittleEndian.AppendUint32(head, m.Done)
	return binary.LittleEndian.AppendUint32(head, m.Begun), nil
}

func (m *KeyProgress) encode() (head, tail []byte) {
	head = binary.LittleEndian.AppendUint32(nil, m.Done)
	return binary.LittleEndian.AppendUint32(head, m.Begun), nil
}

func (m *Steps) encode() (head, tail []byte) {
	return binary.LittleEndian.AppendUint64(nil, m.ID), m.Message
}

func (m *Stage) encode() (head, tail []byte) {
	return appendName(binary.LittleEndian.AppendUint64(nil, m.ID), m.Name), nil
}

func (m *Proved) encode() (head, tail []byte) {
	return m.Usage.append(binary.LittleEndian.AppendUint64(nil, m.ID)), m.File
}

func (m *Failed) encode() (head, tail []byte) {
	head = binary.LittleEndian.AppendUint64(nil, m.ID)
	head = m.Usage.append(append(head, byte(m.Outcome)))
	head = appendName(head, m.Code)
	reason := m.Reason[:min(len(m.Reason), MaxReasonBytes)]
	head = binary.LittleEndian.AppendUint16(head, uint16(len(reason)))
	return append(head, reason...), m.Violation
}

func (m *Measured) encode() (head, tail []byte) { return m.Usage.append(nil), nil }

func (k *KeyID) append(b []byte) []byte {
	return append(binary.LittleEndian.AppendUint64(b, k.ChainID), k.Fingerprint[:]...)
}

func appendKeyIDs(b []byte, keys []KeyID) []byte {
	b = append(b, byte(len(keys)))
	for _, k := range keys {
		b = k.append(b)
	}
	return b
}

func boolByte(set bool) byte {
	if set {
		return 1
	}
	return 0
}

// appendName appends a length byte and the name, which is truncated to MaxNameBytes so that the reader accepts it.
func appendName(b []byte, s string) []byte {
	s = s[:min(len(s), MaxNameBytes)]
	return append(append(b, byte(len(s))), s...)
}

func (u *Usage) append(b []byte) []byte {
	for _, v := range []uint64{uint64(u.Wall), uint64(u.CPU), u.PeakBytes, u.Cells} {
		b = binary.LittleEndian.AppendUint64(b, v)
	}
	stages := u.Stages[:min(len(u.Stages), MaxStages)]
	b = append(b, byte(len(stages)))
	for _, s := range stages {
		b = binary.LittleEndian.AppendUint64(appendName(b, s.Name), uint64(s.Wall))
	}
	return b
}
