package ledger

import (
	"errors"
	"fmt"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/field"
)

// Publics are the public values: what a proof states, but for the variant.
type Publics struct {
	Before gadget.Digest `json:"before"`           // root of the accounts before the list
	After  gadget.Digest `json:"after"`            // and after it
	List   gadget.Digest `json:"list"`             // ListDigest
	Count  uint32        `json:"count"`            // transactions
	Fees   gadget.U128   `json:"fees"`             // in all
	Height uint64        `json:"height,omitempty"` // only of a block
	Chain  uint64        `json:"chain"`

	Segment Segment `json:"segment,omitzero"` // only of a segment, whose Fees have those that it carries
}

// PublicTable is the table that holds all public values; the others have none.
const PublicTable = tables.TableAccess

// PublicField is a named run of public values.
type PublicField = tables.PublicField

// PublicFields lists the public values of PublicTable, in order.
func (f *Family) PublicFields() []PublicField {
	return tables.LedgerSize{Block: f.Block}.PublicFields()
}

// PublicFields is the family's, and what a segment has beyond them.
func (v Variant) PublicFields() []PublicField { return v.size().PublicFields() }

// ErrPublics is wrapped by every error about public values.
var ErrPublics = errors.New("ledger: invalid public values")

// Encode lays p out as the public values of PublicTable.
func (f *Family) Encode(p *Publics) []field.Elem { return encode(f.PublicFields(), p) }

func encode(fields []PublicField, p *Publics) []field.Elem {
	carried, last := gadget.LimbsOfU128(p.Segment.Carried), field.Elem(0)
	if p.Segment.Last {
		last = gadget.Field.One()
	}
	fees, height, chain := gadget.LimbsOfU128(p.Fees), gadget.LimbsOfU64(p.Height), gadget.LimbsOfU64(p.Chain)
	values := map[string][]field.Elem{
		tables.Before: p.Before[:], tables.After: p.After[:], tables.List: p.List[:],
		tables.Count: {gadget.Field.FromUint(uint64(p.Count))},
		tables.Fees:  fees[:], tables.Height: height[:], tables.Chain: chain[:],
		tables.Prior: p.Segment.Prior[:], tables.Carried: carried[:], tables.Last: {last},
	}
	var out []field.Elem
	for _, part := range fields {
		out = append(out, values[part.Name][:part.Elements]...)
	}
	return out
}

// Lists is the family's Lists for the version of v.
func (v Variant) Lists(p *Publics) [][]field.Elem {
	lists := make([][]field.Elem, v.size().Tables())
	lists[PublicTable] = encode(v.PublicFields(), p)
	return lists
}

// DecodePublics reads what Encode wrote. It refuses values that no Publics encodes to.
func (f *Family) DecodePublics(values []field.Elem) (Publics, error) {
	return decode(f.PublicFields(), values)
}

func decode(fields []PublicField, values []field.Elem) (p Publics, err error) {
	if want := len(encode(fields, &p)); len(values) != want {
		return p, fmt.Errorf("%w: %d elements, want %d", ErrPublics, len(values), want)
	}
	for i, e := range values {
		if uint32(e) >= gadget.Field.Modulus() {
			return p, fmt.Errorf("%w: element %d is not below the modulus", ErrPublics, i)
		}
	}
	for _, part := range fields {
		var limbs [gadget.LimbsU128]field.Elem
		copy(limbs[:], values[:part.Elements])
		values = values[part.Elements:]
		integer, ok := gadget.U128OfLimbs(limbs[:])
		switch part.Name {
		case tables.Before:
			p.Before, ok = limbs, true
		case tables.After:
			p.After, ok = limbs, true
		case tables.List:
			p.List, ok = limbs, true
		case tables.Count:
			p.Count, ok = gadget.Field.Uint(limbs[0]), true
		case tables.Fees:
			p.Fees = integer
		case tables.Height:
			p.Height = integer.Lo
		case tables.Prior:
			p.Segment.Prior, ok = limbs, true
		case tables.Carried:
			p.Segment.Carried = integer
		case tables.Last:
			if p.Segment.Last = limbs[0] != 0; p.Segment.Last && limbs[0] != gadget.Field.One() {
				return Publics{}, fmt.Errorf("%w: last: the value must be 0 or 1", ErrPublics)
			}
		case tables.Chain:
			p.Chain = integer.Lo
		}
		if !ok {
			return Publics{}, fmt.Errorf("%w: %s: a limb is not below 2^16", ErrPublics, part.Name)
		}
	}
	return p, nil
}

// DecodePublics reads what Lists wrote of a list that v takes. Only it reads those of a segment.
func (v Variant) DecodePublics(values []field.Elem) (Publics, error) {
	p, err := decode(v.PublicFields(), values)
	switch {
	case err != nil:
		return Publics{}, err
	case p.Count > uint32(v.Transactions), !v.family.Block && p.Count != uint32(v.Transactions):
		return Publics{}, fmt.Errorf("%w: count: %d transactions, but %s supports %d", ErrPublics, p.Count, v.Name, v.Transactions)
	}
	return p, nil
}
