package account

import (
	"errors"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

func key(v uint64) gadget.Digest {
	return gadget.Hash(gadget.TransactionLeaf, []field.Elem{gadget.Field.FromUint(v)})
}

// applies checks that c leads from one root to another, as a proof would.
func applies(t *rapid.T, c *Change, before, after gadget.Digest) {
	old, new := c.Leaves()
	if len(c.Siblings) != Depth || tree.RootOf(uint64(c.Slot), old, c.Siblings) != before || tree.RootOf(uint64(c.Slot), new, c.Siblings) != after {
		t.Fatalf("slot %d: the change doesn't lead from root to root", c.Slot)
	}
}

// Whatever is inserted and updated, the tree holds what a map would hold, its records are in
// order, and each change leads from root to root.
func TestTreeIsAMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		accounts, plain := New(), map[gadget.Digest]Record{}
		for range rapid.IntRange(1, 12).Draw(t, "steps") {
			k := key(rapid.Uint64Range(0, 6).Draw(t, "key"))
			r := Record{Address: AddressOf(k), Key: k, Balance: gadget.U128{Hi: 1, Lo: rapid.Uint64().Draw(t, "balance")}}
			root := accounts.Root()
			if _, known := plain[r.Address]; known {
				c, err := accounts.Update(r)
				if err != nil {
					t.Fatal(err)
				}
				applies(t, &c, root, accounts.Root())
				if _, _, err := accounts.Insert(r); !errors.Is(err, ErrKnown) {
					t.Fatalf("inserted again: %v", err)
				}
			} else {
				if _, err := accounts.Update(r); !errors.Is(err, ErrUnknown) {
					t.Fatalf("updated before it came: %v", err)
				}
				low, added, err := accounts.Insert(r)
				if err != nil {
					t.Fatal(err)
				}
				old, middle := low.Leaves()
				if old == middle || low.Added() || !added.Added() || low.Old.Next != added.New.Next || low.New.Next != r.Address {
					t.Fatalf("neighbours are not linked: %+v, %+v", low, added)
				}
				between := tree.RootOf(uint64(low.Slot), middle, low.Siblings)
				applies(t, &low, root, between)
				applies(t, &added, between, accounts.Root())
			}
			plain[r.Address] = r
		}
		if accounts.Len() != len(plain)+1 {
			t.Fatalf("%d slots for %d accounts", accounts.Len(), len(plain))
		}
		addresses := []gadget.Digest{Smallest, Largest}
		for a, want := range plain {
			addresses = append(addresses, a)
			got, _, ok := accounts.Get(a)
			want.Next = got.Next
			if !ok || got != want {
				t.Fatalf("%s: %+v, want %+v", a, got, want)
			}
		}
		slices.SortFunc(addresses, gadget.Digest.Compare)
		for i, a := range addresses[:len(addresses)-1] {
			if r, _, _ := accounts.Get(a); r.Next != addresses[i+1] {
				t.Fatalf("%s is followed by %s, want %s", a, r.Next, addresses[i+1])
			}
		}
		if _, _, ok := accounts.Get(Largest); ok {
			t.Fatal("Largest has a record")
		}
	})
}

func TestRecordCheck(t *testing.T) {
	good := Record{Address: AddressOf(key(1)), Next: Largest, NextLeaf: signature.LeafLimit}
	if err := good.Check(); err != nil {
		t.Fatal(err)
	}
	for name, corrupt := range map[string]func(r *Record){
		"address": func(r *Record) { r.Address[0] = field.Elem(gadget.Field.Modulus()) },
		"key":     func(r *Record) { r.Key[7] = field.Elem(gadget.Field.Modulus()) },
		"next":    func(r *Record) { r.Next = r.Address },
		"leaf":    func(r *Record) { r.NextLeaf++ },
	} {
		r := good
		corrupt(&r)
		if err := r.Check(); !errors.Is(err, ErrRecord) {
			t.Errorf("%s: %v", name, err)
		}
		if _, _, err := New().Insert(r); name != "next" && !errors.Is(err, ErrRecord) {
			t.Errorf("%s: inserted: %v", name, err)
		}
	}
}

// The messages have the lengths that circuits count on, and every field is part of them.
func TestMessages(t *testing.T) {
	r := Record{}
	if n := len(r.Elements()); n != RecordLen {
		t.Errorf("a record has %d elements", n)
	}
	seen := map[gadget.Digest]bool{r.Leaf(): true}
	one := gadget.Digest{1}
	for i, r := range []Record{{Address: one}, {Next: one}, {Balance: gadget.U128{Lo: 1}}, {Balance: gadget.U128{Hi: 1}}, {Nonce: 1}, {NextLeaf: 1}, {Tier: 1}, {Key: one}} {
		if seen[r.Leaf()] {
			t.Errorf("record %d: a field is not part of the leaf", i)
		}
		seen[r.Leaf()] = true
	}
	tx := Transaction{}
	if n := len(tx.Elements()); n != TransactionLen {
		t.Errorf("a transaction has %d elements", n)
	}
	seen[tx.ID()] = true
	for i, tx := range []Transaction{{Chain: 1}, {From: one}, {To: one}, {Key: one}, {Amount: gadget.U128{Lo: 1}}, {Fee: 1}, {Nonce: 1}, {Leaf: 1}, {Tier: 1}} {
		if seen[tx.ID()] {
			t.Errorf("transaction %d: a field is not part of the id", i)
		}
		seen[tx.ID()] = true
	}
}
