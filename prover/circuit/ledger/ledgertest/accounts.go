package ledgertest

import (
	"slices"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/field"
)

func staleLies() []lie {
	return []lie{
		{
			name: "the receiver's record from before the payment", caught: "bus update",
			world: func(w *world) {
				// Alice pays herself, and receives upon what she had.
				first(w)
				w.list[toBob].To = w.address(alice)
				before := w.records[alice]
				w.edit[place{toBob, receives}] = func(c *change) {
					c.old, c.new = before, before
					c.new.Balance, _ = before.Balance.Add(w.list[toBob].Amount)
				}
			},
		},
		{
			name: "a second payment from the first balance", caught: "bus update", block: true,
			world: func(w *world) {
				before, p := w.records[alice], &w.list[toSelf]
				p.Nonce = w.list[toBob].Nonce
				w.edit[place{toSelf, pays}] = func(c *change) {
					c.old = before
					c.new.Balance, _ = before.Balance.Sub(gadget.U128{Lo: p.Amount.Lo + p.Fee})
				}
			},
		},
		{
			name: "a root from before the payment", caught: "table access",
			filled: func(w *world, s *tables.Assignment) { s.Rows[1].Root = s.Rows[0].Root },
		},
	}
}

func accountLies() []lie {
	return []lie{
		{
			name: "somebody else receives", caught: "table access",
			world: func(w *world) {
				w.edit[place{toBob, receives}] = func(c *change) {
					c.slot, c.old, c.new = carol, w.records[carol], w.records[carol]
					c.new.Balance, _ = c.old.Balance.Add(w.list[toBob].Amount)
				}
			},
		},
		{
			name: "somebody else pays", caught: "bus feed",
			world: func(w *world) {
				first(w)
				w.own(bob, func(r *account.Record) {
					from := w.records[alice]
					from.Address, from.Next = r.Address, r.Next
					*r = from
				})
				w.edit[place{toBob, pays}] = func(c *change) {
					c.slot, c.old = bob, w.records[bob]
					c.new.Address, c.new.Next = c.old.Address, c.old.Next
				}
			},
		},
		{
			name: "an account is opened again", caught: "bus limbs",
			world: func(w *world) { w.list[toBob].opens = true },
		},
		{
			name: "an account is opened where its neighbour is not", caught: "table access", block: true,
			world: func(w *world) {
				w.edit[place{toNewcomer, links}] = func(c *change) {
					for i := range w.records {
						if w.records[i].Next != c.old.Next {
							c.slot, c.old, c.new = uint32(i), w.records[i], w.records[i]
							c.new.Next = w.address(newcomer)
							return
						}
					}
				}
			},
		},
		{
			name: "an account is opened in a slot that is taken", caught: "bus empty", former: "bus update", block: true,
			world: func(w *world) {
				w.edit[place{toNewcomer, receives}] = func(c *change) { c.slot = carol }
			},
		},
		{
			name: "a new account leaves a slot free", caught: "table update", block: true, only: 2,
			world: func(w *world) {
				w.edit[place{toNewcomer, receives}] = func(c *change) { c.slot++ }
			},
		},
		{
			name: "a new account leaves a slot free, which passes for an account", caught: "bus hash", block: true, only: 2,
			world: func(w *world) {
				w.edit[place{toNewcomer, receives}] = func(c *change) { c.slot++ }
			},
			filled: func(_ *world, s *tables.Assignment) { s.Rows[toNewcomer*rowsOf+2].Before = tree.Empty },
		},
		{
			name: "a new account fills a gap", caught: "bus empty", block: true, only: 2,
			world: func(w *world) { w.begin(append(slices.Clone(w.first), tree.Empty, tree.Empty, circuittest.Foreign())) },
		},
		{
			name: "an account is opened, but not linked", caught: "table access", block: true,
			filled: func(w *world, s *tables.Assignment) {
				r := &s.Rows[toNewcomer*rowsOf+1]
				*r = tables.Row{Skip: one, Count: r.Count, To: r.To, Amount: r.Amount, Fees: r.Fees}
				w.retrace(s)
			},
		},
		{
			name: "a new account takes the place of nobody's next", caught: "table access", block: true,
			world: func(w *world) {
				w.edit[place{toNewcomer, receives}] = func(c *change) { c.new.Next = account.Largest }
			},
		},
		{
			name: "an account is credited that does not exist", caught: "bus update", block: true,
			filled: func(w *world, s *tables.Assignment) {
				link, open := &s.Rows[toNewcomer*rowsOf+1], &s.Rows[toNewcomer*rowsOf+2]
				*link = tables.Row{Skip: one, Count: link.Count, To: link.To, Amount: link.Amount, Fees: link.Fees}
				open.Open, open.Credit, open.Last = 0, one, nil
				open.Before = gadget.Hash(gadget.AccountLeaf, open.Old)
				w.retrace(s)
			},
		},
		{
			name: "a leaf that is another record's", caught: "bus hash",
			filled: func(w *world, s *tables.Assignment) {
				r := &s.Rows[2]
				r.Old, r.New = append(r.Old[:0:0], r.Old...), append(r.New[:0:0], r.New...)
				for _, record := range [][]field.Elem{r.Old, r.New} {
					add(&record[recordBalance+7], 5)
				}
			},
		},
	}
}

