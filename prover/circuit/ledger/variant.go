package ledger

import (
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/circuit/witness"
)

// Family is a circuit family over this core. Immutable.
type Family struct {
	Name     string
	Format   string // of witnesses in JSON
	Magic    string // of witnesses in binary, eight bytes
	Block    bool   // lists are blocks: they have a height and a proposer
	Variants []Variant
	// Former are the variants in version 1, in which a new account may take any free slot.
	// New fills them in.
	Former []Variant
}

// Version is the version of the circuits of Variants.
const Version = 2

// Variant is a size of a family's circuit.
type Variant struct {
	Name         string
	Transactions int // that a list has at most, or, if lists are no blocks, exactly
	Version      uint32
	Segment      bool // its lists are parts of blocks; there is no version 1 of it
	family       *Family
}

// New makes a family of f, whose variants have a name and a size.
func New(f Family) *Family {
	f.Variants = slices.Clone(f.Variants)
	for i := range f.Variants {
		f.Variants[i].family, f.Variants[i].Version = &f, Version
	}
	f.Former = slices.DeleteFunc(slices.Clone(f.Variants), func(v Variant) bool { return v.Segment })
	for i := range f.Former {
		f.Former[i].Version = 1
	}
	return &f
}

// maxTransactions is the largest size of any variant. It bounds what decoders allocate.
const maxTransactions = 512

// ErrVariant is wrapped where a name is no variant's, or no variant fits.
var ErrVariant = errors.New("no such variant")

// Variant returns the variant of that name.
func (f *Family) Variant(name string) (Variant, error) {
	v, err := witness.Variant(f.Variants, func(v Variant) string { return v.Name }, name)
	if err != nil {
		return v, fmt.Errorf("%w: %s %w", ErrVariant, f.Name, err)
	}
	return v, nil
}

// appends says that a new account takes the next free slot.
func (v Variant) appends() bool { return v.Version > 1 }

func (v Variant) size() tables.LedgerSize {
	return tables.LedgerSize{Transactions: v.Transactions, Block: v.family.Block, Appends: v.appends(), Segment: v.Segment}
}

// Circuit is the circuit of v, validated.
func (v Variant) Circuit() *air.Circuit {
	return air.Must(tables.Circuit(v.family.Name+"/"+v.Name, v.size()))
}

// LogHeights lists the vectors of log2 heights that a proof of v may have, tables in the
// circuit's order. There is one: every honest trace of a variant has the same heights.
func (v Variant) LogHeights() [][]int { return [][]int{v.size().LogHeights()} }
