package ledgertest

import (
	"slices"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/field"
)

// wrap is (p-1)/2^16: 1 + 2^16·wrap is 0 modulo p. So a limb can be one too high, if the next
// is as much too high and the carry between them is wrap.
const wrap = 0x7f00

// moduloLies are about integers that are right modulo p only, and limbs that are none.
func moduloLies() []lie {
	const rowOfBob = toBob*rowsOf + 2
	// receipt has the fees' receipt say that so much was paid.
	receipt := func(name string, fee, claimed uint64) lie {
		return lie{
			name: name, caught: "bus limbs", block: true, unanswered: true,
			world: func(w *world) {
				first(w)
				w.list[toBob].Fee = fee
				w.edit[place{fees, receives}] = func(c *change) { c.new.Balance, _ = c.old.Balance.Add(gadget.U128{Lo: claimed}) }
			},
			filled: func(w *world, s *tables.Assignment) {
				for i := range rowsOf {
					s.Rows[end(s)+i].Amount = gadget.LimbsOfU128(gadget.U128{Lo: claimed})
				}
			},
		}
	}
	return slices.Concat(
		each("a sum that is right modulo p", false, gadget.LimbsU128-1, func(w *world, s *tables.Assignment, i int) {
			balance := s.Rows[rowOfBob].New[recordBalance:]
			add(&balance[i], 1)
			add(&balance[i+1], wrap)
		}),
		each("fees that are right modulo p", false, gadget.LimbsU64, func(w *world, s *tables.Assignment, i int) {
			if s.Size.Block { // the lower limbs have carries: see below
				i += gadget.LimbsU64
			}
			w.collect(s, i, 1)
			if i < gadget.LimbsU128-1 {
				w.collect(s, i+1, wrap)
			}
		}),
		[]lie{
			receipt("fees whose carry is too large", 0x0100_fffe, 0x0100_ffff+wrap<<gadget.LimbBits),
			receipt("fees whose carries make up for each other", 1+(wrap-1)<<gadget.LimbBits, wrap<<(2*gadget.LimbBits)),
			{
				name: "a payment whose carries make up for each other", caught: "bus limbs", unanswered: true,
				world: func(w *world) {
					first(w)
					w.own(alice, func(r *account.Record) {
						p := &w.list[toBob]
						r.Balance, _ = p.Amount.Add(gadget.U128{Lo: p.Fee + 1 + (wrap-1)<<gadget.LimbBits})
					})
				},
				filled: func(w *world, s *tables.Assignment) {
					rest := s.Rows[toBob].New[recordBalance:]
					rest[0], rest[1], rest[2] = 0, 0, num(wrap)
					w.retrace(s)
				},
			},
			{
				name: "a limb of a fee passes 2^16", caught: "bus limbs", block: true, unanswered: true,
				world: func(w *world) { first(w); w.list[toBob].Amount = gadget.U128{Lo: 1} },
				filled: func(w *world, s *tables.Assignment) {
					r := &s.Rows[toBob]
					passes := func(fee []field.Elem) { add(&fee[0], 1<<gadget.LimbBits); add(&fee[1], -1) }
					passes(r.Fee[:])
					passes(r.Transaction[transactionFee:])
					for i := toBob + 1; i < len(s.Rows); i++ {
						passes(s.Rows[i].Fees[:])
					}
					w.resign(s, toBob, w.keys[alice])
				},
			},
		},
	)
}

// collect adds to a limb of the fees that the list's end makes an amount of, and to what
// becomes of them.
func (w *world) collect(s *tables.Assignment, limb int, v int64) {
	at := end(s)
	add(&s.Rows[at].Amount[limb], v)
	if s.Size.Block {
		add(&s.Rows[at+1].Amount[limb], v)
		add(&s.Rows[at+2].Amount[limb], v)
		add(&s.Rows[at+2].New[recordBalance+limb], v)
	}
}