func listLies() []lie {
	return []lie{
		{
			name: "the digest of another list, in public only", caught: "bus hash",
			concluded: func(s *tables.Assignment) { d := circuittest.Foreign(); publish(s, tables.List, d[:]...) },
		},
		{
			name: "the digest of another list", caught: "bus feed",
			filled: func(w *world, s *tables.Assignment) {
				d := circuittest.Foreign()
				copy(s.List[len(s.List)-gadget.DigestLen:], d[:])
			},
		},
		{
			name: "two transactions change places", caught: "bus feed", block: true,
			filled: func(w *world, s *tables.Assignment) {
				ids := s.List[len(s.List)-2*gadget.DigestLen:]
				copy(ids, append(append(ids[:0:0], ids[gadget.DigestLen:]...), ids[:gadget.DigestLen]...))
			},
		},
		{
			name: "a transaction on the list is not applied", caught: "bus feed", block: true,
			filled: func(w *world, s *tables.Assignment) { d := circuittest.Foreign(); s.List = append(s.List, d[:]...) },
		},
		{
			name: "a transaction is applied that is not on the list", caught: "bus feed",
			filled: func(w *world, s *tables.Assignment) { s.List = s.List[:len(s.List)-gadget.DigestLen] },
		},
		{
			name: "a transaction of another chain", caught: "bus feed",
			world: func(w *world) { w.list[toBob].Chain++ },
		},
		{
			name: "one transaction more, in public", caught: "table access",
			concluded: func(s *tables.Assignment) { publish(s, tables.Count, num(uint64(len(s.List)))) },
		},
		{
			name: "one transaction more", caught: "table access",
			filled: func(w *world, s *tables.Assignment) {
				for i := rowsOf; i < len(s.Rows); i++ {
					add(&s.Rows[i].Count, 1)
				}
			},
		},
		{
			name: "another height", caught: "bus feed", block: true,
			concluded: func(s *tables.Assignment) { publish(s, tables.Height, one) },
		},
		{
			name: "another proposer than the one who receives the fees", caught: "bus feed", block: true,
			filled: func(w *world, s *tables.Assignment) {
				d := w.address(bob)
				copy(s.List[gadget.DigestLen:], d[:])
			},
		},
		{
			name: "fewer fees, in public", caught: "table access",
			concluded: func(s *tables.Assignment) { publish(s, tables.Fees, one) },
		},
	}
}

func rootLies() []lie {
	return []lie{
		{
			name: "the accounts before were others", caught: "table access",
			concluded: func(s *tables.Assignment) { d := tree.Empty; publish(s, tables.Before, d[:]...) },
		},
		{
			name: "the accounts after are others", caught: "table access",
			concluded: func(s *tables.Assignment) { d := tree.Empty; publish(s, tables.After, d[:]...) },
		},
		{
			name: "the root changes where no account does", caught: "table access",
			filled: func(w *world, s *tables.Assignment) {
				for i := 2; i < len(s.Rows); i++ {
					s.Rows[i].Root = circuittest.Foreign()
				}
			},
		},
		{
			name: "a change that leads to another root", caught: "bus update",
			filled: func(w *world, s *tables.Assignment) {
				for i := 3; i < len(s.Rows); i++ {
					s.Rows[i].Root = circuittest.Foreign()
				}
			},
		},
		{
			name: "the list ends without the proposer's receipt", caught: "table access", block: true,
			filled: func(w *world, s *tables.Assignment) {
				at := end(s)
				for i := at + 1; i < at+rowsOf; i++ {
					s.Rows[i] = tables.Row{Done: one, Count: s.Rows[at].Count, Fees: s.Rows[at].Fees}
				}
				w.retrace(s)
			},
		},
		{
			name: "no list ends", caught: "table access",
			concluded: func(s *tables.Assignment) { s.Rows[end(s)].Close = 0 },
		},
	}
}
