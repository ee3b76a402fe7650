package consensus

import (
	"errors"
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/witness"
)

// Family is the family's name.
const Family = "consensus"

// Variant is a size of the family's circuit.
type Variant struct {
	Name       string
	Validators int // a set has at most so many, and all may vote
	Witnesses  int // witness commitments, at most
	Reputation int // reputation roots, at most
}

func (v Variant) size() tables.ConsensusSize {
	return tables.ConsensusSize{Validators: v.Validators, Witnesses: v.Witnesses, Reputation: v.Reputation}
}

// variants has no other sizes than these. The first is for tests and trials.
var variants = []Variant{
	{Name: "validators-8", Validators: 8, Witnesses: 8, Reputation: 4},
	{Name: "validators-128", Validators: maxValidators, Witnesses: maxWitnesses, Reputation: maxReputation},
}

// Default is the variant that a chain needs.
const Default = "validators-128"

// Largest sizes of any variant, which bound what decoders allocate.
const (
	maxValidators = 128
	maxWitnesses  = 256
	maxReputation = 128
)

// Variants lists the variants, smaller ones first.
func Variants() []Variant { return append([]Variant(nil), variants...) }

// ErrVariant is wrapped where a name is no variant's, or no variant fits.
var ErrVariant = errors.New("consensus: no such variant")

// VariantByName returns the variant of that name.
func VariantByName(name string) (Variant, error) {
	v, err := witness.Variant(variants, func(v Variant) string { return v.Name }, name)
	if err != nil {
		return v, fmt.Errorf("%w: %w", ErrVariant, err)
	}
	return v, nil
}

// Circuit is the circuit of v, validated.
func Circuit(v Variant) *air.Circuit {
	return air.Must(tables.Circuit(Family+"/"+v.Name, v.size()))
}

// LogHeights lists the vectors of log2 heights that a proof of v may have, tables in the
// circuit's order. There is one: every honest trace of a variant has the same heights.
func LogHeights(v Variant) [][]int { return [][]int{v.size().LogHeights()} }
