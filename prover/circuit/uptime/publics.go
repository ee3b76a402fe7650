package uptime

import (
	"errors"
	"fmt"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/uptime/internal/tables"
	"rpp-node/prover/field"
)

// Publics are the public values: what a proof states, but for the variant.
type Publics struct {
	Chain       uint64        `json:"chain"`
	Epoch       uint32        `json:"epoch"`
	Accumulator gadget.Digest `json:"accumulator"`     // root over the anchors of headers
	Before      gadget.Digest `json:"timetoke_before"` // root over the records
	After       gadget.Digest `json:"timetoke_after"`

	Claim   Claim         `json:"claim,omitzero"`   // of a single window
	Windows gadget.Digest `json:"windows,omitzero"` // of a batch: the digest of its claims
}

// PublicTable is the table that holds all public values; the others have none.
const PublicTable = tables.TableBeat

// PublicField is a named run of public values.
type PublicField struct {
	Name     string
	Elements int
}

// PublicFields lists the public values of PublicTable, in order. Start and end are hours
// since 1970; hours is their difference.
func PublicFields(v Variant) []PublicField {
	fields := []PublicField{
		{"chain", gadget.LimbsU64},
		{"epoch", 1},
		{"accumulator", gadget.DigestLen},
		{"timetoke_before", gadget.DigestLen},
		{"timetoke_after", gadget.DigestLen},
	}
	if v.Batch() {
		return append(fields, PublicField{"windows", gadget.DigestLen})
	}
	return append(fields, PublicField{"address", gadget.DigestLen}, PublicField{"key", gadget.DigestLen},
		PublicField{"start", 1}, PublicField{"end", 1}, PublicField{"hours", 1})
}

// ErrPublics is wrapped by every error about public values.
var ErrPublics = errors.New("uptime: invalid public values")

// Encode lays p out as the public values of PublicTable.
func (p *Publics) Encode(v Variant) []field.Elem {
	num := gadget.Field.FromUint
	out := make([]field.Elem, v.size().Publics())
	chain := gadget.LimbsOfU64(p.Chain)
	copy(out[tables.PublicChain:], chain[:])
	out[tables.PublicEpoch] = num(uint64(p.Epoch))
	copy(out[tables.PublicAccumulator:], p.Accumulator[:])
	copy(out[tables.PublicBefore:], p.Before[:])
	copy(out[tables.PublicAfter:], p.After[:])
	if v.Batch() {
		copy(out[tables.PublicWindows:], p.Windows[:])
		return out
	}
	copy(out[tables.PublicAddress:], p.Claim.Address[:])
	copy(out[tables.PublicKey:], p.Claim.Key[:])
	out[tables.PublicStart], out[tables.PublicEnd] = num(p.Claim.Start.Hours()), num(p.Claim.End.Hours())
	out[tables.PublicHours] = num(uint64(p.Claim.Hours()))
	return out
}

// Lists gives p in the form in which prover and verifier take public values: one list
// for each table.
func (p *Publics) Lists(v Variant) [][]field.Elem {
	lists := make([][]field.Elem, len(v.size().LogHeights()))
	lists[PublicTable] = p.Encode(v)
	return lists
}

// DecodePublics reads what Encode wrote. It refuses values that no Publics encodes to.
func DecodePublics(v Variant, values []field.Elem) (Publics, error) {
	fail := func(format string, a ...any) (Publics, error) {
		return Publics{}, fmt.Errorf("%w: %s", ErrPublics, fmt.Sprintf(format, a...))
	}
	if len(values) != v.size().Publics() {
		return fail("%d elements, want %d", len(values), v.size().Publics())
	}
	for i, e := range values {
		if uint32(e) >= gadget.Field.Modulus() {
			return fail("element %d is not below the modulus", i)
		}
	}
	digest := func(at int) gadget.Digest { return gadget.Digest(values[at : at+gadget.DigestLen]) }
	p := Publics{
		Epoch:       gadget.Field.Uint(values[tables.PublicEpoch]),
		Accumulator: digest(tables.PublicAccumulator),
		Before:      digest(tables.PublicBefore),
		After:       digest(tables.PublicAfter),
	}
	var ok bool
	if p.Chain, ok = gadget.U64OfLimbs(values[tables.PublicChain:]); !ok {
		return fail("chain: a limb is not below 2^16")
	}
	if p.Epoch >= EpochLimit {
		return fail("epoch: %d, but the maximum is %d", p.Epoch, EpochLimit-1)
	}
	if v.Batch() {
		p.Windows = digest(tables.PublicWindows)
		return p, nil
	}
	c := Claim{Address: digest(tables.PublicAddress), Key: digest(tables.PublicKey)}
	if c.Start, ok = timeOf(values[tables.PublicStart]); !ok {
		return fail("start: the hour is after the maximum time, %d", header.Time(header.MaxTime))
	}
	if c.End, ok = timeOf(values[tables.PublicEnd]); !ok || c.End <= c.Start {
		return fail("end: the hour must be after the start and not after the maximum time")
	}
	if hours := gadget.Field.Uint(values[tables.PublicHours]); hours != c.Hours() {
		return fail("hours: %d, but there are %d hours from start to end", hours, c.Hours())
	}
	p.Claim = c
	return p, nil
}
