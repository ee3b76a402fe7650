package ledger_test

import (
	"flag"
	"fmt"
	"math"
	"slices"
	"testing"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/state"
	"rpp-node/prover/circuit/transaction"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/testenv"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func suiteOf(f *ledger.Family) *circuittest.Suite[ledger.Variant, *ledger.Witness, ledger.Publics] {
	return &circuittest.Suite[ledger.Variant, *ledger.Witness, ledger.Publics]{
		VariantByName: f.Variant, VariantOf: func(w *ledger.Witness) string { return w.Variant },
		Circuit: ledger.Variant.Circuit, LogHeights: ledger.Variant.LogHeights, Traces: ledger.Variant.Traces,
		Statement: ledger.Variant.Statement, Lists: func(p *ledger.Publics, v ledger.Variant) [][]field.Elem { return v.Lists(p) },
		DecodeJSON: f.DecodeJSON, DecodeBinary: f.DecodeBinary, MaxJSONBytes: ledger.MaxJSONBytes, MaxBinaryBytes: ledger.MaxBinaryBytes,
		ErrWitness: ledger.ErrWitness, Update: update,
	}
}

// suite serves both families in the checks that are given a variant.
var suite = suiteOf(state.Family)

func variant(t testing.TB, f *ledger.Family, name string) ledger.Variant {
	t.Helper()
	return suiteOf(f).Variant(t, name)
}

func TestHonest(t *testing.T) {
	testenv.Long(t)
	for _, c := range []struct {
		v     ledger.Variant
		sizes []int
		seeds uint64
	}{
		{variant(t, transaction.Family, transaction.Default), []int{1}, 12},
		{variant(t, state.Family, "block-4"), []int{0, 1, 2, 3, 4}, 3},
		{variant(t, state.Family, state.Default), []int{512, 100}, 1},
	} {
		for _, size := range c.sizes {
			if testing.Short() && size > 4 {
				continue
			}
			for seed := range c.seeds {
				t.Run(fmt.Sprintf("%s/%d/%d", c.v.Name, size, seed), func(t *testing.T) {
					w := suite.Sample(t, c.v, size, seed)
					suite.Provable(t, c.v, w)
				})
			}
		}
	}
}

