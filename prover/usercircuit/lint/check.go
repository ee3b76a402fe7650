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
	// ExtensionDegree is required with Hiding.
	ExtensionDegree int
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
	advise(r, tables, &o)
	return r.finish()
}

func (t *table) check(r *reporter) {
	t.checkSelectors(r)
	complete := t.checkRows(r)

	t.grant()
	t.measureCounts(r)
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

// mistake describes a finding. The first "{}" in its problem stands for its items.
type mistake struct {
	code                     Code
	severity                 Severity
	problem, example, remedy string
}

// group is equal for the places that share a finding.
type group struct {
	mistake
	table int
	part  Part
	line  string
	// isSentence says that the places share a sentence of Report.Unchecked instead.
	isSentence bool
}

// reporter collects the findings.
type reporter struct {
	circuit             *air.Circuit
	author              Author
	groups              map[group]int // the position of each finding in its list
	findings, unchecked []Finding
}

func (r *reporter) allows(code Code, at Place) bool {
	return r.author.Allows != nil && r.author.Allows(code, at)
}

func (r *reporter) add(m mistake, at Place) {
	if !r.allows(m.code, at) {
		r.collect(m, at, false)
	}
}

// addInstead adds a special case of another mistake. A rule for the general code allows it too.
func (r *reporter) addInstead(special, general mistake, at Place) {
	if !r.allows(general.code, at) {
		r.add(special, at)
	}
}

// skip notes a part of the circuit that could not be examined in full.
func (r *reporter) skip(m mistake, at Place) {
	r.collect(m, at, !r.author.WantsAll || r.allows(m.code, at))
}

func (r *reporter) collect(m mistake, at Place, isSentence bool) {
	key := group{mistake: m, table: at.Table, part: at.Part, isSentence: isSentence}
	list := &r.findings
	if isSentence {
		list = &r.unchecked
	} else if r.author.Line != nil {
		key.line = r.author.Line(at)
	}
	if key.line != "" {
		key.example = "" // One example is enough for a line that runs in a loop.
	}
	position, known := r.groups[key]
	if !known {
		position = len(*list)
		r.groups[key] = position
		*list = append(*list, Finding{
			Code: m.code, Severity: m.severity, Table: at.Table, TableName: r.circuit.Tables[at.Table].Name, Part: at.Part, Line: key.line,
			Problem: m.problem, Example: m.example, Remedy: m.remedy,
		})
	}
	f := &(*list)[position]
	f.Indexes = append(f.Indexes, at.Index)
}

func (r *reporter) finish() Report {
	report := Report{Findings: finishAll(r.findings)}
	for _, f := range finishAll(r.unchecked) {
		report.Unchecked = append(report.Unchecked, fmt.Sprintf("In %s, %s.", r.circuit.TableLabel(f.Table), f.Problem))
	}
	return report
}

func finishAll(collected []Finding) []Finding {
	findings := append([]Finding{}, collected...)
	for i := range findings {
		f := &findings[i]
		slices.Sort(f.Indexes)
		f.Indexes = slices.Compact(f.Indexes)
		f.Problem = strings.Replace(f.Problem, "{}", f.Items(), 1)
		f.Rule = FormatRule(f.Code, f.Table, f.Indexes)
	}
	slices.SortStableFunc(findings, func(a, b Finding) int { return a.Table - b.Table })
	return findings
}
