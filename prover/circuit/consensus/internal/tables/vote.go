package tables

import (
	"rpp-node/prover/air"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
)

// Columns of vote.
const (
	// An entry of a list: a validator's address, a commitment or a root.
	voteReal  = 0 // there is one
	voteEntry = voteReal + 1

	// The rest of a validator's record, but for his key, which is the signature's.
	voteRoot  = voteEntry + gadget.DigestLen // of his VRF secrets
	votePower = voteRoot + gadget.DigestLen  // eight bytes, least significant first; on other rows those of a sum

	// His vote.
	voteVoted      = votePower + bytesOfU64
	voteSecret     = voteVoted + 1
	voteCommitment = voteSecret + gadget.DigestLen
	voteOutput     = voteCommitment + gadget.DigestLen
	voteSignature  = voteOutput + gadget.DigestLen

	// What all validators before this row make.
	voteCount   = voteSignature + xmss.Width // votes
	voteVoters  = voteCount + 1              // who voted
	voteTotal   = voteVoters + VoterWords    // their power, limb by limb, without carries
	voteSupport = voteTotal + gadget.LimbsU64

	voteInput = voteSupport + gadget.LimbsU64 // the VRF's, on every row
	voteByte  = voteInput + gadget.DigestLen  // how often the row's preprocessed byte is asked for

	voteWidth = voteByte + 1
)

const (
	bytesPerLimb = gadget.LimbBits / 8
	bytesOfU64   = bytesPerLimb * gadget.LimbsU64
)

// vote builds the table of the set and its votes. A row is a place of one of three lists,
// or a sum; which, is preprocessed.
type vote struct {
	*air.Builder
	size   ConsensusSize
	real   air.Expr
	voted  air.Expr
	member air.Expr // 1 on the row of a validator, of degree 2
	claim  xmss.Claim
}

func voteTable(s ConsensusSize) air.Table {
	v := vote{Builder: air.NewBuilder(gadget.Field, "vote", voteWidth, PublicCount), size: s}
	v.SetPreprocessed(prepWidth, s.preprocessed())
	v.real, v.voted = v.Main(voteReal), v.Main(voteVoted)
	v.member = v.Prep(prepSet).Mul(v.real)
	v.claim = xmss.Verify(v.Builder, voteSignature, v.voted) // §C6
	v.lists()
	v.messages()
	v.votes()
	v.voters()
	v.power()
	return v.Table()
}

func (v *vote) digest(at int) []air.Expr { return gadget.Columns(v.Builder, at, gadget.DigestLen) }

func (v *vote) publics(at, n int) []air.Expr { return gadget.Publics(v.Builder, at, n) }

func (v *vote) assertEqual(a, b []air.Expr) {
	for i := range a {
		v.AssertEqual(a[i], b[i])
	}
}

// lists: the entries of each stand in its first places. They are fed in order, and the
// hash is taken after the last. An empty list is a block of zeros.
func (v *vote) lists() {
	lists := []struct {
		prep, message, public int
		domain                gadget.Domain
	}{
		{prepSet, MessageSet, PublicSet, gadget.ValidatorSet},
		{prepWitness, MessageCommitments, PublicWitnesses, Commitments},
		{prepReputation, MessageReputation, PublicReputation, Reputation},
	}
	place, id, family, tag := v.Const(0), v.Const(0), v.Const(0), v.Const(0)
	nextPlace := v.Const(0)
	digest := make([]air.Expr, gadget.DigestLen)
	for i := range digest {
		digest[i] = v.Const(0)
	}
	for _, l := range lists {
		here := v.Prep(l.prep)
		place, nextPlace = place.Add(here), nextPlace.Add(v.PrepNext(l.prep))
		id = id.Add(here.Scale(uint64(l.message)))
		family = family.Add(here.Scale(uint64(l.domain.Family)))
		tag = tag.Add(here.Scale(uint64(l.domain.Tag)))
		for i, e := range v.publics(l.public, gadget.DigestLen) {
			digest[i] = digest[i].Add(here.Mul(e))
		}
	}
	here := place.Mul(v.real)
	more := nextPlace.Sub(v.PrepNext(prepStart)).Mul(v.Next(voteReal)) // the next row is an entry of the same list
	empty := v.Prep(prepStart).Mul(v.real.Not())
	// §C1
	v.AssertBool(v.real)
	v.AssertZero(more.Mul(v.real.Not()))
	entry, index := v.digest(voteEntry), v.Prep(prepIndex)
	for _, e := range entry {
		v.AssertZero(empty.Mul(e)) // §C4
	}
	gadget.Feed(v.Builder, here.Add(empty), id, index, entry) // §C2, §C4
	power := limbs(gadget.Columns(v.Builder, votePower, bytesOfU64))
	// §C2
	for i, block := range [][]air.Expr{v.claim.Key, v.digest(voteRoot), power} {
		gadget.Feed(v.Builder, v.member, v.Const(MessageSet), index.AddConst(1+uint64(i)), block)
	}
	// §C3, §C4: the set is not empty, or nobody could have voted.
	last := here.Sub(more).Add(empty)
	end := index.Add(v.real).Add(v.Prep(prepSet).Scale(validator.RecordBlocks - 1))
	gadget.TakeHashAs(v.Builder, last, id, family, tag, end.Scale(gadget.Rate), digest)
}

