package ledgertest

import (
	"slices"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
)

// Slots of the accounts. The newcomer has none yet.
const (
	nobody   = iota // Smallest
	alice           // sends twice, the second time to herself
	bob             // receives
	carol           // sends for the first time, to a newcomer
	proposer        // receives the fees
	newcomer
)

// Places in the list.
const (
	toBob = iota
	toNewcomer
	toSelf
	fees // the proposer's receipt, after the list
)

// world is what the liar has: the accounts, their keys, and a list that he signs.
type world struct {
	size     tables.LedgerSize
	keys     [newcomer + 1]*signature.Key
	next     *signature.Key // alice's next
	records  []account.Record
	leaves   *tree.Tree
	first    []gadget.Digest // leaves before the list
	list     []payment
	height   uint64
	receives gadget.Digest // who receives the fees

	edit map[place]func(c *change) // lies about changes
}

// payment is a transaction before it is signed.
type payment struct {
	account.Transaction
	signer *signature.Key
	claims *signature.Key       // said to have signed, if not the signer
	signed *account.Transaction // what is signed, if not the transaction
	opens  bool                 // the receiver is said to be new
}

// place names a change of the list.
type place struct {
	at   int
	role role
}

type role int

const (
	pays role = iota
	links
	receives
)

// change is a change before it is recorded. A zero old record says that the slot is free.
type change struct {
	slot     uint32
	old, new account.Record
}

const (
	chain  = 7
	coins  = 1_000_000
	leaf   = signature.Leaves + 100 // alice's next
	window = 8
)

// honest is the world of an honest list, as long as the shape takes.
func honest(s tables.LedgerSize) *world {
	w := &world{size: s, height: 1<<33 + 5, edit: map[place]func(*change){}}
	accounts := account.New()
	for who := alice; who <= newcomer; who++ {
		switch who {
		case alice:
			w.keys[who] = key(alice, signature.Leaves, leaf-signature.Leaves)
		case newcomer: // his address is below the others, so that his neighbour is nobody
			w.keys[who] = key(11, 0, 0)
			continue
		default:
			w.keys[who] = key(byte(who), 0, 0)
		}
		r := account.Record{Address: w.address(who), Tier: 2, Balance: gadget.U128{Lo: coins}}
		if who == alice {
			r.Key, r.Nonce, r.NextLeaf, r.Balance = w.keys[alice].Public(), 1<<32-1, leaf, gadget.U128{Hi: 1}
		}
		_, _, err := accounts.Insert(r)
		circuittest.Must("world", err)
	}
	w.next = key(99, 2*signature.Leaves, 0)
	w.receives = w.address(proposer)
	leaves := []gadget.Digest{}
	for who := range newcomer {
		address := account.Smallest
		if who != nobody {
			address = w.address(who)
		}
		r, _, _ := accounts.Get(address)
		w.records, leaves = append(w.records, r), append(leaves, r.Leaf())
	}
	w.begin(leaves)

	first := w.keys[alice].Public()
	w.list = []payment{
		{signer: w.keys[alice], Transaction: account.Transaction{
			To: w.address(bob), Key: first, Amount: gadget.U128{Lo: 1<<40 - 1}, Fee: 0x0100_fffe, Nonce: 1 << 32, Leaf: leaf, Tier: 2,
		}},
		{signer: w.keys[carol], Transaction: account.Transaction{
			To: w.address(newcomer), Key: w.keys[carol].Public(), Amount: gadget.U128{Lo: 1000}, Fee: 10, Nonce: 1,
		}},
		{signer: w.keys[alice], Transaction: account.Transaction{
			To: w.address(alice), Key: w.next.Public(), Amount: gadget.U128{Lo: 77}, Fee: 1, Nonce: 1<<32 + 1, Leaf: leaf + 3,
		}},
	}[:min(s.Transactions, 3)]
	for i, from := range []int{alice, carol, alice}[:len(w.list)] {
		w.list[i].Chain, w.list[i].From = chain, w.address(from)
	}
	return w
}

