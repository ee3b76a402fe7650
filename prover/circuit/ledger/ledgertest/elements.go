package ledgertest

import (
	"fmt"
	"slices"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
)

// Places among the elements of a record that follow those of rows.go.
const (
	recordNext     = gadget.DigestLen
	recordNextLeaf = recordNonce + gadget.LimbsU64
	recordTier     = recordNextLeaf + 1
	recordKey      = recordTier + 1
)

// each makes a lie for each of n elements: all else is as it should be.
func each(name string, block bool, n int, tell func(w *world, s *tables.Assignment, i int)) []lie {
	lies := make([]lie, n)
	for i := range lies {
		lies[i] = lie{
			name: fmt.Sprintf("%s, element %d", name, i), caught: "table access", block: block,
			filled: func(w *world, s *tables.Assignment) { tell(w, s, i); w.retrace(s) },
		}
	}
	return lies
}

// former says that the lies are about version 1 only.
func former(lies []lie) []lie {
	for i := range lies {
		lies[i].only = 1
	}
	return lies
}

// elementLies change one element that must stay, or be equal to another.
func elementLies() []lie {
	const (
		neighbourOfBob = toBob*rowsOf + 1
		rowOfBob       = toBob*rowsOf + 2
		link           = toNewcomer*rowsOf + 1
		open           = toNewcomer*rowsOf + 2
	)
	kept := func(from int) func(w *world, s *tables.Assignment, i int) {
		return func(w *world, s *tables.Assignment, i int) { add(&s.Rows[rowOfBob].New[from+i], 1) }
	}
	// begin has the row's old record, as it is now, in the tree that the list starts from.
	begin := func(w *world, r *tables.Row) {
		r.Before = gadget.Hash(gadget.AccountLeaf, r.Old)
		w.begin(slices.Replace(slices.Clone(w.first), int(r.Slot), int(r.Slot)+1, r.Before))
	}
	almostBob := func(w *world, s *tables.Assignment, i int) {
		r := &s.Rows[rowOfBob]
		add(&r.Old[i], 1)
		add(&r.New[i], 1)
		begin(w, r)
	}
	return slices.Concat(
		each("a receiver's next", false, gadget.DigestLen, kept(recordNext)),
		each("a receiver's nonce", false, gadget.LimbsU64, kept(recordNonce)),
		each("a receiver's next leaf", false, 1, kept(recordNextLeaf)),
		each("a receiver's key", false, gadget.DigestLen, kept(recordKey)),
		each("a neighbour's balance", true, gadget.LimbsU128, func(w *world, s *tables.Assignment, i int) {
			add(&s.Rows[link].New[recordBalance+i], 1)
		}),
		each("a neighbour's new next", true, gadget.DigestLen, func(w *world, s *tables.Assignment, i int) {
			add(&s.Rows[link].New[recordNext+i], 1)
		}),
		each("a new account's next", true, gadget.DigestLen, func(w *world, s *tables.Assignment, i int) {
			add(&s.Rows[open].Old[recordNext+i], 1)
			add(&s.Rows[open].New[recordNext+i], 1)
		}),
		each("what a new account begins with", true, account.RecordLen-recordBalance, func(w *world, s *tables.Assignment, i int) {
			add(&s.Rows[open].Old[recordBalance+i], 1)
			add(&s.Rows[open].New[recordBalance+i], 1)
		}),
		former(each("a slot that is almost empty", true, gadget.DigestLen, func(w *world, s *tables.Assignment, i int) {
			almost := tree.Empty
			add(&almost[i], 1)
			s.Rows[open].Before = almost
			w.begin(append(slices.Clone(w.first), almost))
		})),
		each("a receiver who is almost the one named", false, gadget.DigestLen, func(w *world, s *tables.Assignment, i int) {
			almostBob(w, s, i)
			add(&s.Rows[neighbourOfBob].To[i], 1)
		}),
		each("a receiver who is almost the one found", false, gadget.DigestLen, almostBob),
		each("a signer's key that is almost the sender's", false, gadget.DigestLen, func(w *world, s *tables.Assignment, i int) {
			r := &s.Rows[toBob*rowsOf]
			add(&r.Old[recordKey+i], 1)
			begin(w, r)
		}),
		each("an amount on its way", false, gadget.LimbsU128, func(w *world, s *tables.Assignment, i int) {
			add(&s.Rows[neighbourOfBob].Amount[i], 1)
			add(&s.Rows[rowOfBob].Amount[i], 1)
			add(&s.Rows[rowOfBob].New[recordBalance+i], 1)
		}),
		each("fees before the first transaction", false, gadget.LimbsU64, func(w *world, s *tables.Assignment, i int) {
			w.found(s, 0, i)
		}),
		each("fees that nobody pays", false, gadget.LimbsU64, func(w *world, s *tables.Assignment, i int) {
			w.found(s, neighbourOfBob, i)
		}),
	)
}

// found adds to the fees from a row on, and to what becomes of them.
func (w *world) found(s *tables.Assignment, from, limb int) {
	for i := from; i < len(s.Rows); i++ {
		add(&s.Rows[i].Fees[limb], 1)
	}
	w.collect(s, limb, 1)
}

// publicLies state almost what is proven.
func publicLies() (lies []lie) {
	for i := range gadget.DigestLen {
		lies = append(lies, lie{
			name: fmt.Sprintf("a root that changes after the list, element %d", i), caught: "table access", block: true,
			filled: func(_ *world, s *tables.Assignment) { add(&s.Rows[len(s.Rows)-1].Root[i], 1) },
		})
	}
	for i := range gadget.LimbsU128 {
		lies = append(lies, lie{
			name: fmt.Sprintf("other fees in public, element %d", i), caught: "table access", block: true,
			concluded: func(s *tables.Assignment) {
				fees := s.Rows[end(s)].Amount
				add(&fees[i], 1)
				publish(s, tables.Fees, fees[:]...)
			},
		})
	}
	return lies
}

// scheduleLies leave rows out, or have some that nothing asks for.
func scheduleLies() []lie {
	// lost has the fees' receipt end with the neighbour's row.
	lost := func(w *world, s *tables.Assignment) {
		r := &s.Rows[end(s)+2]
		r.Open, r.Credit, r.New = 0, 0, r.Old
		w.retrace(s)
	}
	return []lie{
		{name: "the fees are lost", caught: "table access", block: true, filled: lost},
		{
			name: "the fees are lost on their way to a newcomer", caught: "table access", block: true,
			world:  func(w *world) { first(w); w.receives = w.address(newcomer) },
			filled: lost,
		},
		{
			name: "a receipt after the end of the list", caught: "table access", block: true,
			filled: func(w *world, s *tables.Assignment) {
				at := end(s) + rowsOf
				for i := range rowsOf - 1 {
					s.Rows[at+i] = s.Rows[at-rowsOf+1+i]
				}
				again := &s.Rows[at+1]
				again.New = slices.Clone(again.New)
				for i, amount := range again.Amount {
					again.New[recordBalance+i] = gadget.Field.Add(again.New[recordBalance+i], amount)
				}
				w.retrace(s)
			},
		},
		{
			name: "two transactions are applied in another order than they are counted", caught: "table access", block: true,
			filled: func(w *world, s *tables.Assignment) {
				for i, count := range []uint64{2, 3, 3, 1, 2, 2} {
					s.Rows[toNewcomer*rowsOf+i].Count = num(count)
				}
				ids := s.List[len(s.List)-2*gadget.DigestLen:]
				copy(ids, slices.Concat(ids[gadget.DigestLen:], ids[:gadget.DigestLen]))
			},
		},
	}
}
