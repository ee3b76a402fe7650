package ledger_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/state"
	"rpp-node/prover/circuit/transaction"
)

// Witnesses of releases that know version 1 of the circuits only: they open an account, and
// lack the one in the slot before. Version 1 proves what it always has, version 2 says what
// it lacks.
func TestFormerWitnesses(t *testing.T) {
	text, err := os.ReadFile(filepath.Join("testdata", "statements.json"))
	if err != nil {
		t.Fatal(err)
	}
	var statements map[string]ledger.Publics
	if err := json.Unmarshal(text, &statements); err != nil {
		t.Fatal(err)
	}
	for _, f := range []*ledger.Family{transaction.Family, state.Family} {
		for _, form := range []string{"json", "bin"} {
			b, err := os.ReadFile(filepath.Join("testdata", f.Name+"-witness-1."+form))
			if err != nil {
				t.Fatal(err)
			}
			decode, encode := f.DecodeJSON, (*ledger.Witness).AppendJSON
			if form == "bin" {
				decode, encode = f.DecodeBinary, (*ledger.Witness).AppendBinary
			}
			w, err := decode(b)
			if err != nil {
				t.Fatal(err)
			}
			former := f.Former[0]
			if taken, err := former.Take(w); err != nil || !bytes.Equal(encode(taken, nil), b) {
				t.Errorf("%s, %s: another witness comes back (%v)", f.Name, form, err)
			}
			if p := suite.Provable(t, former, w); p != statements[f.Name] {
				t.Errorf("%s, %s: it states %+v, want %+v", f.Name, form, p, statements[f.Name])
			}
			newest := variant(t, f, w.Variant)
			_, _, err = newest.Traces(w)
			_, taken := newest.Take(w)
			for _, err := range []error{err, taken} {
				if !errors.Is(err, ledger.ErrWitness) || !strings.Contains(err.Error(), "accounts: the account in slot") {
					t.Errorf("%s, %s, version 2: %v", f.Name, form, err)
				}
			}
		}
	}
}

// From one tree and one list follows one tree: whatever slot a witness names, no other root
// can be proved.
func TestNextFreeSlot(t *testing.T) {
	v := variant(t, state.Family, "block-4")
	for taken := 2; taken < 9; taken++ { // and the slot that is nobody's
		s := newScene(t)
		a := s.person(1, 1000)
		for i := range taken - 2 {
			s.person(byte(20+i), 1)
		}
		s.pay(a, s.person(9, 0).address, 5)
		s.head.Proposer = a.address
		if s.accounts.Len() != taken {
			t.Fatalf("%d slots are taken, want %d", s.accounts.Len(), taken)
		}
		w := s.witness()
		suite.Provable(t, v, w)
		for _, off := range []int{-1, 1, 2, 3, 8, 100} {
			other := *w
			other.Free = uint32(taken + off)
			// The liar has all accounts, and opens them as his slot wants it.
			leaves := tree.New(account.Depth)
			for slot := range uint32(taken) {
				r := s.accounts.At(slot)
				leaves.Set(uint64(slot), r.Leaf())
			}
			var slots []uint64
			for _, a := range w.Accounts {
				slots = append(slots, uint64(a.Slot))
			}
			if off > 0 {
				other.Siblings = leaves.Open(append(slots, uint64(other.Free)))
			}
			if _, _, err := v.Traces(&other); !errors.Is(err, ledger.ErrWitness) || !strings.Contains(err.Error(), "slot") {
				t.Errorf("%d slots are taken, the new account is to take %d: %v", taken, other.Free, err)
			}
			// He invents an account in the slot before.
			if off == 1 {
				other.Accounts = append(other.Accounts[:len(other.Accounts):len(other.Accounts)], ledger.Account{
					Slot: uint32(taken), Record: account.Record{Address: account.AddressOf(gadget.Digest{1}), Next: account.Largest},
				})
				other.Siblings = leaves.Open(append(slots, uint64(taken), uint64(other.Free)))
				p, err := v.Statement(&other)
				if err == nil && p.Before == s.accounts.Root() {
					t.Errorf("%d slots are taken: an invented account shows that %d is next", taken, other.Free)
				}
			}
		}
	}
}
