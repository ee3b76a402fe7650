package uptime

import (
	"encoding/binary"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/witness"
)

var binaryHeader = witness.Header{Family: Family, Magic: WitnessMagic, Version: 1}

// WitnessMagic begins a witness file in the binary form.
const WitnessMagic = "rpp-wupt"

// Sizes in binary.
const (
	heartbeatBytes = 2 + 8 + (1+header.Depth)*gadget.DigestBytes + witness.SignatureBytes
	windowBytes    = 2*gadget.DigestBytes + 8 + 2 + 2 + timetoke.Depth*gadget.DigestBytes + 2 // without heartbeats
)

// MaxBinaryBytes bounds a witness in binary.
const MaxBinaryBytes = witness.HeaderMax + 8 + 4 + 2*gadget.DigestBytes + 2 + maxWindows*(windowBytes+7*heartbeatBytes)

// AppendBinary appends w in binary: little-endian, no padding. w must pass Check.
func (w *Witness) AppendBinary(b []byte) []byte {
	le := binary.LittleEndian
	b = binaryHeader.Append(b, w.Variant)
	b = le.AppendUint64(b, w.Chain)
	b = le.AppendUint32(b, w.Epoch)
	b = witness.AppendDigests(b, []gadget.Digest{w.Accumulator, w.Timetoke})
	b = le.AppendUint16(b, uint16(len(w.Windows)))
	for i := range w.Windows {
		x := &w.Windows[i]
		b = witness.AppendDigests(b, []gadget.Digest{x.Record.Address, x.Key})
		b = le.AppendUint64(b, uint64(x.Record.Proven))
		b = le.AppendUint16(b, uint16(x.Record.Balance))
		b = le.AppendUint16(b, x.Place)
		b = witness.AppendDigests(b, x.Path[:])
		b = le.AppendUint16(b, uint16(len(x.Heartbeats)))
		for k := range x.Heartbeats {
			h := &x.Heartbeats[k]
			b = le.AppendUint16(b, h.Slot)
			b = le.AppendUint64(b, uint64(h.Time))
			b = h.Header.AppendCanonical(b)
			b = witness.AppendDigests(b, h.Path[:])
			b = witness.AppendSignature(b, &h.Signature)
		}
	}
	return b
}

// DecodeBinary reads what AppendBinary wrote, and nothing else: a witness has one binary
// form.
func DecodeBinary(data []byte) (*Witness, error) {
	r, variant := witness.OpenBinary(data, MaxBinaryBytes, ErrWitness, &binaryHeader)
	w := &Witness{
		Variant:     variant,
		Chain:       r.Uint64("chain"),
		Epoch:       r.Uint32("epoch"),
		Accumulator: r.Digest("accumulator"),
		Timetoke:    r.Digest("timetoke"),
	}
	for range r.Count("windows", maxWindows) {
		if r.Failed() {
			break
		}
		w.Windows = append(w.Windows, takeWindow(r))
	}
	if err := r.Close(); err != nil {
		return nil, err
	}
	return w.checked()
}

func takeWindow(r *witness.Binary) (x Window) {
	x.Record.Address = r.Digest("address")
	x.Key = r.Digest("key")
	x.Record.Proven = header.Time(r.Uint64("proven"))
	x.Record.Balance = uint32(r.Uint16("balance"))
	x.Place = r.Uint16("place")
	r.Digests("path", x.Path[:])
	for range r.Count("heartbeats", maxHeartbeats) {
		if r.Failed() {
			break
		}
		h := Heartbeat{Slot: r.Uint16("slot"), Time: header.Time(r.Uint64("time")), Header: r.Digest("header")}
		r.Digests("heartbeats.path", h.Path[:])
		r.Signature("signature", &h.Signature)
		x.Heartbeats = append(x.Heartbeats, h)
	}
	return x
}