// messages: what is signed and what the VRF is evaluated on follow from the public values,
// and are the same on every row.
func (v *vote) messages() {
	for _, m := range []struct {
		id      uint64
		domain  gadget.Domain
		message []air.Expr
		digest  int
	}{
		{MessageVote, gadget.Vote, v.publics(PublicBlock, voteLen), voteSignature + xmss.MessageAt},
		{MessageInput, gadget.VRFInput, gadget.Exprs(v.publics(PublicRandomness, gadget.DigestLen),
			[]air.Expr{v.Public(PublicSlot), v.Public(PublicRound)}), voteInput},
	} {
		once, id := v.Prep(prepSum), v.Const(m.id)
		// §C10
		gadget.FeedAll(v.Builder, once, id, m.message)
		gadget.TakeHash(v.Builder, once, id, m.domain, v.Const(uint64(len(m.message))), v.digest(m.digest))
		v.When(v.Transition(), func() {
			v.assertEqual(gadget.NextColumns(v.Builder, m.digest, gadget.DigestLen), v.digest(m.digest))
		})
	}
}

// votes: a validator may vote, once: there is one signature in his row, under his key, with
// the leaf of this slot, round and phase. With it comes his VRF output. Signatures and
// outputs make two lists, in the order of the set.
func (v *vote) votes() {
	slot, round, phase := v.Public(PublicSlot), v.Public(PublicRound), v.Public(PublicPhase)
	v.AssertZero(v.voted.Mul(v.member.Sub(v.voted))) // §C5: 0, or 1 if he is a member
	leaf := slot.Scale(uint64(validator.Duties)).
		Add(round.Scale(uint64(validator.Phases))).Add(phase).AddConst(uint64(validator.DutyVote))
	v.AssertZero(v.voted.Mul(v.claim.Leaf.Sub(leaf))) // §C6

	secret, commitment, output := v.digest(voteSecret), v.digest(voteCommitment), v.digest(voteOutput)
	// §C7
	gadget.AskHashOfBlock(v.Builder, v.voted, gadget.VRFCommitment, secret, commitment)
	path.Ask(v.Builder, v.voted, v.Const(vrf.Depth), slot.Scale(validator.Rounds).Add(round), commitment, v.digest(voteRoot))
	id := v.Prep(prepIndex).AddConst(MessageOutput)
	gadget.FeedAll(v.Builder, v.voted, id, gadget.Exprs(secret, v.digest(voteInput)))
	gadget.TakeHash(v.Builder, v.voted, id, gadget.VRFOutput, v.Const(outputLen), output)

	// §C8
	count := v.Main(voteCount) // from 0: Sponge takes no list that begins elsewhere
	v.When(v.Transition(), func() { v.AssertEqual(v.Next(voteCount), count.Add(v.voted)) })
	for _, l := range []struct {
		id     uint64
		domain gadget.Domain
		entry  []air.Expr
		public int
	}{
		{MessageSignatures, Signatures, v.claim.Digest, PublicSignatures},
		{MessageOutputs, Outputs, output, PublicOutputs},
	} {
		gadget.Feed(v.Builder, v.voted, v.Const(l.id), count, l.entry) // §C8
		// §C9
		gadget.TakeHash(v.Builder, v.Prep(prepSum), v.Const(l.id), l.domain, count.Scale(gadget.DigestLen), v.publics(l.public, gadget.DigestLen))
	}
}

// voters: eight words of as many bits as there are validators for each. With every row the
// words move on by one, and the one that comes last takes the row's flag as its highest bit,
// after its others went down by one.
func (v *vote) voters() {
	words := gadget.Columns(v.Builder, voteVoters, VoterWords)
	// §C11
	v.When(v.First(), func() {
		for _, w := range words {
			v.AssertZero(w)
		}
	})
	highest := v.voted.Scale(1 << (v.size.Validators/VoterWords - 1))
	moved := append(words[1:VoterWords:VoterWords], words[0].Mul(v.Elem(gadget.Field.Half())).Add(highest))
	v.When(v.Transition(), func() { v.assertEqual(gadget.NextColumns(v.Builder, voteVoters, VoterWords), moved) })
	v.When(v.Prep(prepSum), func() { v.assertEqual(words, v.publics(PublicVoters, VoterWords)) })
}
