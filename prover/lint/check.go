package lint

import (
	"fmt"
	"slices"
	"strings"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// Options has what is known about a circuit besides its tables.
type Options struct {
	Author
	// Periodic has one period of each periodic column. It is nil, or has a nil column, where the values are unknown.
	Periodic air.Periodic
	// Preprocessed has the preprocessed values of a circuit whose tables lack them, as a definition file has them. It may be nil.
	Preprocessed []byte
	// LogHeights may be nil. It only decides whether the counts of a bus can add up to the modulus.
	LogHeights []int
	Hiding     bool
}

// Check returns the findings of a validated circuit, ordered by table.
func Check(c *air.Circuit, o Options) Report {
	r := &reporter{circuit: c, author: o.Author, groups: map[group]int{}}
	work := &budget{left: sharedWork}
	values := o.Preprocessed
	var tables []*table
	for i := range c.Tables {
		preprocessed := field.Bytes(c.Tables[i].Prep)
		if size := field.WordBytes * c.Tables[i].PrepWidth * c.Tables[i].PrepHeight(); len(preprocessed) == 0 && size <= len(values) {
			preprocessed, values = values[:size], values[size:]
		}
		t := newTable(c, i, preprocessed, o.Periodic.Of(i), work)
		t.check(r)
		tables = append(tables, t)
	}
	checkBuses(r, tables, &o, work)
	advise(r, tables)
	return r.finish()
}

func (t *table) check(r *reporter) {
	t.checkSelectors(r)
	t.work.grant(t.allowance())
	t.collectMessages()
	excluded := t.excludedConstraints()
	complete := t.work.left >= 0

	t.work.grant(t.allowance())
	complete = t.checkRows(r, excluded) && complete

	t.work.grant(t.allowance())
	t.measureCounts()
	t.checkBranches(r)
	complete = complete && t.work.left >= 0

	if t.PrepWidth > 0 && len(t.preprocessed) == 0 {
		r.skip(missingPreprocessed, t.at(PreprocessedColumn, 0))
	}
	for k := range t.Periodic {
		if t.periodic == nil || t.periodic[k] == nil {
			r.skip(missingPeriodic, t.at(PeriodicColumn, k))
			break
		}
	}
	if !complete {
		r.skip(unfinishedTable, t.at(WholeTable, 0))
	}
}

const (
	mistakeMayHide = "a mistake there would not be reported"
	checkInParts   = "check the parts of the circuit separately, and then mark this as intended"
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
	unfinishedTable = mistake{NotChecked, Warning, "the check of the table reached its limit of work", mistakeMayHide, checkInParts}
	unfinishedBuses = mistake{NotChecked, Warning, "the check of the buses reached its limit of work", mistakeMayHide, checkInParts}
)

// mistake describes a finding. The first "{}" in its problem stands for its items.
type mistake struct {
	code                     Code
	severity                 Severity
	problem, example, remedy string
}

// advisory is the severity of a mistake that is reported as a warning with Finding.Advisory.
const advisory Severity = "advisory"

// group is equal for the places that share a finding.
type group struct {
	mistake
	table int
	part  Part
	line  string
}

// reporter collects the findings.
type reporter struct {
	circuit *air.Circuit
	author  Author
	groups  map[group]int // the position of each finding
	report  Report
}

func (r *reporter) allows(code Code, at Place) bool {
	return r.author.Allows != nil && r.author.Allows(code, at)
}

func (r *reporter) add(m mistake, at Place) {
	if r.allows(m.code, at) {
		return
	}
	key := group{mistake: m, table: at.Table, part: at.Part}
	if r.author.Line != nil {
		key.line = r.author.Line(at)
	}
	if key.line != "" {
		key.example = "" // One example is enough for a line that runs in a loop.
	}
	position, known := r.groups[key]
	if !known {
		position = len(r.report.Findings)
		r.groups[key] = position
		r.report.Findings = append(r.report.Findings, Finding{
			Code: m.code, Severity: m.severity, Table: at.Table, TableName: r.circuit.Tables[at.Table].Name, Part: at.Part, Line: key.line,
			Problem: m.problem, Example: m.example, Remedy: m.remedy,
		})
	}
	f := &r.report.Findings[position]
	f.Indexes = append(f.Indexes, at.Index)
}

// skip notes a part of the circuit that could not be examined in full.
func (r *reporter) skip(m mistake, at Place) {
	if r.author.WantsAll && !r.allows(m.code, at) {
		r.add(m, at)
		return
	}
	r.report.Unchecked = append(r.report.Unchecked, fmt.Sprintf("In %s, %s.", r.circuit.TableLabel(at.Table), m.problem))
}

func (r *reporter) finish() Report {
	findings := append([]Finding{}, r.report.Findings...)
	for i := range findings {
		f := &findings[i]
		if f.Severity == advisory {
			f.Severity, f.Advisory = Warning, true
		}
		slices.Sort(f.Indexes)
		f.Indexes = slices.Compact(f.Indexes)
		f.Problem = strings.Replace(f.Problem, "{}", f.Items(), 1)
	}
	slices.SortStableFunc(findings, func(a, b Finding) int { return a.Table - b.Table })
	return Report{Findings: findings, Unchecked: r.report.Unchecked}
}

// These limits count the evaluations of single nodes. All tables share sharedWork, which takes a second or two.
// Each stage of a table adds work in proportion to the table's size.
const (
	sharedWork   = 1 << 28
	workPerNode  = 256
	workPerValue = 64
)

// budget bounds the work on a circuit.
type budget struct{ left int64 }

func (b *budget) grant(work int64) { b.left = max(b.left, 0) + work }

// spend reports whether the budget covers some work.
func (b *budget) spend(work int) bool {
	b.left -= int64(work)
	return b.left >= 0
}

func (t *table) allowance() int64 {
	values := int64(len(t.preprocessed) / field.WordBytes)
	for _, column := range t.periodic {
		values += int64(len(column))
	}
	return workPerNode*int64(len(t.Nodes)+len(t.Constraints)) + workPerValue*values
}
