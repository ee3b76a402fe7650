package tables

import (
	"slices"

	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// Bind draws the conclusions from the rows.
func (s *Assignment) Bind() {
	s.Tally(0, Tally{})
	s.Conclude()
}

// Tally adds the validators up from a row on, given what those before it make.
func (s *Assignment) Tally(from int, t Tally) {
	f := gadget.Field
	highest := f.FromUint(1 << (s.Size.Validators/VoterWords - 1))
	for i := from; i < len(s.Rows); i++ {
		r := &s.Rows[i]
		r.Before = t
		t.Count = f.Add(t.Count, r.Voted)
		first := f.Add(f.Mul(t.Voters[0], f.Half()), f.Mul(r.Voted, highest))
		copy(t.Voters[:], t.Voters[1:])
		t.Voters[VoterWords-1] = first
		if i >= s.Size.Validators {
			continue
		}
		for k := range t.Total {
			limb := f.Add(r.Power[2*k], f.Mul(r.Power[2*k+1], f.FromUint(1<<8)))
			t.Total[k] = f.Add(t.Total[k], f.Mul(r.Real, limb))
			t.Support[k] = f.Add(t.Support[k], f.Mul(r.Voted, limb))
		}
	}
}

// Conclude makes messages, sums and public values from the rows and their tallies.
func (s *Assignment) Conclude() {
	s.Messages = nil
	var records []field.Elem
	for i := range s.Set() {
		if r := &s.Rows[i]; r.Real != 0 {
			records = append(records, r.Record.Elements()...)
		}
	}
	set := s.Say(MessageSet, gadget.ValidatorSet, records)
	commitments := s.list(MessageCommitments, Commitments, s.Commitments())
	roots := s.list(MessageReputation, Reputation, s.Roots())
	s.Say(MessageVote, gadget.Vote, s.Vote.Elements())
	place := []field.Elem{gadget.Field.FromUint(uint64(s.Vote.Slot)), gadget.Field.FromUint(uint64(s.Vote.Round))}
	s.Say(MessageInput, gadget.VRFInput, slices.Concat(s.Randomness[:], place))

	var signatures, outputs []field.Elem
	for i := range s.Set() {
		r := &s.Rows[i]
		if r.Voted != 0 {
			digest := r.Ballot.Signature.Digest(r.Record.Key, r.Message)
			signatures, outputs = append(signatures, digest[:]...), append(outputs, r.Output[:]...)
			s.Say(MessageOutput+validator.RecordBlocks*uint64(i), gadget.VRFOutput, slices.Concat(r.Ballot.VRF.Secret[:], r.Input[:]))
		}
	}
	signed := s.Say(MessageSignatures, Signatures, signatures)
	output := s.Say(MessageOutputs, Outputs, outputs)

	all := s.All()
	total, support := s.add(Total, all.Total), s.add(Support, all.Support)
	s.Margin(total, support)
	totalLimbs, supportLimbs := gadget.LimbsOfU64(total), gadget.LimbsOfU64(support)
	s.Publics = slices.Concat(s.Vote.Elements(), s.Randomness[:], set[:], all.Voters[:], signed[:], output[:],
		commitments[:], roots[:], supportLimbs[:], totalLimbs[:])
}

// list says the entries of a list and returns their digest.
func (s *Assignment) list(id uint64, d gadget.Domain, places []Row) gadget.Digest {
	var entries []field.Elem
	for i := range places {
		if places[i].Real != 0 {
			entries = append(entries, places[i].Entry[:]...)
		}
	}
	return s.Say(id, d, entries)
}

// Say adds a message to those of Sponge and returns its digest.
func (s *Assignment) Say(id uint64, d gadget.Domain, elems []field.Elem) gadget.Digest {
	s.Messages = append(s.Messages, gadget.NewMessage(id, d, elems))
	return gadget.Hash(d, elems)
}

// add writes a sum of limbs and its carries, and returns it modulo 2^64.
func (s *Assignment) add(which Sum, limbs [gadget.LimbsU64]field.Elem) (sum uint64) {
	value, carries := s.Sum(which)
	carry := uint64(0)
	for i, limb := range limbs {
		v := uint64(gadget.Field.Uint(limb)) + carry
		sum |= v & (1<<gadget.LimbBits - 1) << (gadget.LimbBits * i)
		carry = v >> gadget.LimbBits
		if i < gadget.LimbsU64-1 {
			carries[i] = gadget.Field.FromUint(carry)
		}
	}
	*value = BytesOf(sum)
	return sum
}

// Margin writes 3·support - 2·total - 1, modulo 2^64, and its carries.
func (s *Assignment) Margin(total, support uint64) {
	value, carries := s.Sum(Margin)
	margin := 3*support - 2*total - 1
	*value = BytesOf(margin)
	carry := int64(-1)
	for i := range gadget.LimbsU64 - 1 {
		limb := func(v uint64) int64 { return int64(v >> (gadget.LimbBits * i) & (1<<gadget.LimbBits - 1)) }
		carry = (3*limb(support) - 2*limb(total) - limb(margin) + carry) >> gadget.LimbBits
		carries[i] = gadget.Field.FromInt(carry + MarginBias)
	}
}