// What lists do, as the tree of all accounts does it by hand.
func TestLists(t *testing.T) {
	v := variant(t, state.Family, "block-4")
	const coins = 1000
	key := func(p *person) gadget.Digest { return p.key.Public() }
	record := func(p *person, balance uint64, tier uint8, signed uint64) account.Record {
		r := account.Record{Address: p.address, Tier: tier, Balance: gadget.U128{Lo: balance}, Nonce: signed}
		if signed > 0 {
			r.NextLeaf, r.Key = p.nextLeaf, key(p)
		}
		return r
	}
	for name, run := range map[string]func(s *scene, a, b *person) (after []account.Record){
		"to himself": func(s *scene, a, _ *person) []account.Record {
			s.pay(a, a.address, 300)
			return []account.Record{record(a, coins-10, 1, 1)}
		},
		"all he has": func(s *scene, a, b *person) []account.Record {
			s.pay(a, b.address, coins-10)
			return []account.Record{record(a, 0, 1, 1), record(b, 2*coins-10, 1, 0)}
		},
		"nothing": func(s *scene, a, b *person) []account.Record {
			s.pay(a, b.address, 0, func(t *ledger.Transfer) { t.Fee = 0 })
			return []account.Record{record(a, coins, 1, 1)}
		},
		"back and forth": func(s *scene, a, b *person) []account.Record {
			s.pay(a, b.address, 500)
			s.pay(b, a.address, 1400)
			s.pay(a, b.address, 1800)
			return []account.Record{record(a, 80, 1, 2), record(b, 1890, 1, 1)}
		},
		"a newcomer who pays at once": func(s *scene, a, b *person) []account.Record {
			c := s.person(3, 0)
			s.pay(a, c.address, 500)
			s.pay(c, b.address, 100)
			return []account.Record{record(a, 490, 1, 1), record(c, 390, 0, 1), record(b, 1100, 1, 0)}
		},
		"four newcomers": func(s *scene, a, _ *person) (after []account.Record) {
			for i := range byte(4) {
				c := s.person(10+i, 0)
				s.pay(a, c.address, 5)
				after = append(after, record(c, 5, 0, 0))
			}
			return append(after, record(a, coins-60, 1, 4))
		},
		"the proposer pays": func(s *scene, a, b *person) []account.Record {
			s.head.Proposer = a.address
			s.pay(a, b.address, 100)
			return []account.Record{record(a, coins-100, 1, 1), record(b, coins+100, 1, 0)}
		},
		"another key": func(s *scene, a, b *person) []account.Record {
			first := a.key
			next, err := signature.Generate([32]byte{99}, signature.Leaves, signature.Window{Count: 4})
			if err != nil {
				s.Fatal(err)
			}
			s.pay(a, b.address, 100, func(t *ledger.Transfer) { t.Key = next.Public() })
			a.key, a.nextLeaf = next, signature.Leaves
			s.pay(a, b.address, 100)
			if a.address != account.AddressOf(first.Public()) {
				s.Error("the address has changed")
			}
			return []account.Record{record(a, coins-220, 1, 2), record(b, coins+200, 1, 0)}
		},
		"leaves left out": func(s *scene, a, b *person) []account.Record {
			s.pay(a, b.address, 100, func(t *ledger.Transfer) { t.Leaf = 5 })
			return []account.Record{record(a, coins-110, 1, 1), record(b, coins+100, 1, 0)}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			a, b := s.person(1, coins), s.person(2, coins)
			after := run(s, a, b)
			w := s.witness()
			before := s.accounts.Root()
			fees := uint64(0)
			for i := range s.list {
				fees += s.list[i].Fee
			}
			earned := account.Record{Address: s.head.Proposer, Balance: gadget.U128{Lo: fees}}
			if i := slices.IndexFunc(after, func(r account.Record) bool { return r.Address == s.head.Proposer }); i >= 0 {
				earned = after[i]
			}
			p := suite.Provable(t, v, w)
			// New accounts take their slots in the list's order.
			var order []account.Record
			for i := range s.list {
				if at := slices.IndexFunc(after, func(r account.Record) bool { return r.Address == s.list[i].To }); at >= 0 {
					order = append(order, after[at])
				}
			}
			if want := s.root(append(append(order, after...), earned)...); p.Before != before || p.After != want {
				t.Errorf("from %s to %s, want %s to %s", p.Before, p.After, before, want)
			}
			if p.Fees.Lo != fees || p.Count != uint32(len(s.list)) || p.Height != s.head.Height || p.Chain != s.head.Chain {
				t.Errorf("%+v", p)
			}
		})
	}
}

// A list of which every transaction opens an account, and the fees another, fits the tables
// even if no two numbers in it are the same.
func TestFullList(t *testing.T) {
	v := variant(t, state.Family, "block-4")
	s := newScene(t)
	number := func(i uint64) gadget.U128 {
		const spread = 0x9e37_79b9_7f4a_7c15 // of the golden ratio
		return gadget.U128{Hi: i * spread >> 8, Lo: (i + 100) * spread}
	}
	for i := range uint64(v.Transactions) {
		p := s.person(byte(10+i), 1)
		r := account.Record{Address: p.address, Nonce: number(i + 60).Lo, Balance: gadget.U128{Hi: 1<<63 + i*i<<20, Lo: number(i + 70).Lo}}
		if _, err := s.accounts.Update(r); err != nil {
			t.Fatal(err)
		}
		p.nonce = r.Nonce
		s.pay(p, s.person(byte(50+i), 0).address, 0, func(t *ledger.Transfer) {
			t.Amount, t.Fee = number(i+80), number(i+90).Lo
		})
	}
	s.head.Proposer = s.person(90, 0).address
	suite.Provable(t, v, s.witness())
}

