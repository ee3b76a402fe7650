package formats

import (
	"fmt"
	"strings"
)

// Row has the properties of one format.
type Row struct {
	// Name is the first release of Plonky3 with this format.
	Name string
	// Number names the format in a definition file.
	Number uint32
	// LogVersion is the version of a cluster's log from which all nodes read the format. It is 0 for the formats that
	// every release with users' circuits reads.
	LogVersion uint32

	// Separators says that each protocol begins its transcript with a domain separator, which describes its shape.
	// Otherwise the transcript begins with the sizes of the tables.
	Separators bool
	// SendsArities says that the proof contains the arity of each fold, and that the transcript absorbs the arities.
	SendsArities bool

	// Every format grinds before the folds and the queries. These properties add a proof of work, and its witness in the
	// proof, before the lookup challenges, before the out-of-domain point, and before the batching challenge.
	GrindsLookups, GrindsOutOfDomain, GrindsBatching bool
	// SqueezesBeforeGrinding is challenger.Config.SqueezeBeforeGrinding.
	SqueezesBeforeGrinding bool

	// MinLogBlowup is the log of the smallest blow-up that Plonky3 accepts.
	MinLogBlowup int
	// ConvertsTo06 says that Plonky3 0.6 has the same transcript, so that package format06 can convert a proof.
	ConvertsTo06 bool
	// ChecksMasks says that Plonky3's verifier refuses a hiding proof with a short table or too few random codewords.
	ChecksMasks bool
	// HidingNeedsCapability says that a hiding proof needs a worker with capability.Hiding07.
	HidingNeedsCapability bool
}

// table is indexed by system.Format.
var table = [...]Row{
	{
		Name:                  "0.7",
		Number:                7,
		SendsArities:          true,
		ConvertsTo06:          true,
		HidingNeedsCapability: true,
	},
	{
		Name:                   "0.8",
		Number:                 8,
		Separators:             true,
		GrindsLookups:          true,
		GrindsOutOfDomain:      true,
		GrindsBatching:         true,
		SqueezesBeforeGrinding: true,
		MinLogBlowup:           1,
		ChecksMasks:            true,
	},
}

// Count is the number of formats.
const Count = len(table)

var unknown = Row{Name: "unknown"}

// Known reports whether a system.Format has a row.
func Known[F ~uint8](f F) bool { return int(f) < len(table) }

// Of returns the row of a system.Format, which the caller must not change. The row of an unknown format has no
// properties, and the validation of a system refuses such a format.
func Of[F ~uint8](f F) *Row {
	if !Known(f) {
		return &unknown
	}
	return &table[f]
}

// OrFirst returns the row, or that of the first format if it is nil.
func OrFirst(r *Row) *Row {
	if r == nil {
		return &table[0]
	}
	return r
}

// ByNumber returns the system.Format that a definition file names.
func ByNumber[F ~uint8](number uint32) (F, error) {
	var known []string
	for i := range table {
		if table[i].Number == number {
			return F(i), nil
		}
		known = append(known, fmt.Sprint(table[i].Number))
	}
	last := len(known) - 1
	return 0, fmt.Errorf("the proof format is %d, but only %s and %s are known", number, strings.Join(known[:last], ", "), known[last])
}
