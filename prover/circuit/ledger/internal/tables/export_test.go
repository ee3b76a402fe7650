package tables

import (
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/integer"
	"rpp-node/prover/field"
)

// Free reports whether a cell of access binds nothing, by what its row is.
func Free(s LedgerSize, row []field.Elem, column int) bool {
	is := func(flag int) bool { return row[flag] != 0 }
	in := func(from, to int) bool { return column >= from && column < to }
	changes := is(colSpend) || is(colLink) || is(colOpen) || is(colCredit)
	passes := is(colSpend) || is(colLink) || is(colSkip) || is(colClose) && s.Block // to the next row
	switch {
	case in(colAddress, colNext), in(colBalance, colNonce), column == colTier, in(colNewBalance, colNewNonce), in(colBefore, colRoot):
		return !changes // the other parts of the two records are equal where nothing changes them
	case in(colTo, colAmount):
		return !passes
	case in(colAmount, colFee):
		return !passes && !changes && !is(colClose)
	case in(colFee, colFresh):
		return !is(colSpend)
	case is(colLink):
		return column >= colOrder+2*integer.LessWidth
	case column >= colSignature:
		return !is(colSpend) && !(is(colOpen) && s.Appends)
	}
	return false
}

// Opens counts the accounts that a trace of access opens.
func Opens(trace []field.Elem) (n int) {
	for at := colOpen; at < len(trace); at += accessWidth {
		n += int(gadget.Field.Uint(trace[at]))
	}
	return n
}
