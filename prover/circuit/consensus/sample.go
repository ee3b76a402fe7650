package consensus

import (
	"fmt"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/consensus/internal/scene"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/witness"
)

// sampleDomain starts the input of the XOF that samples are read from.
const sampleDomain = "rpp-sample-consensus-1"

// absentOf256 is the share of validators that samples leave out of the vote, as long as the
// others are a quorum.
const absentOf256 = 16

// Sample makes a witness of the smallest variant that takes a set of that size. Equal
// arguments give equal witnesses.
func Sample(size int, seed uint64) (*Witness, error) { return VariantFor(size).Sample(size, seed) }

// VariantFor is the smallest variant that takes so many validators, or the largest.
func VariantFor(size int) Variant {
	for _, v := range variants {
		if size <= v.Validators {
			return v
		}
	}
	return variants[len(variants)-1]
}

// Sample makes a witness of v with a set of that size, as many witness commitments as v
// takes, and a reputation root for each validator, if v takes so many.
func (v Variant) Sample(size int, seed uint64) (*Witness, error) { return v.SampleOn(size, seed, nil) }

// SampleOn is Sample on a chain; without one, the seed decides.
func (v Variant) SampleOn(size int, seed uint64, chain *uint64) (*Witness, error) {
	if size < 1 || size > v.Validators {
		return nil, fmt.Errorf("%w: size: %d validators, but %s supports 1 to %d", ErrVariant, size, v.Name, v.Validators)
	}
	s := witness.NewStream(sampleDomain, v.Name, size, seed)
	w := &Witness{
		Variant: v.Name,
		Vote: validator.Vote{
			Chain:  witness.Chain(chain, s.Uint64()>>48),
			Block:  s.Digest(),
			Height: s.Uint64() >> 36, // below 2^28: some forty years of 5 s blocks
			Slot:   uint16(s.Uint64() % validator.SlotsPerEpoch),
			Round:  s.Byte() / 128, // 0 or 1: few blocks take longer
			Phase:  validator.Precommit,
		},
		Randomness: s.Digest(),
		Set:        make([]validator.Record, size),
		Witnesses:  make([]gadget.Digest, v.Witnesses),
		Reputation: make([]gadget.Digest, min(size, v.Reputation)),
	}
	w.Vote.Epoch = w.Vote.Height / validator.SlotsPerEpoch
	for _, list := range [][]gadget.Digest{w.Witnesses, w.Reputation} {
		for i := range list {
			list[i] = s.Digest()
		}
	}
	ballots := make([]Ballot, size)
	for i := range ballots {
		power := 1 + s.Uint64()>>24 // 2^40 at most
		voter, err := scene.NewVoter(s, power, signature.Window{First: int(w.Vote.Leaf()), Count: 1}, vrf.Window{First: int(w.Vote.Slot), Count: 1})
		if err != nil {
			return nil, err
		}
		cast, err := voter.Cast(&w.Vote, w.Randomness)
		if err != nil {
			return nil, err
		}
		w.Set[i], ballots[i] = voter.Record, Ballot{uint16(i), cast.Signature, cast.VRF}
	}
	total, support, _ := (&Witness{Set: w.Set, Ballots: ballots}).power()
	for i := range ballots {
		if power := w.Set[i].Power; s.Byte() < absentOf256 && quorum(support-power, total) {
			support -= power
			continue
		}
		w.Ballots = append(w.Ballots, ballots[i])
	}
	return w, nil
}
