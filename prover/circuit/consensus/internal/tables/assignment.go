package tables

import (
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// Input is a witness in the form in which the tables need it. It fits the shape.
type Input struct {
	Vote       validator.Vote
	Randomness gadget.Digest
	Set        []Member
	Witnesses  []gadget.Digest
	Reputation []gadget.Digest
}

// Member is a validator of the set, and how he voted, if he did.
type Member struct {
	validator.Record
	Ballot *Ballot
}

// Ballot is a vote of one validator. What it is for, all of them have in common.
type Ballot struct {
	Signature signature.Signature
	VRF       vrf.Proof
}

// Assignment is what the rows will say. Fill sets the first group of fields, Bind the second
// from the first.
type Assignment struct {
	Size       ConsensusSize
	Vote       validator.Vote // what is stated
	Randomness gadget.Digest
	Rows       []Row

	Messages []gadget.Message // of Sponge
	Publics  []field.Elem
}

// Row is a row of vote.
type Row struct {
	Real    field.Elem
	Entry   gadget.Digest // of a list of digests
	Record  validator.Record
	Power   [bytesOfU64]field.Elem
	Message gadget.Digest // what is signed
	Input   gadget.Digest // of the VRF

	Voted      field.Elem
	Ballot     *Ballot // written and asked for if Voted is not 0
	Leaf       uint64  // the secret's place under the VRF root
	Commitment gadget.Digest
	Output     gadget.Digest

	Before Tally // the validators before this row
}

// Tally is what some validators make together.
type Tally struct {
	Count          field.Elem
	Voters         [VoterWords]field.Elem
	Total, Support [gadget.LimbsU64]field.Elem
}

// Fill says of each row what the witness says of it.
func Fill(size ConsensusSize, in *Input) *Assignment {
	s := &Assignment{
		Size:       size,
		Vote:       in.Vote,
		Randomness: in.Randomness,
		Rows:       make([]Row, 1<<size.LogHeights()[TableVote]),
	}
	message, input := in.Vote.Message(), vrf.Input(in.Randomness, in.Vote.Slot, in.Vote.Round)
	for i := range s.Rows {
		s.Rows[i].Message, s.Rows[i].Input = message, input
	}
	one := gadget.Field.One()
	for i, m := range in.Set {
		r := &s.Rows[i]
		r.Real, r.Record, r.Power = one, m.Record, BytesOf(m.Power)
		if m.Ballot != nil {
			r.Voted, r.Ballot, r.Leaf = one, m.Ballot, vrf.Index(in.Vote.Slot, in.Vote.Round)
			r.Commitment = vrf.Commitment(m.Ballot.VRF.Secret)
			r.Output = vrf.Output(m.Ballot.VRF.Secret, input)
		}
	}
	fillList(s.Commitments(), in.Witnesses)
	fillList(s.Roots(), in.Reputation)
	return s
}

func fillList(places []Row, entries []gadget.Digest) {
	for i, e := range entries {
		places[i].Real, places[i].Entry = gadget.Field.One(), e
	}
}

// BytesOf splits v, least significant first.
func BytesOf(v uint64) (b [bytesOfU64]field.Elem) {
	for i := range b {
		b[i] = gadget.Field.FromUint(v >> (8 * i) & 0xff)
	}
	return b
}

// Set is the places of validators.
func (s *Assignment) Set() []Row { return s.Rows[:s.Size.Validators] }

// Commitments are the places of witness commitments.
func (s *Assignment) Commitments() []Row { return s.Rows[s.Size.witnessRow():][:s.Size.Witnesses] }

// Roots are the places of reputation roots.
func (s *Assignment) Roots() []Row { return s.Rows[s.Size.reputationRow():][:s.Size.Reputation] }

// Sum is where the bytes of a sum stand, and its carries.
func (s *Assignment) Sum(which Sum) (value, carries *[bytesOfU64]field.Elem) {
	row := s.Size.sumRow(which)
	return &s.Rows[row].Power, &s.Rows[row+1].Power
}

// All is what all validators make.
func (s *Assignment) All() *Tally { return &s.Rows[s.Size.Validators].Before }
