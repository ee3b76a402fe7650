package circuit

import (
	"errors"
	"fmt"

	"rpp-node/prover/field"
)

// The ways in which public values can be wrong, whatever proof comes with them.
var (
	// ErrPublics is wrapped where public values are no statement: a limb, an epoch, a slot
	// or a count is out of range. Constraints hold modulo p, and only between values in
	// range do they mean what the family's document says.
	ErrPublics = errors.New("malformed public values")
	// ErrChain is wrapped where they are of another chain than the proof is bound to.
	ErrChain = errors.New("the statement is for another chain")
)

// AnyChain is the chain identifier for development: proofs that are bound to it may be of
// any chain's statements.
const AnyChain = 0

// CheckPublics refuses public values, by table, that are no statement of the variant, or
// one about another chain than chainID, which the proof is or will be bound to. It comes
// before every proof that is asked for or judged.
func (v *Variant) CheckPublics(publics [][]field.Elem, chainID uint64) error {
	chain, err := v.statement(publics)
	if err != nil {
		return fmt.Errorf("%w of %s/%s: %w", ErrPublics, v.Family, v.Name, err)
	}
	if chain != nil && *chain != chainID && chainID != AnyChain {
		return fmt.Errorf("%w: the statement names chain %d, but its proof is bound to chain %d", ErrChain, *chain, chainID)
	}
	return nil
}

// only returns the values of the one table that has public values.
func only(publics [][]field.Elem, table, tables int) ([]field.Elem, error) {
	if len(publics) != tables {
		return nil, fmt.Errorf("%d tables, want %d", len(publics), tables)
	}
	for i, p := range publics {
		if i != table && len(p) > 0 {
			return nil, fmt.Errorf("table %d has %d values, want none", i, len(p))
		}
	}
	return publics[table], nil
}
