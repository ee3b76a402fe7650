package tables

import (
	"slices"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2"
)

// Input is a list of transactions and what becomes of the accounts.
type Input struct {
	Chain     uint64
	Root      gadget.Digest // of the accounts before the list
	Transfers []Transfer
	Height    uint64        // only of a block
	Fees      *Receipt      // only of a block: what the proposer receives
	Proposer  gadget.Digest // of a segment that has no such receipt
	Segment   Segment
}

// Segment is the place of a list in its block. The first has neither Prior nor Carried.
type Segment struct {
	Prior   gadget.Digest `json:"prior"`   // digest of the list of the segment before
	Carried gadget.U128   `json:"carried"` // fees of all segments before
	Last    bool          `json:"last"`    // the proposer receives these and its own
}

// Transfer is a signed transaction and the changes that it makes.
type Transfer struct {
	Transaction account.Transaction
	Signer      gadget.Digest // public key that signs
	Signature   *signature.Signature
	Payment     Change
	Receipt
}

// Receipt is what becomes of a receiver, and of his neighbour if he is new.
type Receipt struct {
	Neighbour *Change
	Receiver  Change
}

// Change is a change and the root that it leaves.
type Change struct {
	account.Change
	Root gadget.Digest
	// Last is the account in the slot before, of a change that opens an account. The siblings
	// are those of its slot, before the change.
	Last         account.Record
	LastSiblings []gadget.Digest
}

// Row is a row of table access.
type Row struct {
	Spend, Close, Link, Skip, Open, Credit, Done, Count field.Elem

	Old, New            []field.Elem // elements of the record; none where nothing changes
	Before, After, Root gadget.Digest
	To                  gadget.Digest
	Amount              [gadget.LimbsU128]field.Elem
	Fee, Fees           [gadget.LimbsU64]field.Elem
	Required, Gap       field.Elem
	Fresh               field.Elem
	Transaction         []field.Elem // its elements, and their hash
	Signer, ID          gadget.Digest
	Signature           *signature.Signature

	Slot     uint32
	Siblings []gadget.Digest

	// Of a new account that is appended: the record in the slot before.
	Last         []field.Elem
	LastSiblings []gadget.Digest
}

// Assignment is what the rows of access will say. The other tables follow from it.
type Assignment struct {
	Size          LedgerSize
	Chain, Height uint64
	Segment       Segment
	Rows          []Row        // as many as the table has
	List          []field.Elem // the message of the list's digest

	// By Conclude:
	Messages []gadget.Message // that of the list's digest
	Publics  []field.Elem
}

var (
	num = gadget.Field.FromUint
	one = gadget.Field.One()
)

// transfersTogether is the number of transactions whose rows one task fills.
const transfersTogether = poseidon2.Lanes

// Fill says of each row what the input says of it, whether that is allowed or not.
func Fill(s LedgerSize, in *Input, loop gadget.Loop) *Assignment {
	w := &Assignment{Size: s, Chain: in.Chain, Height: in.Height, Segment: in.Segment}
	chain, height := gadget.LimbsOfU64(in.Chain), gadget.LimbsOfU64(in.Height)
	proposer := in.Proposer
	if in.Fees != nil {
		proposer = in.Fees.Receiver.New.Address
	}
	if s.Block {
		w.List = slices.Concat(height[:], chain[:], proposer[:])
	}
	if s.Segment {
		w.List = append(w.List, in.Segment.Prior[:]...)
	}
	at, total := Row{Root: in.Root}, in.Segment.Carried // at is what goes on from row to row
	var starts []Row                                    // what it is at the beginning of each task
	for i := range in.Transfers {
		if i%transfersTogether == 0 {
			starts = append(starts, at)
		}
		t := &in.Transfers[i]
		at.count(&t.Transaction)
		at.Root = t.Receiver.Root
		total, _ = total.Add(gadget.U128{Lo: t.Transaction.Fee})
	}
	filled, rows := len(in.Transfers)*rowsOfTransfer, 1<<s.LogHeights()[TableAccess]
	w.Rows = make([]Row, filled, max(filled, rows))
	for _, ids := range gadget.Collect(loop, len(in.Transfers), transfersTogether, func(from, to int) []gadget.Digest {
		part, at := Assignment{Size: s, Rows: w.Rows[from*rowsOfTransfer:][:0]}, starts[from/transfersTogether]
		ids := account.IDs(to-from, func(i int) *account.Transaction { return &in.Transfers[from+i].Transaction })
		for i, id := range ids {
			part.transfer(&at, &in.Transfers[from+i], id)
		}
		hashLeaves(part.Rows)
		return ids
	}) {
		for _, id := range ids {
			w.List = append(w.List, id[:]...)
		}
	}
	at.Amount = gadget.LimbsOfU128(total)
	if s.Block {
		at.To = proposer
	}
	end := at
	end.Close = one
	w.Rows = append(w.Rows, end)
	if s.Block {
		at.Done = one
		if in.Fees != nil {
			w.receive(&at, in.Fees)
		}
	}
	hashLeaves(w.Rows[filled:])
	at.To, at.Amount = gadget.Digest{}, [gadget.LimbsU128]field.Elem{}
	for len(w.Rows) < rows {
		w.Rows = append(w.Rows, at)
	}
	return w
}

