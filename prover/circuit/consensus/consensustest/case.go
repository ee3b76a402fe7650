package consensustest

import (
	"fmt"
	"slices"
	"sync"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/consensus/internal/scene"
	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/witness"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// What must never be proven.
const (
	TooFewVotes    = "two thirds of the power, or less"
	Overflow       = "a power that passes 2^64"
	VoterTwice     = "a voter twice"
	Outsider       = "an outsider"
	InflatedWeight = "inflated weight"
	OtherVote      = "another vote"
	OtherOutput    = "swapped VRF outputs"
	OtherList      = "other voters, commitments or roots"
)

// lie is a recipe. Its functions run in this order; nil ones are left out.
type lie struct {
	name, caught string
	world        func(*world)             // who is there, and what he votes for
	filled       func(*tables.Assignment) // what the rows say
	tallied      func(*tables.Assignment) // what they make together
	bound        func(*tables.Assignment) // digests and public values
	rendered     func([]matrix.Matrix)    // single cells
}

// NegativeCases makes every case anew.
func NegativeCases() []circuittest.Case {
	return circuittest.Build((*lie).tell, []circuittest.Group[lie]{
		{Breaks: TooFewVotes, Recipes: quorumLies()},
		{Breaks: Overflow, Recipes: overflowLies()},
		{Breaks: VoterTwice, Recipes: twiceLies()},
		{Breaks: Outsider, Recipes: outsiderLies()},
		{Breaks: Outsider, Recipes: forgedLies()},
		{Breaks: InflatedWeight, Recipes: weightLies()},
		{Breaks: OtherVote, Recipes: voteLies()},
		{Breaks: OtherOutput, Recipes: outputLies()},
		{Breaks: OtherList, Recipes: listLies()},
	})
}

// small is the variant that the lies are about.
const small = "validators-8"

func (l *lie) tell() circuittest.Case {
	v, err := consensus.VariantByName(small)
	circuittest.Must(l.name, err)
	return l.tellOf(v, honest())
}

// tellOf tells the lie about a world, which is lost.
func (l *lie) tellOf(v consensus.Variant, w *world) circuittest.Case {
	circuittest.Step(l.world, w)
	s := tables.Fill(tables.ConsensusSize{Validators: v.Validators, Witnesses: v.Witnesses, Reputation: v.Reputation}, w.in)
	circuittest.Step(l.filled, s)
	s.Tally(0, tables.Tally{})
	circuittest.Step(l.tallied, s)
	s.Conclude()
	circuittest.Step(l.bound, s)
	traces, publics, err := s.Render(gadget.Tracer{})
	circuittest.Must(l.name, err)
	circuittest.Step(l.rendered, traces)
	return circuittest.Case{Name: l.name, Caught: l.caught, Variant: v.Name, Traces: traces, Publics: publics}
}

// world is what the liar has: the set and its secrets.
type world struct {
	in     *tables.Input
	voters []*scene.Voter
	stream witness.Stream
}

// Powers of the honest set: those of the first four are two thirds. Units have limbs that
// carry.
const (
	unit   = 0x0600_fff1_fff3_fff7
	absent = 3 // did not vote; the others are a quorum
	free   = 7 // the place that the set leaves free
)

var powers = [free]uint64{4 * unit, 4 * unit, 4 * unit, 4 * unit, 2 * unit, 2 * unit, 4 * unit}

// honest is the world that the lies start from. Voters are made once: they don't change.
func honest() *world {
	w := *honestWorld()
	in := *w.in
	in.Set = slices.Clone(in.Set)
	for i := range in.Set {
		if b := in.Set[i].Ballot; b != nil {
			copied := *b
			in.Set[i].Ballot = &copied
		}
	}
	w.in, w.voters, w.stream = &in, slices.Clone(w.voters), witness.NewStream("strangers", small, 0, 1)
	return &w
}

var honestWorld = sync.OnceValue(func() *world {
	v, err := consensus.VariantByName(small)
	circuittest.Must("honest", err)
	w := &world{stream: witness.NewStream("consensustest", v.Name, 0, 1)}
	w.in = &tables.Input{
		Vote: validator.Vote{
			Chain: 0x1_0002_0003, Block: w.stream.Digest(), Height: 0x5_0006_0007, Epoch: 0x8_0009,
			Slot: 700, Round: 2, Phase: validator.Prevote,
		},
		Randomness: w.stream.Digest(),
	}
	for i, power := range powers {
		w.voters = append(w.voters, w.voter(power))
		w.in.Set = append(w.in.Set, tables.Member{Record: w.voters[i].Record})
		if i != absent {
			w.vote(i, &w.in.Vote)
		}
	}
	for range v.Witnesses - 2 {
		w.in.Witnesses = append(w.in.Witnesses, w.stream.Digest())
	}
	for range v.Reputation - 1 {
		w.in.Reputation = append(w.in.Reputation, w.stream.Digest())
	}
	return w
})

// voter is a new validator, with keys for the slots around the honest one.
func (w *world) voter(power uint64) *scene.Voter {
	slots := vrf.Window{First: int(w.in.Vote.Slot) - 1, Count: 3}
	leaves := signature.Window{First: slots.First * int(validator.Duties), Count: slots.Count * int(validator.Duties)}
	v, err := scene.NewVoter(w.stream, power, leaves, slots)
	circuittest.Must("voter", err)
	return v
}

// vote has a validator of the set cast a vote.
func (w *world) vote(i int, vote *validator.Vote) {
	b, err := w.voters[i].Cast(vote, w.in.Randomness)
	circuittest.Must("vote", err)
	w.in.Set[i].Ballot = b
}

// join puts a validator in a place of the set, and lets him vote.
func (w *world) join(i int, v *scene.Voter) {
	if i == len(w.in.Set) {
		w.in.Set, w.voters = append(w.in.Set, tables.Member{}), append(w.voters, nil)
	}
	w.in.Set[i], w.voters[i] = tables.Member{Record: v.Record}, v
	w.vote(i, &w.in.Vote)
}

var (
	num = gadget.Field.FromUint
	one = gadget.Field.One()
)

// honestRecords are the elements of the honest set, whose digest the chain knows.
func honestRecords() []field.Elem {
	var elems []field.Elem
	for _, m := range honest().in.Set {
		elems = append(elems, m.Elements()...)
	}
	return elems
}

// honestSet publishes the digest of the honest set.
func honestSet(s *tables.Assignment) {
	d := gadget.Hash(gadget.ValidatorSet, honestRecords())
	publish(tables.PublicSet, d[:]...)(s)
}

// honestMessage publishes it too, and has Sponge absorb that set, whatever the rows say.
func honestMessage(s *tables.Assignment) {
	honestSet(s)
	*circuittest.Message(s.Messages, tables.MessageSet) = gadget.NewMessage(tables.MessageSet, gadget.ValidatorSet, honestRecords())
}

// publish overwrites public values from at on.
func publish(at int, values ...field.Elem) func(*tables.Assignment) {
	return func(s *tables.Assignment) { copy(s.Publics[at:], values) }
}

// rewrite has Sponge absorb something else, and publishes the digest of that.
func rewrite(id uint64, public int, change func(m *gadget.Message)) func(*tables.Assignment) {
	return func(s *tables.Assignment) {
		m := circuittest.Message(s.Messages, id)
		change(m)
		d := circuittest.Absorb(m)
		publish(public, d[:]...)(s)
	}
}

// each makes a lie for each of n places.
func each(n int, name string, make func(i int) lie) (lies []lie) {
	for i := range n {
		l := make(i)
		l.name = fmt.Sprintf("%s, %d", name, i)
		lies = append(lies, l)
	}
	return lies
}

// bump is an element more.
func bump(e *field.Elem) { *e = gadget.Field.Add(*e, one) }
