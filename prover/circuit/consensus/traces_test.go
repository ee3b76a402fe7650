package consensus

import (
	"fmt"
	"math"
	"testing"

	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/testenv"
)

func TestHonest(t *testing.T) {
	testenv.Long(t)
	for _, v := range Variants() {
		sizes := []int{1, v.Validators - 1, v.Validators}
		if v.Validators == 8 {
			sizes = []int{1, 2, 3, 4, 5, 6, 7, 8}
		} else if testing.Short() {
			sizes = sizes[2:]
		}
		for _, n := range sizes {
			t.Run(fmt.Sprintf("%s/%d", v.Name, n), func(t *testing.T) {
				w := suite.Sample(t, v, n, 3)
				suite.Provable(t, v, w)
				w.Witnesses, w.Reputation = nil, w.Reputation[:1]
				suite.Provable(t, v, w)
			})
		}
	}
}

// The smallest quorum is a quorum, the largest power has no end but 2^64, and power that is
// little has to be shared with nobody.
func TestHonestPowers(t *testing.T) {
	v := suite.Variant(t, "validators-8")
	for name, c := range map[string]struct {
		power  []uint64
		voters []uint16
	}{
		"one more than two thirds":     {[]uint64{3, 3, 3}, []uint16{0, 1, 2}},
		"just more than two thirds":    {[]uint64{0xffff_fffe, 1, 0x7fff_ffff}, []uint16{0, 1}},
		"all of 2^64 - 1":              {[]uint64{math.MaxUint64 - 5, 2, 3}, []uint16{0}},
		"two thirds of 2^64 and a bit": {[]uint64{math.MaxUint64/3*2 + 1, math.MaxUint64/3 - 1}, []uint16{0}},
		"voters without power":         {[]uint64{0, 0, 1}, []uint16{0, 1, 2}},
	} {
		w := suite.Sample(t, v, len(c.power), 1)
		all := w.Ballots
		if len(all) != len(c.power) {
			t.Fatalf("%s: the sample has %d ballots; choose another seed", name, len(all))
		}
		w.Ballots = nil
		for i, power := range c.power {
			w.Set[i].Power = power
		}
		for _, i := range c.voters {
			w.Ballots = append(w.Ballots, all[i])
		}
		t.Run(name, func(t *testing.T) { suite.Provable(t, v, w) })
	}
}

// Each fault is named, with what to do.
func TestImpossibleWitness(t *testing.T) {
	v := suite.Variant(t, "validators-8")
	unreduced := gadget.Digest{3: field.Elem(math.MaxUint32)}
	for _, c := range []struct {
		name, says string
		corrupt    func(w *Witness)
	}{
		{"variant", `variant: the witness is for "validators-128"`, func(w *Witness) { w.Variant = Default }},
		{"slot", "vote: slot: 1440", func(w *Witness) { w.Vote.Slot = validator.SlotsPerEpoch }},
		{"round", "vote: round: 7", func(w *Witness) { w.Vote.Round = validator.Rounds }},
		{"phase", "vote: phase: 2", func(w *Witness) { w.Vote.Phase = validator.Phases }},
		{"block", "vote.block: an element", func(w *Witness) { w.Vote.Block = unreduced }},
		{"randomness", "randomness: an element", func(w *Witness) { w.Randomness = unreduced }},
		{"set", "set: 9, but validators-8 supports at most 8", func(w *Witness) { w.Set = append(w.Set, w.Set[:3]...) }},
		{"address", "set[2].address: an element", func(w *Witness) { w.Set[2].Address = unreduced }},
		{"key", "set[5].key: an element", func(w *Witness) { w.Set[5].Key = unreduced }},
		{"vrf", "set[0].vrf: an element", func(w *Witness) { w.Set[0].VRF = unreduced }},
		{"witnesses", "witnesses: 9", func(w *Witness) { w.Witnesses = append(w.Witnesses, gadget.Digest{}) }},
		{"witness", "witnesses[7]: an element", func(w *Witness) { w.Witnesses[7] = unreduced }},
		{"reputation", "reputation: 5", func(w *Witness) { w.Reputation = append(w.Reputation, gadget.Digest{}) }},
		{"root", "reputation[1]: an element", func(w *Witness) { w.Reputation[1] = unreduced }},
		{"outsider", "ballots[5].validator: 6, but the set has 6", func(w *Witness) { w.Ballots[5].Validator = 6 }},
		{"twice", "ballots[1].validator: 0 comes after 0", func(w *Witness) { w.Ballots[1] = w.Ballots[0] }},
		{"order", "ballots[1].validator: 0 comes after 1", func(w *Witness) { w.Ballots[0], w.Ballots[1] = w.Ballots[1], w.Ballots[0] }},
		{"leaf", "ballots[2].signature.leaf", func(w *Witness) { w.Ballots[2].Signature.Leaf++ }},
		{"another's signature", "ballots[2].signature: invalid", func(w *Witness) { w.Ballots[2].Signature = w.Ballots[3].Signature }},
		{"another block", "ballots[0].signature: invalid", func(w *Witness) { w.Vote.Block[0]++ }},
		{"another's VRF proof", "ballots[2].vrf", func(w *Witness) { w.Ballots[2].VRF = w.Ballots[3].VRF }},
		{"overflow", "set: the total voting power", func(w *Witness) { w.Set[0].Power = math.MaxUint64 }},
		{"no votes", "ballots: their voting power is 0 of", func(w *Witness) { w.Ballots = nil }},
		{"two thirds", "ballots: their voting power is 4 of 6", func(w *Witness) {
			for i := range w.Set {
				w.Set[i].Power = 1
			}
			w.Ballots = w.Ballots[:4]
		}},
		{"nobody", "ballots: their voting power is 0 of 0", func(w *Witness) { w.Set, w.Ballots = nil, nil }},
	} {
		w := suite.Sample(t, v, 6, 1)
		if len(w.Ballots) != 6 {
			t.Fatal("somebody did not vote; choose another seed")
		}
		c.corrupt(w)
		suite.Impossible(t, c.name, v, w, c.says)
	}
}
