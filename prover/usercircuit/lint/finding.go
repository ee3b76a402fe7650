//width:any

package lint

import (
	"fmt"

	"rpp-node/prover/system/weakness"
)

// Code names a kind of finding. Codes never change, and are never reused.
type Code string

// The codes that Check reports.
const (
	NoRow               Code = "no-row"
	AlwaysTrue          Code = "always-true"
	UnreadPublic        Code = "unread-public"
	UnreadColumn        Code = "unread-column"
	SelectorAsNumber    Code = "selector-as-number"
	UnboundedCount      Code = "unbounded-count"
	CountAboveWeight    Code = "count-above-weight"
	CancelledLookup     Code = "cancelled-lookup"
	OverlappingBranches Code = "overlapping-branches"
	OneSidedBus         Code = "one-sided-bus"
	RevealedBus         Code = Code(weakness.RevealedBus)
	UnsoundLookup       Code = Code(weakness.UnsoundLookup)
	NotChecked          Code = "not-checked"
	UnusedByProgram     Code = "unused-by-program"
	UnconstrainedField  Code = "unconstrained-field"
	AlwaysSatisfiable   Code = "always-satisfiable"
	OptionalLookup      Code = "optional-lookup"
	OptionalPublic      Code = "optional-public"
	DuplicateConstraint Code = "duplicate-constraint"
	PaddingEntry        Code = "padding-entry"
)

// The codes of mistakes that only the calls of a Go builder show. Package p3 reports them.
const (
	ForeignExpression    Code = "foreign-expression"
	ForeignCondition     Code = "foreign-condition"
	IgnoredCondition     Code = "ignored-condition"
	ReplacedPreprocessed Code = "replaced-preprocessed"
	ReducedConstant      Code = "reduced-constant"
	DroppedByExtend      Code = "dropped-by-extend"
)

// Codes returns all codes.
func Codes() []Code {
	return []Code{
		NoRow, AlwaysTrue, UnreadPublic, UnreadColumn, SelectorAsNumber, UnboundedCount, CountAboveWeight, CancelledLookup,
		OverlappingBranches, OneSidedBus, RevealedBus, UnsoundLookup, NotChecked, UnusedByProgram,
		UnconstrainedField, AlwaysSatisfiable, OptionalLookup, OptionalPublic, DuplicateConstraint, PaddingEntry,
		ForeignExpression, ForeignCondition, IgnoredCondition, ReplacedPreprocessed, ReducedConstant, DroppedByExtend,
	}
}

// Severity says whether a correct circuit can have a finding.
type Severity string

// p3.Compile never tolerates an Error. A Warning may be intended, or may be a false alarm.
const (
	Error   Severity = "error"
	Warning Severity = "warning"
)

// Part is a list of a table, in which a finding has its place.
type Part string

// The parts of a table. A finding about a WholeTable has the index 0.
const (
	Constraint         Part = "constraint"
	Lookup             Part = "lookup"
	MainColumn         Part = "main column"
	PreprocessedColumn Part = "preprocessed column"
	PeriodicColumn     Part = "periodic column"
	PublicValue        Part = "public value"
	WholeTable         Part = "table"
)

// Place is one item of a table.
type Place struct {
	Table int
	Part  Part
	Index int
}

// Finding is one mistake, which may occur at several indexes of one part of a table.
type Finding struct {
	Code      Code     `json:"code"`
	Severity  Severity `json:"severity"`
	Table     int      `json:"table"`
	TableName string   `json:"table_name"`
	Part      Part     `json:"part"`
	Indexes   []int    `json:"indexes"`
	// Rule allows these indexes, in the form that ParseRule reads. It is empty if no such rule applies to the finding.
	Rule string `json:"rule,omitempty"`
	// Line is the place in a Go program, such as "main.go:12", if it is known.
	Line string `json:"line,omitempty"`
	// Problem, Example and Remedy are clauses for people, whose words may change. Example shows what the mistake permits.
	Problem string `json:"problem"`
	Example string `json:"example"`
	Remedy  string `json:"remedy"`
}

// String returns the finding as one line.
func (f Finding) String() string {
	text := fmt.Sprintf("%s[%s]: table %d (%q): %s; %s; %s", f.Severity, f.Code, f.Table, f.TableName, f.Problem, f.Example, f.Remedy)
	if f.Line != "" {
		text += " (" + f.Line + ")"
	}
	return text
}

// Items names all items of a finding, such as "constraint 3 (4 in all: 3-5,9)".
func (f Finding) Items() string {
	text := fmt.Sprintf("%s %d", f.Part, f.Indexes[0])
	if len(f.Indexes) == 1 {
		return text
	}
	return fmt.Sprintf("%s (%d in all: %s)", text, len(f.Indexes), formatRanges(f.Indexes))
}

// Report is the result of Check.
type Report struct {
	Findings []Finding `json:"findings"`
	// Unchecked has a sentence for each part of the circuit that could not be examined in full, unless that is a finding.
	Unchecked []string `json:"unchecked,omitempty"`
}

// Author has what the author of a circuit knows beyond its definition. Both functions may be nil.
type Author struct {
	// Allows reports whether a finding is intended. The report omits it then.
	Allows func(Code, Place) bool
	// Line returns the source line of a place, or "".
	Line func(Place) string
	// WantsAll makes a finding of each part of the circuit that could not be examined in full, so that it cannot pass unnoticed.
	WantsAll bool
}
