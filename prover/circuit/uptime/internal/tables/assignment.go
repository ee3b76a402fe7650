package tables

import (
	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// Assignment is what the rows will say. Fill sets the rows and what the windows say of
// themselves, Settle what a row owes to the next, Bind all digests.
type Assignment struct {
	Size    UptimeSize
	Input   *Input
	Rows    []Row // of beat
	Windows []Entry

	Messages []gadget.Message // of Sponge
	Publics  []field.Elem
}

// Row is a row of beat. Its heartbeat is nil where Real is 0.
type Row struct {
	Header    gadget.Digest // on a window's first row the validator's address
	Time      [header.TimeLen]field.Elem
	Real      field.Elem
	Gap       [gapDigits]field.Elem
	Slot      [slotDigits]field.Elem
	Balance   field.Elem
	Inverse   field.Elem
	Key       gadget.Digest
	Anchor    gadget.Digest // what the heartbeat signs
	Heartbeat *Heartbeat
}

// Entry is what a window says of itself. In a batch that has not as many, the others are
// zero, and Used is 0.
type Entry struct {
	Used          field.Elem
	Old, New      gadget.Digest // leaves of the record
	Before, After gadget.Digest // roots over the records
	Address, Key  gadget.Digest
	Start, End    field.Elem // hours since 1970
}

// Fill says of each row what the witness says of it.
func Fill(size UptimeSize, in *Input) *Assignment {
	s := &Assignment{Size: size, Input: in, Rows: make([]Row, size.height()), Windows: make([]Entry, size.Windows)}
	for i := range in.Windows {
		w := &in.Windows[i]
		s.Windows[i] = Entry{Used: gadget.Field.One()}
		s.fillRows(w, s.Rows[i*size.Rows:][:size.Rows])
	}
	s.Settle()
	return s
}

func (s *Assignment) fillRows(w *Window, rows []Row) {
	at := w.Record
	for i := range rows {
		r := &rows[i]
		if i == 0 {
			r.Header = w.Record.Address
		} else if i <= len(w.Heartbeats) {
			h := &w.Heartbeats[i-1]
			r.Header, r.Real, r.Heartbeat = h.Header, gadget.Field.One(), h
			if h.Time >= at.Proven {
				at, _ = at.Credit(h.Time)
			}
			at.Proven = h.Time
		}
		r.Time, r.Balance, r.Key = at.Proven.Elements(), gadget.Field.FromUint(uint64(at.Balance)), w.Key
	}
}

// Settle sets, from the times, balances and leaves of the rows, the digits and inverses
// by which they are in range, if they are.
func (s *Assignment) Settle() {
	for i := range s.Rows {
		r := &s.Rows[i]
		if r.Heartbeat != nil {
			slot := uint64(r.Heartbeat.Signature.Leaf) / uint64(validator.Duties)
			split(slot, slotWeights[:], r.Slot[:])
		}
		if i%s.Size.Rows == s.Size.Rows-1 {
			s.credit(&s.Rows[i+1-s.Size.Rows], r)
		} else {
			r.settle(&s.Rows[i+1])
		}
	}
}

// credit sets a last row's digits to those of the hours credited, less one.
func (s *Assignment) credit(first, last *Row) {
	f := gadget.Field
	hours := f.Uint(f.Sub(last.Hours(), first.Hours()))
	for k := range last.Gap {
		last.Gap[k] = f.FromUint(uint64(hours-1) >> k & 1)
	}
}

func (r *Row) settle(next *Row) {
	f := gadget.Field
	split(uint64(f.Uint(r.secondsTo(next))), gapWeights[:], r.Gap[:])
	r.Inverse = f.Mul(f.Sub(next.Balance, r.Balance), f.Inv(f.Sub(f.FromUint(timetoke.Cap), r.Balance)))
}

// secondsTo is the time to another row.
func (r *Row) secondsTo(next *Row) field.Elem {
	f, gap := gadget.Field, field.Elem(0)
	for i, seconds := range []uint64{header.Day, header.Hour, 1} {
		gap = f.Add(gap, f.Mul(f.Sub(next.Time[i], r.Time[i]), f.FromUint(seconds)))
	}
	return gap
}

// Hours is the number of hours since 1970.
func (r *Row) Hours() field.Elem {
	return gadget.Field.Add(gadget.Field.Mul(r.Time[0], gadget.Field.FromUint(24)), r.Time[1])
}

// split chooses digits so that what remains of v is a byte, if there are such: from the
// largest weight down.
func split(v uint64, weights []uint64, digits []field.Elem) {
	for i := len(weights) - 1; i >= 0; i-- {
		digits[i] = 0
		if v > 255 && v >= weights[i] {
			v -= weights[i]
			digits[i] = gadget.Field.One()
		}
	}
}

// rest is what the digits leave of v.
func rest(v field.Elem, digits []field.Elem, weights []uint64) field.Elem {
	for i, w := range weights {
		v = gadget.Field.Sub(v, gadget.Field.Mul(digits[i], gadget.Field.FromUint(w)))
	}
	return v
}
