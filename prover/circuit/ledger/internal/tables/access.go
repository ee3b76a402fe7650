package tables

import (
	"rpp-node/prover/air"
	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/integer"
	"rpp-node/prover/circuit/gadget/path"
)

// rowsOfTransfer are the rows of a transfer: the sender's, the neighbour's, the receiver's.
const rowsOfTransfer = 3

// access builds the table of accesses, one row for each account that a transfer may
// change: the sender, the neighbour of a receiver who is new, the receiver. The rows of
// transfers follow one another, and the root of the accounts goes through all of them. The
// list's end has a row too; in a block, the receipt of the fees follows it.
type access struct {
	*air.Builder
	size LedgerSize

	spend, end, link, skip, open, credit, done, count air.Expr
	begins                                            air.Expr // neighbour and receiver follow
	receives                                          air.Expr
	changes                                           air.Expr // the root
	amount                                            []air.Expr
}

func accessTable(s LedgerSize) air.Table {
	publics, _ := s.place("")
	a := access{Builder: air.NewBuilder(gadget.Field, "access", accessWidth, publics), size: s}
	a.spend, a.end, a.link, a.skip = a.Main(colSpend), a.Main(colClose), a.Main(colLink), a.Main(colSkip)
	a.open, a.credit, a.done, a.count = a.Main(colOpen), a.Main(colCredit), a.Main(colDone), a.Main(colCount)
	a.begins = a.spend // §T1: nobody receives the fee, but in a block the proposer does
	if s.Segment {
		a.begins = a.spend.Add(a.end.Mul(a.public(Last)[0])) // §S26
	} else if s.Block {
		a.begins = a.spend.Add(a.end)
	}
	a.receives = a.open.Add(a.credit)
	a.changes = a.spend.Add(a.link).Add(a.receives)
	a.amount = integer.U128(a.Builder, colAmount, a.spend.Add(a.end)) // §S12
	a.schedule()
	a.roots()
	a.records()
	a.balances()
	a.neighbour()
	a.sender()
	a.list()
	a.fees()
	return a.Table()
}

func (a *access) digest(at int) []air.Expr { return gadget.Columns(a.Builder, at, gadget.DigestLen) }

func (a *access) nextDigest(at int) []air.Expr {
	return gadget.NextColumns(a.Builder, at, gadget.DigestLen)
}

func (a *access) public(name string) []air.Expr {
	at, elements := a.size.place(name)
	return gadget.Publics(a.Builder, at, elements)
}

func (a *access) assertEqual(x, y []air.Expr) {
	for i := range x {
		a.AssertEqual(x[i], y[i])
	}
}

// schedule: a transfer is three rows. It begins on the first row or after a receiver's, and
// none begins after the end of the list. So by induction each row has at most one flag. The
// list ends exactly once, in a circuit of one transaction on the last row.
func (a *access) schedule() {
	// §S1
	for _, flag := range []air.Expr{a.spend, a.end, a.link, a.skip, a.open, a.credit} {
		a.AssertBool(flag)
	}
	a.AssertZero(a.spend.Mul(a.end))
	a.AssertZero(a.done.Mul(a.spend.Add(a.end))) // §S4
	a.When(a.First(), func() {                   // §S3
		for _, v := range []air.Expr{a.link, a.skip, a.open, a.credit, a.done, a.count} {
			a.AssertZero(v)
		}
		if !a.size.Block {
			a.AssertZero(a.spend.Not()) // §T3
		}
	})
	a.When(a.Transition(), func() { // §S2
		a.AssertEqual(a.Next(colLink).Add(a.Next(colSkip)), a.begins)
		a.AssertEqual(a.Next(colOpen), a.link)
		a.AssertEqual(a.Next(colCredit), a.skip)
		a.AssertZero(a.Next(colSpend).Add(a.Next(colClose)).Mul(a.receives.Not()))
		a.AssertEqual(a.Next(colDone), a.done.Add(a.end))     // §S4
		a.AssertEqual(a.Next(colCount), a.count.Add(a.spend)) // §S5
	})
	a.When(a.Last(), func() { // §S3
		a.AssertZero(a.changes)
		a.AssertZero(a.skip)
		if a.size.Block {
			a.AssertZero(a.done.Not())
		} else {
			a.AssertZero(a.end.Not()) // §T3
		}
	})
}

// roots: each row starts from the root that the one before it has left. A leaf that was
// changed can't be read as it was.
func (a *access) roots() {
	before, after := a.digest(colBefore), a.digest(colAfter)
	root, next := a.digest(colRoot), a.nextDigest(colRoot)
	// §S6
	if depth := a.Const(account.Depth); a.size.Appends {
		path.AskChange(a.Builder, a.changes, a.open, depth, before, after, root, next) // §S25
	} else {
		path.AskUpdate(a.Builder, a.changes, depth, before, after, root, next)
	}
	a.When(a.Transition(), func() { a.When(a.changes.Not(), func() { a.assertEqual(next, root) }) })
	// §S7
	a.When(a.First(), func() { a.assertEqual(root, a.public(Before)) })
	a.When(a.Last(), func() { a.assertEqual(root, a.public(After)) })
}