// Each fault is named, with what to do.
func TestRefused(t *testing.T) {
	v := variant(t, state.Family, "block-4")
	alien := gadget.Digest{3: math.MaxUint32}
	type corrupt = func(w *ledger.Witness)
	sent := func(edit func(t *ledger.Transfer)) func(s *scene, a, b *person) {
		return func(s *scene, a, b *person) { s.pay(a, b.address, 5, edit) }
	}
	for _, c := range []struct {
		name, says string
		list       func(s *scene, a, b *person)
		corrupt    corrupt
	}{
		{"variant", `variant: the witness is for "block-512"`, nil, func(w *ledger.Witness) { w.Variant = "block-512" }},
		{"size", "transactions: 5, but block-4 supports at most 4", func(s *scene, a, b *person) {
			for range 4 {
				s.pay(a, b.address, 1)
			}
		}, nil},
		{"chain", "transactions[1].chain: 8", sent(func(t *ledger.Transfer) { t.Chain++ }), nil},
		{"nonce replayed", "transactions[1].nonce: 1, but the account's last nonce was 1", sent(func(t *ledger.Transfer) { t.Nonce-- }), nil},
		{"nonce ahead", "transactions[1].nonce: 3", sent(func(t *ledger.Transfer) { t.Nonce++ }), nil},
		{"leaf used", "transactions[1].leaf: 0, but the account has used all leaves below 1", sent(func(t *ledger.Transfer) { t.Leaf = 0 }), nil},
		{"tier", "transactions[1].tier: 2", sent(func(t *ledger.Transfer) { t.Tier = 2 }), nil},
		{"overspend", "transactions[1].amount: 1000", sent(func(t *ledger.Transfer) { t.Amount.Lo = 1000 }), nil},
		{"wrap", "transactions[1].amount", sent(func(t *ledger.Transfer) { t.Amount = gadget.U128{Hi: math.MaxUint64, Lo: math.MaxUint64} }), nil},
		{"another's key", "transactions[1].signer", func(s *scene, a, b *person) {
			a.key = b.key
			s.pay(a, b.address, 1)
		}, nil},
		{"another's first key", "the key from which the address is derived", func(s *scene, a, b *person) {
			b.key = a.key
			s.pay(b, a.address, 1)
		}, nil},
		{"unknown sender", "transactions[1].from", func(s *scene, a, b *person) {
			s.pay(s.person(9, 0), b.address, 1)
		}, nil},
		{"receiver past 2^128", "transactions[1].to: the balance", func(s *scene, a, b *person) {
			if _, err := s.accounts.Update(account.Record{Address: b.address, Balance: gadget.U128{Hi: math.MaxUint64, Lo: math.MaxUint64}}); err != nil {
				s.Fatal(err)
			}
			s.list = nil
			a.nonce, a.nextLeaf = 0, 0
			s.pay(a, a.address, 1)
			s.pay(a, b.address, 1)
		}, nil},
		{"signature", "transactions[0].signature: invalid signature", nil, func(w *ledger.Witness) { w.Transfers[0].Signature.Values[7][0] ^= 1 }},
		{"signature's leaf", "transactions[0].signature.leaf", nil, func(w *ledger.Witness) { w.Transfers[0].Signature.Leaf++ }},
		{"signed for another", "transactions[0].signature", nil, func(w *ledger.Witness) { w.Transfers[0].To = w.Transfers[0].From }},
		{"proposer", "proposer: an element", nil, func(w *ledger.Witness) { w.Proposer = alien }},
		{"to", "transactions[0].to: an element", nil, func(w *ledger.Witness) { w.Transfers[0].To = alien }},
		{"sibling", "siblings[3]: an element", nil, func(w *ledger.Witness) { w.Siblings[3] = alien }},
		{"siblings", "siblings: ", nil, func(w *ledger.Witness) { w.Siblings = w.Siblings[1:] }},
		{"accounts out of order", "accounts[1].slot", nil, func(w *ledger.Witness) { w.Accounts[0], w.Accounts[1] = w.Accounts[1], w.Accounts[0] }},
		{"account", "accounts[0]: account: invalid record", nil, func(w *ledger.Witness) { w.Accounts[0].Record.NextLeaf = 1<<24 + 1 }},
		{"account twice", "accounts[1].address", nil, func(w *ledger.Witness) { w.Accounts[1].Record = w.Accounts[0].Record }},
		{"no free slot", "free: 0", nil, func(w *ledger.Witness) { w.Free = 0 }},
		{"a slot that is taken", "free: 2", nil, func(w *ledger.Witness) { w.Free = 2 }},
		{"the last slot", "free: 4294967295, but 2 new accounts", func(s *scene, a, _ *person) { s.pay(a, s.person(9, 0).address, 1) }, func(w *ledger.Witness) { w.Free = math.MaxUint32 }},
		{"free for nobody", "free: 3, but every receiver", func(s *scene, a, b *person) { s.head.Proposer = a.address }, func(w *ledger.Witness) { w.Free = 3 }},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScene(t)
			a, b := s.person(1, 1000), s.person(2, 1000)
			s.pay(a, b.address, 50)
			if c.list != nil {
				c.list(s, a, b)
			}
			w := s.witness()
			if c.corrupt != nil {
				c.corrupt(w)
			}
			suite.Impossible(t, c.name, v, w, c.says)
		})
	}
}
