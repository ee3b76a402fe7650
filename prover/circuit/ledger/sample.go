package ledger

import (
	"fmt"
	"slices"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/witness"
	"rpp-node/prover/internal/parallel"
)

// What samples look like: most transactions go to one of the senders or to somebody who
// only saves, some to an address without an account. Keys are changed now and then.
const (
	sampleSenders  = 32 // at most; smaller lists have one for every four transactions, but at least four
	sampleSavers   = 96
	newcomersOf256 = 40
	rekeysOf256    = 8
	skipsOf256     = 16 // leaves that have signed what never came to anything
	sampleLeaves   = 48 // that a key can sign with
)

// Sample makes a witness of size transactions from a seed, of the smallest variant that
// takes them. Equal arguments give equal witnesses.
func (f *Family) Sample(size int, seed uint64) (*Witness, error) {
	return f.VariantFor(size).Sample(size, seed)
}

// VariantFor is the smallest variant that takes so many transactions, or the largest.
func (f *Family) VariantFor(size int) Variant {
	for _, v := range f.Variants {
		if size <= v.Transactions {
			return v
		}
	}
	return slices.MaxFunc(f.Variants, func(a, b Variant) int { return a.Transactions - b.Transactions })
}

// Sample makes a witness of v with size transactions.
func (v Variant) Sample(size int, seed uint64) (*Witness, error) { return v.SampleOn(size, seed, nil) }

// SampleOn is Sample on a chain; without one, the seed decides.
func (v Variant) SampleOn(size int, seed uint64, chain *uint64) (*Witness, error) {
	b, err := v.draw(size, 1, seed, chain)
	if err != nil {
		return nil, err
	}
	return v.Open(b.accounts, b.head, b.transfers), nil
}

// SampleChain makes so many witnesses, of which each goes on where the one before ends: the segments of
// one block, or one block after another.
func (v Variant) SampleChain(size, count int, seed uint64, chain *uint64) (all []*Witness, err error) {
	b, err := v.draw(size, count, seed, chain)
	if err != nil {
		return nil, err
	}
	if v.Segment {
		return v.OpenBlock(b.accounts, b.head, b.transfers, size)
	}
	for i := range count {
		block, err := v.OpenBlock(b.accounts, b.head, b.transfers[i*size:][:size], v.Transactions)
		if err != nil {
			return nil, err
		}
		if all = append(all, block...); v.family.Block {
			b.head.Height++
		}
	}
	return all, nil
}

// drawn is transactions, and the accounts before them.
type drawn struct {
	accounts  *account.Tree
	head      Head
	transfers []Transfer
}

// draw draws count lists of size transactions.
func (v Variant) draw(size, count int, seed uint64, chain *uint64) (*drawn, error) {
	if size < 0 || size > v.Transactions || !v.family.Block && size != v.Transactions {
		return nil, fmt.Errorf("%w: size: %d transactions, but %s supports %d", ErrVariant, size, v.Name, v.Transactions)
	}
	s := sampler{Stream: witness.NewStream("rpp-sample-"+v.family.Name+"-1", v.Name, size, seed)}
	if err := s.populate(max(4, min(size/4, sampleSenders))); err != nil {
		return nil, err
	}
	head := Head{Chain: witness.Chain(chain, s.Uint64()>>48)}
	if v.family.Block {
		head.Height, head.Proposer = s.Uint64()>>36, s.addresses[s.below(uint64(len(s.addresses)))]
	}
	size *= count
	transfers := make([]Transfer, size)
	signers := make([]*signature.Key, size)
	errs := make([]error, size)
	for i := range transfers {
		if signers[i], errs[i] = s.transfer(&transfers[i], head.Chain); errs[i] != nil {
			return nil, errs[i]
		}
	}
	parallel.Each(size, func(i int) {
		t := &transfers[i]
		signed, err := signers[i].Sign(t.Leaf, t.ID())
		if err != nil {
			errs[i] = err
			return
		}
		t.Signature = *signed
	})
	for _, err := range errs {
		if err != nil {
			return nil, err
		}
	}
	accounts, err := s.chain(transfers)
	if err != nil {
		return nil, err
	}
	return &drawn{accounts, head, transfers}, nil
}

