package uptime

import (
	"errors"
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/uptime/internal/tables"
	"rpp-node/prover/circuit/witness"
)

// Family is the family's name.
const Family = "uptime"

// Variant is a size of the family's circuit.
type Variant struct {
	Name       string
	Windows    int // most windows of a proof; with one, it has exactly one
	Heartbeats int // most heartbeats of a window, one less than a power of two
}

// Batch reports whether a proof of v is of a list of windows.
func (v Variant) Batch() bool { return v.size().Batch() }

func (v Variant) size() tables.UptimeSize {
	return tables.UptimeSize{Windows: v.Windows, Rows: v.Heartbeats + 1}
}

// variants has no other sizes than these. The ones of three heartbeats are for tests and
// trials.
var variants = []Variant{
	{Name: "hour-3", Windows: 1, Heartbeats: 3},
	{Name: "hour", Windows: 1, Heartbeats: 15},
	{Name: "batch-2x3", Windows: 2, Heartbeats: 3},
	{Name: "batch-128x7", Windows: 128, Heartbeats: 7},
}

// Default is the variant of a validator who proves his own hours.
const Default = "hour"

// Largest sizes of any variant, which bound what decoders allocate.
const (
	maxWindows    = 128
	maxHeartbeats = 15
)

// Variants lists the variants, those of one window first.
func Variants() []Variant { return append([]Variant(nil), variants...) }

// ErrVariant is wrapped where a name is no variant's, or no variant fits.
var ErrVariant = errors.New("uptime: no such variant")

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
