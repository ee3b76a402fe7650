package tables

import (
	"rpp-node/prover/air"
	"rpp-node/prover/chain/account"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/integer"
	"rpp-node/prover/circuit/gadget/xmss"
)

// successor is a nonce and the one before it.
var successor = integer.Relation{Terms: []integer.Term{{Weight: 1}, {Weight: -1}}, Plus: -1}

// sender: the key that signs is the account's or, as long as the account has none, the one
// that its address is made of. The signature's leaf was not used before, nor was the nonce.
func (a *access) sender() {
	signature := xmss.Verify(a.Builder, colSignature, a.spend) // §S16
	fresh := a.Main(colFresh)
	// §S17
	a.AssertZero(fresh.Mul(fresh.Sub(a.spend))) // 0 or 1, and 0 on other rows
	a.When(a.spend, func() {
		for i, k := range a.digest(colKey) {
			a.AssertEqual(k, fresh.Not().Mul(signature.Key[i]))
		}
		a.AssertEqual(a.Main(colNewNextLeaf), signature.Leaf.AddConst(1)) // §S19
	})
	gadget.AskHashOfBlock(a.Builder, fresh, gadget.Address, signature.Key, a.digest(colAddress)) // §S17

	// §S18
	nonce := integer.U64(a.Builder, colNewNonce, a.spend)
	successor.Assert(a.Builder, a.spend, nonce, gadget.Columns(a.Builder, colNonce, gadget.LimbsU64))

	// §S19: leaves are below 2^24. So is what was left out, and it is not negative.
	gap, required := a.Main(colGap), a.Main(colRequired)
	gadget.AskByte(a.Builder, a.spend, gap)
	integer.Ask(a.Builder, a.spend,
		signature.Leaf.Sub(a.Main(colNextLeaf)).Sub(gap.Scale(1<<gadget.LimbBits)),
		required, a.Main(colTier).Sub(required)) // §S20

	// §S16
	id := a.message(a.Const(messageID))
	gadget.FeedAll(a.Builder, a.spend, id, gadget.Exprs(
		a.digest(colAddress), a.digest(colTo), a.digest(colNewKey), a.amount, a.public(Chain),
		gadget.Columns(a.Builder, colFee, gadget.LimbsU64), nonce, []air.Expr{signature.Leaf, required}))
	gadget.TakeHash(a.Builder, a.spend, id, gadget.TransactionID, a.Const(account.TransactionLen), signature.Message)
	_, head := a.size.list()
	// §S21, §T2
	gadget.Feed(a.Builder, a.spend, a.Const(messageList), a.count.AddConst(head), signature.Message)
}

// list: its end has its length and, in a block, feeds what it begins with. The proposer
// receives the fees as others receive an amount.
func (a *access) list() {
	domain, head := a.size.list()
	id := a.Const(messageList)
	// §S22, §T2
	if a.size.Block {
		gadget.FeedAll(a.Builder, a.end, id, gadget.Exprs(a.public(Height), a.public(Chain), a.digest(colTo), a.public(Prior))) // §S27
	}
	gadget.TakeHash(a.Builder, a.end, id, domain, a.count.AddConst(head).Scale(gadget.Rate), a.public(List))
	a.When(a.end, func() { a.AssertEqual(a.count, a.public(Count)[0]) })
}

// total is the relation of the fees, limb by limb, to their sum. The last term is the fees that a
// segment carries on; other lists have no limbs of it.
func (s LedgerSize) total() integer.Relation {
	return integer.Relation{Terms: []integer.Term{{Weight: 1, Rows: int64(s.Transactions)}, {Weight: -1}, {Weight: 1}}}
}

// fees: they are summed up limb by limb, without carries, and the list's end makes an
// amount of them.
func (a *access) fees() {
	sums := gadget.Columns(a.Builder, colFees, gadget.LimbsU64)
	// §S23
	a.When(a.First(), func() {
		for _, v := range sums {
			a.AssertZero(v)
		}
	})
	a.When(a.Transition(), func() {
		for i, v := range sums {
			a.AssertEqual(a.Next(colFees+i), v.Add(a.spend.Mul(a.Main(colFee+i))))
		}
	})
	// §S24
	a.size.total().Assert(a.Builder, a.end, sums, a.amount, a.public(Carried)) // §S28
	a.When(a.end, func() { a.assertEqual(a.public(Fees), a.amount) })
}
