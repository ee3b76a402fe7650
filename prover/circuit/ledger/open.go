package ledger

import (
	"maps"
	"slices"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/circuit/gadget"
)

// Open makes the witness of a list, from the tree of all accounts as it is before. Whether
// the list is valid is not looked at; Head is zero but for the chain if it is no block's.
// A segment is all of its block; OpenBlock makes several.
func (v Variant) Open(accounts *account.Tree, h Head, transfers []Transfer) *Witness {
	return v.open(accounts, h, transfers, Segment{Last: true})
}

func (v Variant) open(accounts *account.Tree, h Head, transfers []Transfer, at Segment) *Witness {
	w := &Witness{
		Family: v.family, Variant: v.Name,
		Chain: h.Chain, Height: h.Height, Proposer: h.Proposer,
		Transfers: transfers,
	}
	if v.Segment {
		w.Segment = &at
	}
	touched := map[uint32]account.Record{}
	newcomers := map[gadget.Digest]bool{}
	touch := func(address gadget.Digest, receives bool) {
		if r, slot, ok := accounts.Get(address); ok {
			touched[slot] = r
		} else if receives {
			low, slot := accounts.Below(address)
			touched[slot] = low
			newcomers[address] = true
		}
	}
	for i := range transfers {
		touch(transfers[i].From, false)
		touch(transfers[i].To, true)
	}
	if w.pays() {
		touch(h.Proposer, true)
	}
	if free := uint32(accounts.Len()); v.appends() && len(newcomers) > 0 {
		touched[free-1] = accounts.At(free - 1)
	}
	slots := slices.Sorted(maps.Keys(touched))
	for _, slot := range slots {
		w.Accounts = append(w.Accounts, Account{slot, touched[slot]})
	}
	for range newcomers {
		slots = append(slots, uint32(accounts.Len()+len(slots)-len(w.Accounts)))
	}
	if len(newcomers) > 0 {
		w.Free = uint32(accounts.Len())
	}
	w.Siblings = accounts.Open(slots)
	return w
}