// chain is the tree of the accounts. Where the list opens one, a sender has come last: so the
// witness has the account in the slot before because the list touches it.
func (s *sampler) chain(transfers []Transfer) (*account.Tree, error) {
	records := s.records
	known := func(address gadget.Digest) bool {
		return slices.ContainsFunc(records, func(r account.Record) bool { return r.Address == address })
	}
	if slices.ContainsFunc(transfers, func(t Transfer) bool { return !known(t.To) }) {
		at := slices.IndexFunc(records, func(r account.Record) bool { return r.Address == transfers[0].From })
		last := records[at]
		records = append(slices.Delete(records, at, at+1), last)
	}
	accounts := account.New()
	for _, r := range records {
		if _, _, err := accounts.Insert(r); err != nil {
			return nil, err
		}
	}
	return accounts, nil
}

// sampler keeps what a chain's accounts are before the list, and what their owners know.
type sampler struct {
	witness.Stream
	records   []account.Record
	wallets   []*wallet
	addresses []gadget.Digest // of receivers
}

// wallet is a sender's: his account's nonce and next leaf, and his key.
type wallet struct {
	address  gadget.Digest
	nonce    uint64
	nextLeaf uint32
	tier     uint8
	key      *signature.Key
}

func (s *sampler) below(n uint64) uint64 { return s.Uint64() % n }

func (s *sampler) chance(of256 byte) bool { return s.Byte() < of256 }

// generate makes a key with leaves from base on, of which the first few are left out.
func (s *sampler) generate(base uint32, first int) (*signature.Key, error) {
	var seed [32]byte
	s.Read(seed[:])
	return signature.Generate(seed, base, signature.Window{First: first, Count: sampleLeaves})
}

func (s *sampler) insert(r account.Record) {
	s.addresses = append(s.addresses, r.Address)
	s.records = append(s.records, r)
}

// populate opens the accounts. Some senders have never sent: their accounts have no key.
func (s *sampler) populate(senders int) error {
	for i := range senders {
		w := &wallet{}
		base, first := uint32(0), 0
		if i%4 != 3 {
			w.nonce = 1 + s.below(5000)
			base, first = uint32(s.below(4))*signature.Leaves, int(s.below(signature.Leaves-sampleLeaves))
			w.nextLeaf = base + uint32(first)
		}
		var err error
		if w.key, err = s.generate(base, first); err != nil {
			return err
		}
		r := account.Record{Nonce: w.nonce, NextLeaf: w.nextLeaf, Tier: uint8(s.below(6)), Balance: gadget.U128{Hi: 1<<16 + s.below(1<<16), Lo: s.Uint64()}}
		r.Address = account.AddressOf(w.key.Public())
		if w.nonce > 0 {
			r.Key = w.key.Public()
			r.Address = account.AddressOf(s.Digest()) // of a first key, long replaced
		}
		w.address, w.tier = r.Address, r.Tier
		s.wallets = append(s.wallets, w)
		s.insert(r)
	}
	for range sampleSavers {
		s.insert(account.Record{Address: account.AddressOf(s.Digest()), Balance: gadget.U128{Lo: s.Uint64()}})
	}
	return nil
}

// transfer draws a transaction, and returns the key that is to sign it.
func (s *sampler) transfer(t *Transfer, chain uint64) (*signature.Key, error) {
	w := s.wallets[s.below(uint64(len(s.wallets)))]
	signer := w.key
	_, end := signer.Leaves()
	leaf := w.nextLeaf
	if s.chance(skipsOf256) {
		leaf = min(leaf+1, end-1)
	}
	w.nonce++
	w.nextLeaf = leaf + 1
	to := s.addresses[s.below(uint64(len(s.addresses)))]
	if s.chance(newcomersOf256) {
		to = account.AddressOf(s.Digest())
		s.addresses = append(s.addresses, to)
	}
	if leaf == end-1 || s.chance(rekeysOf256) {
		base := (leaf/signature.Leaves + 1) * signature.Leaves
		key, err := s.generate(base, 0)
		if err != nil {
			return nil, err
		}
		w.key, w.nextLeaf = key, base
	}
	t.Transaction = account.Transaction{
		Chain: chain, From: w.address, To: to, Key: w.key.Public(),
		Amount: gadget.U128{Hi: s.below(4), Lo: s.Uint64()}, Fee: s.Uint64() >> 20,
		Nonce: w.nonce, Leaf: leaf, Tier: uint8(s.below(uint64(w.tier) + 1)),
	}
	t.Signer = signer.Public()
	return signer, nil
}