// newRecord is the record that the row leaves.
func (a *access) newRecord() []air.Expr {
	return gadget.Exprs(
		a.digest(colAddress), a.digest(colNewNext), gadget.Columns(a.Builder, colNewBalance, gadget.LimbsU128),
		gadget.Columns(a.Builder, colNewNonce, gadget.LimbsU64), []air.Expr{a.Main(colNewNextLeaf), a.Main(colTier)},
		a.digest(colNewKey))
}

// message is the id of a message of this row.
func (a *access) message(distance air.Expr) air.Expr {
	return a.count.Add(a.done).Scale(messages).Add(distance)
}

// records: the leaves are those of the records, but that of a new account was empty. Where
// new accounts are appended, update sees to that, and the leaf is the one before it. Each
// kind of row changes its part of the record alone.
func (a *access) records() {
	old := gadget.Columns(a.Builder, colAddress, account.RecordLen)
	id := a.message(a.link.Scale(messageNeighbour).Add(a.receives.Scale(messageReceiver)))
	length := a.Const(account.RecordLen)
	known := a.changes.Sub(a.open)
	// §S8
	gadget.FeedAll(a.Builder, known, id, old)
	if a.size.Appends { // §S25
		gadget.FeedAll(a.Builder, a.open, id, gadget.Columns(a.Builder, colLast, account.RecordLen))
		known = a.changes
	}
	gadget.TakeHash(a.Builder, known, id, gadget.AccountLeaf, length, a.digest(colBefore))
	id = id.AddConst(1)
	gadget.FeedAll(a.Builder, a.changes, id, a.newRecord())
	gadget.TakeHash(a.Builder, a.changes, id, gadget.AccountLeaf, length, a.digest(colAfter))

	a.When(a.open, func() { // §S9
		if !a.size.Appends {
			a.assertEqual(a.digest(colBefore), gadget.Constants(a.Builder, tree.Empty))
		}
		for column := colBalance; column < colNewNext; column++ {
			a.AssertZero(a.Main(column))
		}
	})
	// §S10
	a.When(a.link.Not(), func() { a.assertEqual(a.digest(colNewNext), a.digest(colNext)) })
	a.When(a.spend.Not(), func() {
		a.assertEqual(gadget.Columns(a.Builder, colNewNonce, gadget.LimbsU64), gadget.Columns(a.Builder, colNonce, gadget.LimbsU64))
		a.AssertEqual(a.Main(colNewNextLeaf), a.Main(colNextLeaf))
		a.assertEqual(a.digest(colNewKey), a.digest(colKey))
	})
}

// What becomes of a balance. Limbs of balances in the tree are below 2^16, because every
// row that changes one asks for them.
var (
	payment = integer.Relation{Terms: []integer.Term{{Weight: 1}, {Weight: -1}, {Weight: -1}, {Weight: -1}}} // balance, rest, amount, fee
	receipt = integer.Relation{Terms: []integer.Term{{Weight: 1}, {Weight: 1}, {Weight: -1}}}                // balance, amount, sum
)

// balances: the sender pays amount and fee, the receiver gets the amount.
func (a *access) balances() {
	old := gadget.Columns(a.Builder, colBalance, gadget.LimbsU128)
	now := integer.U128(a.Builder, colNewBalance, a.spend.Add(a.receives)) // §S12
	// §S11, and §S12 for the fee
	payment.Assert(a.Builder, a.spend, old, now, a.amount, integer.U64(a.Builder, colFee, a.spend))
	receipt.Assert(a.Builder, a.receives, old, a.amount, now)
	a.When(a.link, func() { a.assertEqual(now, old) })

	between := a.begins.Add(a.link).Add(a.skip)
	a.When(between, func() { // §S13
		a.assertEqual(gadget.NextColumns(a.Builder, colAmount, gadget.LimbsU128), a.amount)
	})
}

// neighbour: the receiver is the one who is named. If he is new, his address lies between
// that of his neighbour and the one that was next to it, so that nobody has it yet; it
// takes its place in their order.
func (a *access) neighbour() {
	to, address, next := a.digest(colTo), a.digest(colAddress), a.digest(colNext)
	// §S14
	a.When(a.begins, func() { a.assertEqual(a.nextDigest(colTo), to) })
	a.When(a.link.Add(a.skip), func() { a.assertEqual(a.nextDigest(colAddress), to) })
	// §S15
	integer.Less(a.Builder, colOrder, a.link, address, to, next)
	a.When(a.link, func() {
		a.assertEqual(a.digest(colNewNext), to)
		a.assertEqual(a.nextDigest(colNext), next)
	})
}
