package ledgertest

import (
	"slices"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// What must never be proven.
const (
	Overspend    = "an overspend"
	Wrap         = "an amount that passes 2^128"
	Replay       = "a wrong or replayed nonce, or a used leaf"
	WrongSigner  = "a wrong signer"
	WrongTier    = "a wrong tier"
	Mint         = "a minted coin"
	StaleValue   = "a leaf touched twice, from a stale value"
	WrongAccount = "an account that is not what its address says"
	OtherList    = "another list, or another order"
	OtherRoot    = "another root"
	OtherRecord  = "a change that no transaction makes"
	OtherPublics = "almost the same public values"
	OtherOrder   = "half a transaction, or one in another place"
)

// lie is a recipe. Its functions run in this order; nil ones are left out.
type lie struct {
	name, caught string
	former       string                           // where version 1 catches it, if elsewhere
	only         uint32                           // version that it is about, if not all
	block        bool                             // it takes more than one transaction, or the fees' receipt
	world        func(*world)                     // what is signed and recorded
	filled       func(*world, *tables.Assignment) // what the rows say
	concluded    func(*tables.Assignment)         // the public values
	rendered     func(access matrix.Matrix)       // what Render finds by itself
	unanswered   bool                             // false questions about limbs stay where they are asked
}

// NegativeCases makes every case of a family anew.
func NegativeCases(f *ledger.Family) []circuittest.Case { return CasesOf(f, f.Variants[0]) }

// CasesOf makes every case of a variant, whatever its version, anew.
func CasesOf(f *ledger.Family, v ledger.Variant) []circuittest.Case {
	var cases []circuittest.Case
	for _, group := range []struct {
		breaks string
		lies   []lie
	}{
		{Overspend, overspendLies()},
		{Wrap, slices.Concat(wrapLies(), moduloLies())},
		{Replay, replayLies()},
		{WrongSigner, signerLies()},
		{WrongTier, tierLies()},
		{Mint, mintLies()},
		{StaleValue, staleLies()},
		{WrongAccount, slices.Concat(accountLies(), neighbourLies())},
		{OtherList, listLies()},
		{OtherRoot, rootLies()},
		{OtherRecord, elementLies()},
		{OtherPublics, publicLies()},
		{OtherOrder, slices.Concat(scheduleLies(), beginLies())},
	} {
		for _, l := range group.lies {
			if l.block && !f.Block || l.only != 0 && l.only != v.Version {
				continue
			}
			if v.Version == 1 && l.former != "" {
				l.caught = l.former
			}
			c := l.tell(f, v)
			c.Breaks = group.breaks
			cases = append(cases, c)
		}
	}
	return cases
}

func (l *lie) tell(f *ledger.Family, v ledger.Variant) circuittest.Case {
	w := honest(tables.LedgerSize{Transactions: v.Transactions, Block: f.Block, Appends: v.Version > 1})
	circuittest.Step(l.world, w)
	s := tables.Fill(w.size, w.play(), nil)
	if l.filled != nil {
		l.filled(w, s)
	}
	s.Conclude()
	circuittest.Step(l.concluded, s)
	traces, publics, err := s.Render(gadget.Tracer{})
	circuittest.Must(l.name, err)
	if l.rendered != nil {
		l.rendered(traces[tables.TableAccess])
	}
	if l.unanswered || l.rendered != nil {
		circuittest.Must(l.name, circuittest.Answer(v.Circuit(), traces, publics))
	}
	return circuittest.Case{Name: l.name, Caught: l.caught, Variant: v.Name, Traces: traces, Publics: publics}
}

var (
	num = gadget.Field.FromUint
	one = gadget.Field.One()
)

// publish overwrites a public value.
func publish(s *tables.Assignment, name string, values ...field.Elem) {
	at := 0
	for _, f := range s.Size.PublicFields() {
		if f.Name == name {
			copy(s.Publics[at:at+f.Elements], values)
			return
		}
		at += f.Elements
	}
	panic("ledgertest: no public value " + name)
}
