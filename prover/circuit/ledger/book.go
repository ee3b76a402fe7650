package ledger

import (
	"math"
	"slices"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/poseidon2"
)

// book is the accounts of a witness, as its transactions change them. It knows the others
// by the siblings alone.
//
// The tree stays as it was until close makes all changes: a change has neither root nor
// siblings before.
type book struct {
	leaves  *tree.Tree
	changes []change
	entries map[gadget.Digest]*entry
	order   []gadget.Digest // addresses, in ascending order
	free    uint32          // slot of the next new account
	fresh   []uint32        // slots of all new accounts
	last    *entry          // the account in the slot before, if the witness has it
}

// change is one of the tree: record goes to a slot, or the slot's account is looked at.
type change struct {
	slot   uint32
	record account.Record
	look   bool
}

type entry struct {
	slot    uint32
	record  account.Record
	touched bool
}

// open opens the accounts of w. receivers are those whom its list names, the proposer of a
// block too.
func (w *Witness) open(receivers []gadget.Digest) (*book, error) {
	b := &book{entries: map[gadget.Digest]*entry{}, free: w.Free}
	var slots []uint32
	var records []account.Record
	for i := range w.Accounts {
		a := &w.Accounts[i]
		if b.entries[a.Record.Address] != nil {
			return nil, bad("accounts[%d].address: another account has the same address; take all accounts from one tree", i)
		}
		e := &entry{slot: a.Slot, record: a.Record}
		b.entries[a.Record.Address] = e
		if w.Free > 0 && a.Slot == w.Free-1 {
			b.last = e
		}
		b.order = append(b.order, a.Record.Address)
		slots, records = append(slots, a.Slot), append(records, a.Record)
	}
	leaves := account.Leaves(records)
	slices.SortFunc(b.order, gadget.Digest.Compare)

	newcomers := map[gadget.Digest]bool{}
	for _, address := range receivers {
		if b.entries[address] == nil {
			newcomers[address] = true
		}
	}
	switch n := len(newcomers); {
	case n == 0 && w.Free != 0:
		return nil, bad("free: %d, but every receiver has an account; set it to 0", w.Free)
	case n > 0 && (w.Free == 0 || len(slots) > 0 && slots[len(slots)-1] >= w.Free):
		return nil, bad("free: %d is not a free slot after the slots of the listed accounts; set it to the number of used slots", w.Free)
	case uint64(w.Free)+uint64(n) > math.MaxUint32+1:
		return nil, bad("free: %d, but %d new accounts do not fit in the tree from there; set it to the number of used slots", w.Free, n)
	}
	for i := range len(newcomers) {
		slots, leaves = append(slots, w.Free+uint32(i)), append(leaves, tree.Empty)
		b.fresh = append(b.fresh, w.Free+uint32(i))
	}
	places := account.Places(slots)
	if want := tree.Siblings(account.Depth, places); len(w.Siblings) != want {
		return nil, bad("siblings: %d, but the slots need %d; open the tree at exactly these slots", len(w.Siblings), want)
	}
	b.leaves = tree.Reopen(account.Depth, places, leaves, w.Siblings)
	if w.Free > 0 {
		return b, b.checkFree()
	}
	return b, nil
}

// checkFree refuses a slot for new accounts that is not the next free one, as far as the
// witness tells: without the account in the slot before, that is not all.
func (b *book) checkFree() error {
	path := b.leaves.Path(uint64(b.free))
	left := true // the next node to the left ends with the slot before
	for level, sibling := range path {
		empty := sibling == tree.EmptyNode(level)
		switch right := b.free>>level&1 == 0; {
		case right && !empty:
			return bad("free: %d, but a later slot is in use; set it to the number of used slots", b.free)
		case !right && left && empty:
			return bad("free: %d, but the previous slot is also free; set it to the number of used slots", b.free)
		case !right:
			left = false
		}
	}
	return nil
}

// replace writes a record.
func (b *book) replace(e *entry, old, new account.Record) tables.Change {
	b.changes = append(b.changes, change{slot: e.slot, record: new})
	e.record, e.touched = new, true
	return tables.Change{Change: account.Change{Slot: e.slot, Old: old, New: new}}
}

// close makes all changes, and gives those of in what they found and left in the tree.
func (b *book) close(in *tables.Input, loop gadget.Loop) {
	changes := make([]tree.Change, len(b.changes))
	loop.Chunks(len(changes), 4*poseidon2.Lanes, func(from, to int) {
		records := make([]account.Record, to-from)
		for i := range records {
			records[i] = b.changes[from+i].record
		}
		for i, leaf := range account.Leaves(records) {
			c := &b.changes[from+i]
			changes[from+i] = tree.Change{Index: uint64(c.slot), Leaf: leaf, Look: c.look}
		}
	})
	steps := b.leaves.ReplayOn(loop, changes)
	next := func() *tree.Step {
		s := &steps[0]
		steps = steps[1:]
		return s
	}
	conclude := func(c *tables.Change) {
		s := next()
		c.Siblings, c.Root = s.Path, s.Root
	}
	receive := func(r *tables.Receipt) {
		if r.Neighbour != nil {
			conclude(r.Neighbour)
			if r.Receiver.Last != (account.Record{}) {
				r.Receiver.LastSiblings = next().Path
			}
		}
		conclude(&r.Receiver)
	}
	for i := range in.Transfers {
		conclude(&in.Transfers[i].Payment)
		receive(&in.Transfers[i].Receipt)
	}
	if in.Fees != nil {
		receive(in.Fees)
	}
}

// receive credits an account, and opens it if there is none.
func (b *book) receive(field string, address gadget.Digest, amount gadget.U128) (r tables.Receipt, err error) {
	if e := b.entries[address]; e != nil {
		record, ok := e.record, false
		if record.Balance, ok = record.Balance.Add(amount); !ok {
			return r, bad("%s: the balance of %s would reach 2^128; remove the transaction", field, address)
		}
		r.Receiver = b.replace(e, e.record, record)
		return r, nil
	}
	at, _ := slices.BinarySearchFunc(b.order, address, gadget.Digest.Compare)
	if at == 0 || address.Compare(b.entries[b.order[at-1]].record.Next) >= 0 {
		return r, bad("%s: %s has no account, and its neighbour is missing from the witness; add the account with the largest address below this address", field, address)
	}
	low := b.entries[b.order[at-1]]
	neighbour := low.record
	neighbour.Next = address
	record := account.Record{Address: address, Next: low.record.Next, Balance: amount}
	linked := b.replace(low, low.record, neighbour)
	r.Neighbour = &linked
	e := &entry{slot: b.free}
	var last account.Record
	if b.last != nil {
		last = b.last.record
		b.changes = append(b.changes, change{slot: b.last.slot, look: true})
	}
	b.free++
	b.last = e
	b.entries[address] = e
	b.order = slices.Insert(b.order, at, address)
	r.Receiver = b.replace(e, account.Record{}, record)
	r.Receiver.Last = last
	return r, nil
}
