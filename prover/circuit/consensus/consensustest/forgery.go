package consensustest

import (
	"fmt"
	"slices"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/consensus/internal/tables"
)

// Forgery is a lie that can be told about any quorum, by whoever has its witness and no
// secret of a validator.
type Forgery struct{ lie }

// Name says what the lie is.
func (f *Forgery) Name() string { return f.name }

// outputForgeries and rootForgeries name the lies that Outputs and Roots return.
var (
	outputForgeries = []string{
		"two validators swap their outputs", "two validators swap their secrets", "two outputs are swapped in the list",
		"a secret that the validator has not committed to", "one validator's output for another randomness",
		"all outputs for another randomness", "the public values name another randomness",
	}
	rootForgeries = []string{
		"the public values claim one more vote", "two signatures are swapped", "a signature is left out",
		"a signature that is listed twice", "another commitment", "a commitment less", "another root",
		"more power than the set says",
	}
)

// Outputs are forgeries of VRF outputs.
func Outputs() []Forgery { return named(outputForgeries, outputLies()) }

// Roots are forgeries of what a quorum's digests stand for: who voted, with what power,
// which signatures, commitments and reputation roots there are.
func Roots() []Forgery {
	return named(rootForgeries, slices.Concat(listLies(), twiceLies(), weightLies()))
}

func named(names []string, lies []lie) []Forgery {
	var all []Forgery
	for _, name := range names {
		i := slices.IndexFunc(lies, func(l lie) bool { return l.name == name })
		if i < 0 {
			panic("consensustest: no lie " + name) // both lists are this package's own
		}
		all = append(all, Forgery{lies[i]})
	}
	return all
}

// Tell tells the lie about a witness: all that follows from it has been computed anew, so
// that only the circuit can refuse it. Two validators at least must have voted, and one must
// not.
func (f *Forgery) Tell(w *consensus.Witness) (c circuittest.Case, err error) {
	v, err := consensus.VariantByName(w.Variant)
	if err != nil {
		return c, err
	}
	if err := w.Check(v); err != nil {
		return c, err
	}
	if len(w.Ballots) < 2 || len(w.Ballots) == len(w.Set) {
		return c, fmt.Errorf("%d of %d have voted, want two at least, and not all", len(w.Ballots), len(w.Set))
	}
	in := &tables.Input{Vote: w.Vote, Randomness: w.Randomness, Witnesses: w.Witnesses, Reputation: w.Reputation}
	for _, r := range w.Set {
		in.Set = append(in.Set, tables.Member{Record: r})
	}
	for _, b := range w.Ballots {
		in.Set[b.Validator].Ballot = &tables.Ballot{Signature: b.Signature, VRF: b.VRF}
	}
	return f.tellOf(v, &world{in: in}), nil
}

// ballots are those of the first two who voted.
func (w *world) ballots() (a, b *tables.Ballot) {
	for _, m := range w.in.Set {
		switch {
		case m.Ballot == nil:
		case a == nil:
			a = m.Ballot
		default:
			return a, m.Ballot
		}
	}
	panic("consensustest: fewer than two have voted") // Tell looks
}

// voted are the rows of the first two who voted.
func voted(s *tables.Assignment) (a, b *tables.Row) {
	for i := range s.Set() {
		switch r := &s.Rows[i]; {
		case r.Voted == 0:
		case a == nil:
			a = r
		default:
			return a, r
		}
	}
	panic("consensustest: fewer than two have voted") // Tell looks
}
