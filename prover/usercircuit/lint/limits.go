package lint

import (
	"cmp"

	"rpp-node/prover/field"
)

// docs/reference/circuit-checks.md lists these limits, and what follows when one of them is reached.

// The limits of work count the evaluations of single nodes. All tables share sharedWork, which takes a second or two.
// Each stage of a table adds work in proportion to the table's size.
const (
	sharedWork   = 1 << 28
	workPerNode  = 256
	workPerValue = 64
	// workPerEntry is the price of an access to a map.
	workPerEntry = 32
	// reserveFactor scales a table's allowance for the reserve, whose analyses use maps.
	reserveFactor = 8
)

// trials is the number of points at which a polynomial must vanish to count as zero.
const trials = 2

// An expression is small if it is within these limits. The others are left to the search by classes.
const (
	maxSmallNodes = 1024
	maxSmallCells = 64
	// maxProductNodes bounds the nodes of a product that is split into factors.
	maxProductNodes = 256
)

// The limits of a proof by enumeration. Beyond them, a search looks for an example instead.
const (
	maxProofCells   = 8
	maxProofClasses = 256
)

// maxWindowCells bounds the cells to which a search gives values.
const maxWindowCells = 96

// searchLimits bound a search for the values of one expression.
type searchLimits struct {
	factors         int // whose roots are tried for one cell
	rowSteps, steps int
}

var (
	// A search by cells that reaches a limit is followed by a search by classes.
	cellLimits  = searchLimits{factors: 6, rowSteps: 1 << 14, steps: 1 << 17}
	classLimits = searchLimits{factors: 64, rowSteps: 1 << 18, steps: 1 << 20}
)

const (
	mistakeMayHide = "a mistake there would not be reported"
	checkSmaller   = "check a smaller instance, with fewer rows, constraints or messages, or review it by hand; then mark this as intended"
)

var (
	missingPreprocessed = mistake{
		NotChecked, Warning, "the preprocessed values are missing, so the guards and counts that depend on them are not checked",
		mistakeMayHide, "check the prover's definition, which has the values",
	}
	missingPeriodic = mistake{
		NotChecked, Warning, "periodic values come from a statement, without which the guards and counts that depend on them are not checked",
		mistakeMayHide, "pass a statement",
	}
	unfinishedTable = mistake{NotChecked, Warning, "the check of the table reached its limit of work", mistakeMayHide, checkSmaller}
	unfinishedBuses = mistake{NotChecked, Warning, "the check of the buses reached its limit of work", mistakeMayHide, checkSmaller}
	skippedBus      = mistake{NotChecked, Warning, "no work was left for the bus of {}", "a cancelled lookup would not be reported", checkSmaller}
	unfinishedCount = mistake{
		NotChecked, Warning, "the search for the values of a count of {} reached its limit", "a count that is always 0, or that exceeds its weight, would not be reported",
		"assert on every row that the count is a bit, or review its bounds by hand and mark this as intended",
	}
	unfinishedBranches = mistake{
		NotChecked, Warning, "the search for the sum of the flags of {} reached its limit", "branches that overlap would not be reported",
		"assert on every row that each flag and their sum are bits, or review them by hand and mark this as intended",
	}
	unfinishedGuard = mistake{
		NotChecked, Warning, "the guards of {} are too large for a proof, and the search found no row on which they are on", "it may apply to no row",
		"correct its guards, or mark this as intended if a trace that breaks it is refused",
	}
)

// budget bounds the work on a circuit.
type budget struct {
	left, spent int64
	// reserve pays for the analyses that follow where a first analysis has reached a limit or needs an explanation.
	// They cannot take work away from the first analyses.
	reserve *budget
}

func (b *budget) grant(work int64) { b.left = max(b.left, 0) + work }

// spend reports whether the budget covers some work.
func (b *budget) spend(work int) bool {
	b.left -= int64(work)
	b.spent += int64(work)
	return b.left >= 0
}

func (t *table) allowance() int64 {
	values := int64(len(t.preprocessed) / field.WordBytes)
	for _, column := range t.periodic {
		values += int64(len(column))
	}
	return workPerNode*int64(t.ownNodes+len(t.Constraints)) + workPerValue*values
}

// grant begins a stage of the check.
func (t *table) grant() {
	t.work.grant(t.allowance())
	if t.work.reserve == nil {
		t.work.reserve = &budget{left: sharedWork}
	}
	t.work.reserve.grant(reserveFactor * t.allowance())
}

// withReserve runs an analysis at the expense of the reserve, and reports whether the reserve has been enough.
func (t *table) withReserve(analyse func()) bool {
	own := t.work
	reserve := cmp.Or(own.reserve, own) // A caller may already work at its expense.
	t.work = reserve
	if reserve.left >= 0 {
		analyse()
	}
	t.work = own
	return reserve.left >= 0
}
