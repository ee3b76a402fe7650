package consensus

import (
	"encoding/hex"
	"errors"
	"fmt"

	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// Publics are the public values: what a proof states, but for the variant.
type Publics struct {
	Vote       validator.Vote `json:"vote"`       // what was signed
	Randomness gadget.Digest  `json:"randomness"` // the epoch's
	Set        gadget.Digest  `json:"set"`        // validator.SetDigest
	Voters     Voters         `json:"voters"`
	Signatures gadget.Digest  `json:"signatures"` // SignaturesDigest
	Outputs    gadget.Digest  `json:"outputs"`    // OutputsDigest
	Witnesses  gadget.Digest  `json:"witnesses"`  // WitnessesDigest
	Reputation gadget.Digest  `json:"reputation"` // ReputationDigest
	Support    uint64         `json:"support"`    // power of the voters
	Total      uint64         `json:"total"`      // power of the set
}

// Voters says who of the set has voted: validator i is bit i mod 8 of byte i/8.
type Voters [maxValidators / 8]byte

// Has reports whether validator i has voted.
func (v *Voters) Has(i int) bool { return v[i/8]>>(i%8)&1 == 1 }

func (v *Voters) add(i int) { v[i/8] |= 1 << (i % 8) }

// MarshalText is the bytes in lower-case hexadecimal.
func (v Voters) MarshalText() ([]byte, error) { return []byte(hex.EncodeToString(v[:])), nil }

// PublicTable is the table that holds all public values; the others have none.
const PublicTable = tables.TableVote

// PublicField is a named run of public values.
type PublicField struct {
	Name     string
	Elements int
}

// PublicFields lists the public values of PublicTable, in order.
func PublicFields() []PublicField {
	return []PublicField{
		{"block", gadget.DigestLen},
		{"chain", gadget.LimbsU64},
		{"height", gadget.LimbsU64},
		{"epoch", gadget.LimbsU64},
		{"slot", 1},
		{"round", 1},
		{"phase", 1},
		{"randomness", gadget.DigestLen},
		{"set", gadget.DigestLen},
		{"voters", tables.VoterWords},
		{"signatures", gadget.DigestLen},
		{"outputs", gadget.DigestLen},
		{"witnesses", gadget.DigestLen},
		{"reputation", gadget.DigestLen},
		{"support", gadget.LimbsU64},
		{"total", gadget.LimbsU64},
	}
}

// ErrPublics is wrapped by every error about public values.
var ErrPublics = errors.New("consensus: invalid public values")

// Encode lays p out as the public values of PublicTable.
func (p *Publics) Encode() []field.Elem {
	out := make([]field.Elem, 0, tables.PublicCount)
	out = append(out, p.Vote.Elements()...)
	out = append(out, p.Randomness[:]...)
	out = append(out, p.Set[:]...)
	var words [tables.VoterWords]uint64
	for i := range maxValidators {
		if p.Voters.Has(i) {
			words[i%tables.VoterWords] |= 1 << (i / tables.VoterWords)
		}
	}
	for _, w := range words {
		out = append(out, gadget.Field.FromUint(w))
	}
	for _, d := range []gadget.Digest{p.Signatures, p.Outputs, p.Witnesses, p.Reputation} {
		out = append(out, d[:]...)
	}
	support, total := gadget.LimbsOfU64(p.Support), gadget.LimbsOfU64(p.Total)
	return append(append(out, support[:]...), total[:]...)
}

// Lists gives p in the form in which prover and verifier take public values: one list
// for each table.
func (p *Publics) Lists(v Variant) [][]field.Elem {
	lists := make([][]field.Elem, len(v.size().LogHeights()))
	lists[PublicTable] = p.Encode()
	return lists
}

// DecodePublics reads what Encode wrote. It refuses values that no Publics encodes to, and
// votes that nobody can cast.
func DecodePublics(values []field.Elem) (Publics, error) {
	if len(values) != tables.PublicCount {
		return Publics{}, fmt.Errorf("%w: %d elements, want %d", ErrPublics, len(values), tables.PublicCount)
	}
	for i, e := range values {
		if uint32(e) >= gadget.Field.Modulus() {
			return Publics{}, fmt.Errorf("%w: element %d is not below the modulus", ErrPublics, i)
		}
	}
	d := decoder{values: values}
	p := Publics{
		Vote: validator.Vote{
			Block:  d.digest(),
			Chain:  d.uint64("chain"),
			Height: d.uint64("height"),
			Epoch:  d.uint64("epoch"),
			Slot:   uint16(d.below("slot", validator.SlotsPerEpoch)),
			Round:  uint8(d.below("round", validator.Rounds)),
			Phase:  validator.Phase(d.below("phase", uint32(validator.Phases))),
		},
		Randomness: d.digest(),
		Set:        d.digest(),
		Voters:     d.voters(),
		Signatures: d.digest(),
		Outputs:    d.digest(),
		Witnesses:  d.digest(),
		Reputation: d.digest(),
		Support:    d.uint64("support"),
		Total:      d.uint64("total"),
	}
	if d.err != nil {
		return Publics{}, d.err
	}
	return p, nil
}

// DecodePublics reads what Encode wrote of a set that v takes, whose vote is a quorum's.
func (v Variant) DecodePublics(values []field.Elem) (Publics, error) {
	p, err := DecodePublics(values)
	if err != nil {
		return Publics{}, err
	}
	for i := v.Validators; i < maxValidators; i++ {
		if p.Voters.Has(i) {
			return Publics{}, fmt.Errorf("%w: voters: validator %d is out of range; %s supports %d validators", ErrPublics, i, v.Name, v.Validators)
		}
	}
	if p.Support > p.Total || !quorum(p.Support, p.Total) {
		return Publics{}, fmt.Errorf("%w: support: %d of %d is not a quorum", ErrPublics, p.Support, p.Total)
	}
	return p, nil
}

// decoder reads public values from the front. The first error stays.
type decoder struct {
	values []field.Elem
	err    error
}

func (d *decoder) take(n int) []field.Elem {
	v := d.values[:n]
	d.values = d.values[n:]
	return v
}

func (d *decoder) fail(name, why string) {
	if d.err == nil {
		d.err = fmt.Errorf("%w: %s: %s", ErrPublics, name, why)
	}
}

func (d *decoder) digest() gadget.Digest { return gadget.Digest(d.take(gadget.DigestLen)) }

func (d *decoder) uint64(name string) uint64 {
	v, ok := gadget.U64OfLimbs(d.take(gadget.LimbsU64))
	if !ok {
		d.fail(name, "a limb is not below 2^16")
	}
	return v
}

func (d *decoder) below(name string, limit uint32) uint32 {
	v := gadget.Field.Uint(d.take(1)[0])
	if v >= limit {
		d.fail(name, fmt.Sprintf("%d is not below %d", v, limit))
	}
	return v
}

func (d *decoder) voters() (v Voters) {
	for k := range tables.VoterWords {
		word := d.below("voters", 1<<(maxValidators/tables.VoterWords))
		for i := k; i < maxValidators; i += tables.VoterWords {
			if word>>(i/tables.VoterWords)&1 == 1 {
				v.add(i)
			}
		}
	}
	return v
}
