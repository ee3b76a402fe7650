package consensus

import (
	"errors"
	"fmt"
	"math/bits"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/gadget"
)

// Witness is what a prover must know: the set, what was voted for, and who did.
type Witness struct {
	Variant    string
	Vote       validator.Vote
	Randomness gadget.Digest      // the epoch's
	Set        []validator.Record // in the chain's order
	Ballots    []Ballot           // in the order of the set
	Witnesses  []gadget.Digest    // witness commitments
	Reputation []gadget.Digest    // reputation roots
}

// Ballot is one validator's vote. What it is for, all of them have in common.
type Ballot struct {
	Validator uint16 // place in the set
	Signature signature.Signature
	VRF       vrf.Proof
}

// ErrWitness is wrapped by every error about a witness, decoding included. One about a
// ballot's VRF proof or signature wraps vrf.ErrInvalid or signature.ErrInvalid as well.
var ErrWitness = errors.New("consensus: invalid witness")

func bad(format string, a ...any) error {
	return fmt.Errorf("%w: %w", ErrWitness, fmt.Errorf(format, a...))
}

// Check reports why w is no witness of v, or nil. A witness that passes can be proven.
func (w *Witness) Check(v Variant) error {
	if w.Variant != v.Name {
		return bad("variant: the witness is for %q, but the circuit is %q; choose the circuit that the witness names", w.Variant, v.Name)
	}
	if err := checkVote(&w.Vote); err != nil {
		return bad("vote: %v", err)
	}
	for _, list := range []struct {
		name         string
		length, most int
	}{
		{"set", len(w.Set), v.Validators},
		{"witnesses", len(w.Witnesses), v.Witnesses},
		{"reputation", len(w.Reputation), v.Reputation},
	} {
		if list.length > list.most {
			return bad("%s: %d, but %s supports at most %d; choose a larger variant", list.name, list.length, v.Name, list.most)
		}
	}
	if err := w.checkDigests(); err != nil {
		return err
	}
	if err := w.checkBallots(); err != nil {
		return err
	}
	return w.checkPower()
}

// checkVote refuses votes that nobody can cast. Its errors say what to do.
func checkVote(v *validator.Vote) error {
	switch {
	case v.Slot >= validator.SlotsPerEpoch:
		return fmt.Errorf("slot: %d, but an epoch has %d slots; count slots from the start of the epoch", v.Slot, validator.SlotsPerEpoch)
	case v.Round >= validator.Rounds:
		return fmt.Errorf("round: %d, but a slot has %d rounds; a block that needs more rounds is voted on in the next slot", v.Round, validator.Rounds)
	case v.Phase >= validator.Phases:
		return fmt.Errorf("phase: %d; use 0 for prevotes and 1 for precommits", v.Phase)
	}
	return nil
}

// checkDigests looks at the digests that no signature and no VRF proof accounts for.
func (w *Witness) checkDigests() error {
	unreduced := func(name string, a ...any) error {
		return bad("%s: an element is not below the modulus; decode digests with gadget.DecodeDigest", fmt.Sprintf(name, a...))
	}
	switch {
	case !w.Vote.Block.Reduced():
		return unreduced("vote.block")
	case !w.Randomness.Reduced():
		return unreduced("randomness")
	}
	for i := range w.Set {
		switch r := &w.Set[i]; {
		case !r.Address.Reduced():
			return unreduced("set[%d].address", i)
		case !r.Key.Reduced():
			return unreduced("set[%d].key", i)
		case !r.VRF.Reduced():
			return unreduced("set[%d].vrf", i)
		}
	}
	for i, d := range w.Witnesses {
		if !d.Reduced() {
			return unreduced("witnesses[%d]", i)
		}
	}
	for i, d := range w.Reputation {
		if !d.Reduced() {
			return unreduced("reputation[%d]", i)
		}
	}
	return nil
}

// checkBallots verifies every signature and every VRF proof, and says what is wrong with the
// first ballot that is.
func (w *Witness) checkBallots() error {
	sound, err := w.checkPlaces()
	message := w.Vote.Message()
	signed, shown := make([]signature.Claim, sound), make([]vrf.Claim, sound)
	for i := range sound {
		b := &w.Ballots[i]
		r := &w.Set[b.Validator]
		signed[i] = signature.Claim{Key: r.Key, Message: message, Signature: &b.Signature}
		shown[i] = vrf.Claim{Root: r.VRF, Proof: &b.VRF}
	}
	unsigned, hidden := signature.VerifyAll(signed), vrf.VerifyAll(w.Vote.Slot, w.Vote.Round, shown)
	for i := range sound {
		if unsigned != nil && unsigned[i] != nil {
			return bad("ballots[%d].signature: %w; remove this ballot", i, unsigned[i])
		}
		if hidden != nil && hidden[i] != nil {
			return bad("ballots[%d].vrf: %w; remove this ballot", i, hidden[i])
		}
	}
	return err
}

// checkPlaces returns how many ballots are those of a validator each, in the order of the set
// and under the vote's leaf, and what is wrong with the next one.
func (w *Witness) checkPlaces() (sound int, err error) {
	leaf, next := w.Vote.Leaf(), 0
	for i := range w.Ballots {
		b := &w.Ballots[i]
		switch at := int(b.Validator); {
		case at >= len(w.Set):
			return i, bad("ballots[%d].validator: %d, but the set has %d validators; remove the ballots of validators that are not in the set", i, at, len(w.Set))
		case at < next:
			return i, bad("ballots[%d].validator: %d comes after %d; sort the ballots in the order of the set, with at most one ballot for each validator", i, at, next-1)
		case b.Signature.Leaf != leaf:
			return i, bad("ballots[%d].signature.leaf: %d, but a vote in this slot, round and phase must use leaf %d; remove this ballot", i, b.Signature.Leaf, leaf)
		default:
			next = at + 1
		}
	}
	return len(w.Ballots), nil
}

// power is that of the whole set and that of the voters.
func (w *Witness) power() (total, support uint64, overflow bool) {
	for i := range w.Set {
		var carry uint64
		total, carry = bits.Add64(total, w.Set[i].Power, 0)
		overflow = overflow || carry != 0
	}
	for i := range w.Ballots {
		support += w.Set[w.Ballots[i].Validator].Power
	}
	return total, support, overflow
}

func (w *Witness) checkPower() error {
	total, support, overflow := w.power()
	if overflow {
		return bad("set: the total voting power exceeds 2^64-1; scale the powers down")
	}
	if !quorum(support, total) {
		return bad("ballots: their voting power is %d of %d, which is not more than two thirds; collect more votes", support, total)
	}
	return nil
}

// quorum reports whether support is more than two thirds of total.
func quorum(support, total uint64) bool {
	supportHigh, supportLow := bits.Mul64(support, 3)
	totalHigh, totalLow := bits.Mul64(total, 2)
	return supportHigh > totalHigh || supportHigh == totalHigh && supportLow > totalLow
}
