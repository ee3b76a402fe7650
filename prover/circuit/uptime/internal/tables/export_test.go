package tables

import (
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/xmss"
)

// Free reports whether nothing binds a cell of beat: what a heartbeat would say where there
// is none, and what a row owes to a next one that it has not.
func (s *Assignment) Free(row, column int) bool {
	r, first, last := &s.Rows[row], row%s.Size.Rows == 0, (row+1)%s.Size.Rows == 0
	used := s.Windows[row/s.Size.Rows].Used != 0
	full := r.Balance == gadget.Field.FromUint(timetoke.Cap)
	within := func(at, n int) bool { return column >= at && column < at+n }
	records := windowNew + gadget.DigestLen - windowOld
	switch {
	case within(beatInverse, 1):
		return last || full
	case within(beatGap, gapDigits):
		return last && !used // boolean, no more
	case r.Heartbeat != nil:
		return false
	case within(beatSlot, slotDigits):
		return true // boolean, no more
	case within(beatHeader, gadget.DigestLen):
		return !first
	case within(windowOld, records):
		return !first || !used
	}
	return within(windowOld, xmss.Width-gadget.DigestLen)
}
