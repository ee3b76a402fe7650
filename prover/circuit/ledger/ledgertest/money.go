package ledgertest

import (
	"math"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/field"
)

// most is the largest amount.
var most = gadget.U128{Hi: math.MaxUint64, Lo: math.MaxUint64}

// plus adds to the balance that a change leaves.
func plus(v uint64) func(*change) {
	return func(c *change) { c.new.Balance, _ = c.new.Balance.Add(gadget.U128{Lo: v}) }
}

func overspendLies() []lie {
	return []lie{
		{
			name: "all coins, and the fee", caught: "table access",
			world: func(w *world) { w.list[toBob].Amount = w.records[alice].Balance },
		},
		{
			name: "one coin too many", caught: "table access",
			world: func(w *world) {
				p := &w.list[toBob]
				p.Amount, _ = w.records[alice].Balance.Sub(gadget.U128{Lo: p.Fee - 1})
			},
		},
		{
			name: "a fee that is too high, and nothing else", caught: "table access",
			world: func(w *world) {
				w.own(alice, func(r *account.Record) { r.Balance = gadget.U128{Lo: 5} })
				w.list[toBob].Amount, w.list[toBob].Fee = gadget.U128{}, 6
			},
		},
		{
			name: "a balance below zero is called zero", caught: "table access",
			world: func(w *world) {
				w.list[toBob].Amount = gadget.U128{Hi: 1, Lo: 1}
				w.edit[place{toBob, pays}] = func(c *change) { c.new.Balance = gadget.U128{} }
			},
		},
		{
			name: "an amount below zero, which the receiver pays", caught: "bus limbs", unanswered: true,
			world: func(w *world) {
				w.list[toBob].Amount = gadget.U128{}
				w.edit[place{toBob, pays}] = plus(5)
				w.edit[place{toBob, receives}] = func(c *change) { c.new.Balance, _ = c.new.Balance.Sub(gadget.U128{Lo: 5}) }
			},
			filled: func(w *world, s *tables.Assignment) {
				w.amount(s, toBob, [gadget.LimbsU128]field.Elem{gadget.Field.FromInt(-5)})
			},
		},
	}
}

func wrapLies() []lie {
	return []lie{
		{
			name: "the receiver's balance passes 2^128", caught: "table access",
			world: func(w *world) { w.own(bob, func(r *account.Record) { r.Balance = most }) },
		},
		{
			name: "amount and fee pass 2^128", caught: "table access",
			world: func(w *world) { w.list[toBob].Amount = most },
		},
		{
			name: "the fees take the proposer past 2^128", caught: "table access", block: true,
			world: func(w *world) { w.own(proposer, func(r *account.Record) { r.Balance = most }) },
		},
		{
			name: "a limb of a balance passes 2^16", caught: "bus range8",
			filled: func(w *world, s *tables.Assignment) {
				balance := s.Rows[toBob*rowsOf+2].New[recordBalance:]
				add(&balance[0], 1<<gadget.LimbBits)
				add(&balance[1], -1)
				w.retrace(s)
			},
		},
	}
}

func mintLies() []lie {
	return []lie{
		{
			name: "the receiver gets one coin more", caught: "table access",
			world: func(w *world) { w.edit[place{toBob, receives}] = plus(1) },
		},
		{
			name: "the sender pays one coin less", caught: "table access",
			world: func(w *world) { w.edit[place{toBob, pays}] = plus(1) },
		},
		{
			name: "the sender pays no fee", caught: "table access",
			world: func(w *world) { w.edit[place{toBob, pays}] = plus(w.list[toBob].Fee) },
		},
		{
			name: "the amount grows on its way", caught: "table access",
			world:  func(w *world) { w.edit[place{toBob, receives}] = plus(1 << 48) },
			filled: func(w *world, s *tables.Assignment) { add(&s.Rows[toBob*rowsOf+2].Amount[3], 1) },
		},
		{
			name: "the neighbour of a new account gets a coin", caught: "table access", block: true,
			world: func(w *world) { w.edit[place{toNewcomer, links}] = plus(1) },
		},
		{
			name: "a new account begins with a coin", caught: "table access", block: true,
			world: func(w *world) { w.edit[place{toNewcomer, receives}] = plus(1) },
		},
		{
			name: "a sender to himself receives what he had before, and the amount", caught: "bus update", block: true,
			world: func(w *world) {
				before := w.records[alice]
				w.edit[place{toSelf, pays}] = func(c *change) { before = c.old }
				w.edit[place{toSelf, receives}] = func(c *change) {
					amount := w.list[toSelf].Amount
					c.old = before
					c.new = before
					c.new.Balance, _ = before.Balance.Add(amount)
				}
			},
		},
		{
			name: "the proposer gets more than the fees", caught: "table access", block: true,
			world: func(w *world) { w.edit[place{fees, receives}] = plus(1) },
		},
		{
			name: "the proposer gets more than the fees, and the total says so", caught: "table access", block: true,
			world: func(w *world) { w.edit[place{fees, receives}] = plus(1) },
			filled: func(w *world, s *tables.Assignment) {
				for i := range rowsOf {
					add(&s.Rows[end(s)+i].Amount[0], 1)
				}
			},
		},
		{
			name: "a fee counts twice", caught: "table access",
			world: func(w *world) { w.edit[place{fees, receives}] = plus(1 << 32) },
			filled: func(w *world, s *tables.Assignment) {
				for i := rowsOf; i < len(s.Rows); i++ {
					add(&s.Rows[i].Fees[2], 1)
				}
				for i := range s.Rows[end(s):min(end(s)+rowsOf, len(s.Rows))] {
					add(&s.Rows[end(s)+i].Amount[2], 1)
				}
			},
		},
		{
			name: "a receipt without a payment", caught: "table access",
			filled: func(w *world, s *tables.Assignment) {
				row := &s.Rows[0]
				*row = tables.Row{To: row.To, Amount: row.Amount}
				s.List = s.List[:len(s.List)-gadget.DigestLen]
				w.retrace(s)
			},
		},
		{
			name: "the list ends twice", caught: "table access", block: true,
			filled: func(w *world, s *tables.Assignment) {
				at := end(s) + rowsOf
				again := s.Rows[end(s)]
				again.Done = one
				s.Rows[at] = again
				w.retrace(s)
			},
		},
	}
}
