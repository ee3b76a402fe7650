package circuittest_test

import (
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/ledger/ledgertest"
	"rpp-node/prover/circuit/state"
	"rpp-node/prover/circuit/transaction"
)

func init() {
	register(state.Family.Name, func() []circuittest.Case { return ledgertest.NegativeCases(state.Family) }, nil)
	register(transaction.Family.Name, func() []circuittest.Case { return ledgertest.NegativeCases(transaction.Family) }, map[string]string{
		// Flags of access. A row begins a transfer, with spend or end, if it is the first or the
		// one before it receives, so that transfers begin on every third row.
		"access 955b231cf2ede480": "spend is 0 or 1: the next row's link and skip sum up to it; if both are 1, open and credit are as well on the row after, and then nothing begins any more, not even the list's end",
		"access 36e735c97abfe92f": "end is 0 or 1: done sums it up, nothing ends where done is not 0, and the last row says that done, or with one transaction end, is 1",
		"access 93c4ea3cea7771d5": "link is 0 or 1: it is the next row's open, and on the last row what spend and end of the row before leave",
		"access 1044d020be5c9d46": "skip is 0 or 1: it is the next row's credit, and 0 on the last row",
		"access 32431b5e76f11b7a": "open is 0 or 1: it is the link of the row before",
		"access 30d4ccacd2133a14": "credit is 0 or 1: it is the skip of the row before",
		"access 5120b9a2a72dfa6c": "no row both pays and ends: in a block a row would follow that both opens and credits, with the empty leaf as the hash of a record; with one transaction the list would have ended before the last row",
		"access 783631dbdd38e6e3": "the last row changes no account: only the fees' receipt of a list of 682 transactions gets there, in the variant of 512, whose table chains has no room for more",
		"access 73ec90395f5320c2": "the last row is no neighbour's who stays as he is: the same",
		"access 0a9d69e5ce610049": "one transaction begins with its payment: the end on the last row follows a receipt, and that a payment",
		"access 6244f2739cf00ef1": "one receipt follows the one payment: the end on the last row asks for it, and the last row, which changes nothing, leaves no room for another",
		"access f00a3222de142759": "the list of one transaction ends: nobody else takes the digest of what the payment feeds",
	})
}