// count adds a transaction to the totals that go on from row to row.
func (c *Row) count(t *account.Transaction) {
	f := gadget.Field
	c.Count = f.Add(c.Count, one)
	for i, v := range gadget.LimbsOfU64(t.Fee) {
		c.Fees[i] = f.Add(c.Fees[i], v)
	}
}

// hashLeaves gives each row that changes an account the leaf before and after: before, that of
// the account in the slot before if the row appends one, or an empty one.
func hashLeaves(all []Row) {
	var rows []*Row
	var before, after [][]field.Elem
	for i := range all {
		r := &all[i]
		if r.New == nil {
			continue
		}
		old := r.Old
		if r.Last != nil {
			old = r.Last
		}
		rows, before, after = append(rows, r), append(before, old), append(after, r.New)
	}
	leaves := gadget.HashAll(gadget.AccountLeaf, append(before, after...))
	for i, r := range rows {
		r.Before, r.After = leaves[i], leaves[len(rows)+i]
		if r.Open != 0 && r.Last == nil {
			r.Before = tree.Empty
		}
	}
}

// Conclude gives the public values that the rows and the list ask for.
func (s *Assignment) Conclude() {
	end := &s.Rows[slices.IndexFunc(s.Rows, func(r Row) bool { return r.Close != 0 })]
	chain, height := gadget.LimbsOfU64(s.Chain), gadget.LimbsOfU64(s.Height)
	domain, _ := s.Size.list()
	list := gadget.Hash(domain, s.List)
	s.Messages = []gadget.Message{gadget.NewMessage(messageList, domain, s.List)}
	publics := map[string][]field.Elem{
		Before: s.Rows[0].Root[:], After: s.Rows[len(s.Rows)-1].Root[:], List: list[:], Count: {end.Count},
		Fees: end.Amount[:], Height: height[:], Chain: chain[:],
		Prior: s.Segment.Prior[:], Carried: s.carried(), Last: {0},
	}
	if s.Segment.Last {
		publics[Last][0] = one
	}
	s.Publics = nil
	for _, f := range s.Size.PublicFields() {
		s.Publics = append(s.Publics, publics[f.Name][:f.Elements]...)
	}
}

// carried is the limbs of the fees before, if the list is a segment.
func (s *Assignment) carried() []field.Elem {
	limbs := gadget.LimbsOfU128(s.Segment.Carried)
	_, n := s.Size.place(Carried)
	return limbs[:n]
}

func (s *Assignment) transfer(at *Row, t *Transfer, id gadget.Digest) {
	tx := &t.Transaction
	at.To, at.Amount = tx.To, gadget.LimbsOfU128(tx.Amount)
	row := *at
	row.Spend = one
	row.Fee = gadget.LimbsOfU64(tx.Fee)
	row.Required = num(uint64(tx.Tier))
	row.Gap = num(uint64(uint8((tx.Leaf - t.Payment.Old.NextLeaf) >> gadget.LimbBits)))
	if t.Payment.Old.Key == (gadget.Digest{}) {
		row.Fresh = one
	}
	row.Transaction, row.ID = tx.Elements(), id
	row.Signer, row.Signature = t.Signer, t.Signature
	s.change(at, row, &t.Payment)
	at.count(tx)
	s.receive(at, &t.Receipt)
}

func (s *Assignment) receive(at *Row, r *Receipt) {
	neighbour, receiver := *at, *at
	if r.Neighbour != nil {
		neighbour.Link, receiver.Open = one, one
		s.change(at, neighbour, r.Neighbour)
		receiver.Root = at.Root
	} else {
		neighbour.Skip, receiver.Credit = one, one
		s.Rows = append(s.Rows, neighbour)
	}
	s.change(at, receiver, &r.Receiver)
}

// change appends a row that changes the accounts.
func (s *Assignment) change(at *Row, row Row, c *Change) {
	old := c.Old
	if c.Added() {
		old = account.Record{Address: c.New.Address, Next: c.New.Next}
	}
	row.Old, row.New = old.Elements(), c.New.Elements()
	row.Slot, row.Siblings = c.Slot, c.Siblings
	if s.Size.Appends && c.Added() {
		row.Last, row.LastSiblings = c.Last.Elements(), c.LastSiblings
	}
	s.Rows = append(s.Rows, row)
	at.Root = c.Root
}