func (w *world) begin(leaves []gadget.Digest) {
	w.first, w.leaves = leaves, tree.Build(leaves, account.Depth)
}

// own gives an account another record to begin with.
func (w *world) own(who int, edit func(r *account.Record)) {
	edit(&w.records[who])
	w.first[who] = w.records[who].Leaf()
	w.begin(w.first)
}

// first leaves but the first transaction.
func first(w *world) { w.list = w.list[:1] }

func (w *world) address(who int) gadget.Digest { return account.AddressOf(w.keys[who].Public()) }

// slot is the slot of an address, or the next free one.
func (w *world) slot(address gadget.Digest) int {
	at := slices.IndexFunc(w.records, func(r account.Record) bool { return r.Address == address })
	if at < 0 {
		return len(w.records)
	}
	return at
}

// play signs the list and records what it does, and what the liar makes of it.
func (w *world) play() *tables.Input {
	in := &tables.Input{Chain: chain, Height: w.height, Root: w.leaves.Root()}
	var total gadget.U128
	for i := range w.list {
		p := &w.list[i]
		message, claims := &p.Transaction, p.signer
		if p.signed != nil {
			message = p.signed
		}
		if p.claims != nil {
			claims = p.claims
		}
		s := sign(p.signer, p.Leaf, message.ID())
		slot := w.slot(p.From)
		c := change{slot: uint32(slot), old: w.records[slot], new: w.records[slot]}
		cost, _ := p.Amount.Add(gadget.U128{Lo: p.Fee})
		c.new.Balance, _ = c.old.Balance.Sub(cost)
		c.new.Nonce, c.new.NextLeaf, c.new.Key = p.Nonce, p.Leaf+1, p.Key
		total, _ = total.Add(gadget.U128{Lo: p.Fee})
		in.Transfers = append(in.Transfers, tables.Transfer{
			Transaction: p.Transaction, Signer: claims.Public(), Signature: s,
			Payment: w.record(place{i, pays}, c),
			Receipt: w.receive(i, p.To, p.Amount, p.opens),
		})
	}
	if w.size.Block {
		r := w.receive(fees, w.receives, total, false)
		in.Fees = &r
	}
	return in
}

func (w *world) receive(at int, to gadget.Digest, amount gadget.U128, opens bool) (r tables.Receipt) {
	slot := w.slot(to)
	if slot < len(w.records) && !opens {
		c := change{slot: uint32(slot), old: w.records[slot], new: w.records[slot]}
		c.new.Balance, _ = c.old.Balance.Add(amount)
		r.Receiver = w.record(place{at, receives}, c)
		return r
	}
	low := 0
	for i := range w.records {
		if a := w.records[i].Address; a.Compare(to) < 0 && a.Compare(w.records[low].Address) > 0 {
			low = i
		}
	}
	c := change{slot: uint32(low), old: w.records[low], new: w.records[low]}
	c.new.Next = to
	neighbour := w.record(place{at, links}, c)
	r.Neighbour = &neighbour
	r.Receiver = w.record(place{at, receives}, change{
		slot: uint32(len(w.records)), new: account.Record{Address: to, Next: c.old.Next, Balance: amount},
	})
	return r
}

// record writes a change, and the lie about it, into the liar's tree.
func (w *world) record(at place, c change) tables.Change {
	if edit := w.edit[at]; edit != nil {
		edit(&c)
	}
	for int(c.slot) > len(w.records) {
		w.records = append(w.records, account.Record{}) // which is nobody's, and not in the tree
	}
	done := tables.Change{Change: account.Change{Slot: c.slot, Old: c.old, New: c.new, Siblings: w.leaves.Path(uint64(c.slot))}}
	if done.Added() && c.slot > 0 {
		done.Last, done.LastSiblings = w.records[c.slot-1], w.leaves.Path(uint64(c.slot-1))
	}
	w.leaves.Set(uint64(c.slot), c.new.Leaf())
	if int(c.slot) == len(w.records) {
		w.records = append(w.records, c.new)
	} else {
		w.records[c.slot] = c.new
	}
	done.Root = w.leaves.Root()
	return done
}
