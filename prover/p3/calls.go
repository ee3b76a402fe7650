package p3

import (
	"fmt"
	"slices"
	"strings"

	"rpp-node/prover/air"
	"rpp-node/prover/internal/authoring"
	"rpp-node/prover/usercircuit/lint"
)

// These are the mistakes that only the calls of a builder show.
var (
	foreignExpression = Finding{
		Code: lint.ForeignExpression, Severity: lint.Error, Problem: "an expression of another table's builder stands for this table's own columns",
		Example: "the other table's cells stay unconstrained", Remedy: "tables can share values only through a bus",
	}
	foreignCondition = Finding{
		Code: lint.ForeignCondition, Severity: lint.Error, Problem: "the enclosing When or If belongs to another table's builder, and does not apply here",
		Example: "the call holds on every row", Remedy: "call it on this builder, or move this call out",
	}
	ignoredCondition = Finding{
		Code: lint.IgnoredCondition, Severity: lint.Error, Problem: "When does not apply to a message, so it counts on every row",
		Example: "an inactive row can provide a false entry", Remedy: "use If, with a column of zeros and ones",
	}
	replacedPreprocessed = Finding{
		Code: lint.ReplacedPreprocessed, Severity: lint.Warning, Problem: "SetPreprocessed replaces the preprocessed columns that the table already has",
		Example: "a constraint that was written for the first values reads the new ones", Remedy: "pass all preprocessed columns in one call",
	}
	reducedConstant = Finding{
		Code: lint.ReducedConstant, Severity: lint.Warning, Problem: "a constant is not below the modulus",
		Remedy: "split large numbers into limbs; if you mean the remainder, use Elem with Field.FromUint",
	}
	droppedByExtend = Finding{
		Code: lint.DroppedByExtend, Severity: lint.Warning, Example: "a trace that the original table refuses can have a valid proof", Remedy: "call Inherit",
	}
)

// callFindings collects the findings of one builder. A line that repeats its mistake, as in a loop, has one finding.
type callFindings struct {
	*compiled
	table     int
	found     []Finding
	positions map[[2]string]int // by code and line
}

// callMistakes returns the findings about the calls of a builder. silent marks the lookups that send nothing.
func (c *compiled) callMistakes(table int, silent map[lint.Place]bool) []Finding {
	f := &callFindings{compiled: c, table: table, positions: map[[2]string]int{}}
	notes := &c.notes[table]
	for _, site := range notes.Foreign {
		f.add(foreignExpression, lint.WholeTable, 0, authoring.Call{Site: site})
	}
	f.findForeignConditions(lint.Constraint, notes.Constraints)
	f.findForeignConditions(lint.Lookup, notes.Lookups)
	f.findIgnoredConditions(silent)
	for _, call := range notes.Replacements {
		f.add(replacedPreprocessed, lint.WholeTable, 0, call)
	}
	for _, constant := range notes.LargeConstants {
		finding := reducedConstant
		finding.Example = fmt.Sprintf("a cell that equals %d passes for %d", constant.Value%uint64(c.written.Field.Modulus()), constant.Value)
		f.add(finding, lint.WholeTable, 0, constant.Call)
	}
	f.findDropped()
	return f.found
}

func (f *callFindings) add(finding Finding, part lint.Part, index int, call authoring.Call) {
	if slices.Contains(call.Allowed, string(finding.Code)) || f.allows(finding.Code, lint.Place{Table: f.table, Part: part, Index: index}) {
		return
	}
	finding.Line = call.Site.Line()
	key := [2]string{string(finding.Code), finding.Line}
	position, known := f.positions[key]
	if !known {
		finding.Table, finding.TableName, finding.Part, finding.Indexes = f.table, f.written.Tables[f.table].Name, part, []int{index}
		f.positions[key] = len(f.found)
		f.found = append(f.found, finding)
		return
	}
	if first := &f.found[position]; first.Part == part && first.Indexes[len(first.Indexes)-1] != index {
		first.Indexes = append(first.Indexes, index)
	}
}

func (f *callFindings) findForeignConditions(part lint.Part, calls []authoring.Call) {
	outer := countConditions(f.notes[f.table].Created)
	seen := map[authoring.Site]bool{}
	for k, call := range calls {
		if !seen[call.Site] && countConditions(call.Site) > outer+len(call.Conditions) {
			f.add(foreignCondition, part, k, call)
		}
		seen[call.Site] = true
	}
}

// countConditions counts the calls of When, on any builder, that enclose a site. If also calls When.
func countConditions(site authoring.Site) (count int) {
	for frame := range site.Frames() {
		if strings.HasSuffix(frame.Function, "/air.(*Builder).When") {
			count++
		}
	}
	return count
}

func (f *callFindings) findIgnoredConditions(silent map[lint.Place]bool) {
	t := &f.written.Tables[f.table]
	for k, call := range f.notes[f.table].Lookups {
		ignores := func(message air.Tuple) bool { return !vanishesWith(t, message.Count, call.Conditions) }
		if !silent[lint.Place{Table: f.table, Part: lint.Lookup, Index: k}] && slices.ContainsFunc(t.Lookups[k].Tuples, ignores) {
			f.add(ignoredCondition, lint.Lookup, k, call)
		}
	}
}

// vanishesWith reports whether a count is zero wherever one of the conditions is, because it has all their factors.
// A negative condition belongs to another table.
func vanishesWith(t *air.Table, count air.NodeID, conditions []int32) bool {
	own := lint.Factors(t, int32(count))
	for _, condition := range conditions {
		if condition < 0 {
			return false
		}
		for _, factor := range lint.Factors(t, condition) {
			if !slices.Contains(own, factor) {
				return false
			}
		}
	}
	return true
}

// findDropped compares a table with the one that it extends. A constraint or a message may have got new guards.
func (f *callFindings) findDropped() {
	t, notes := &f.written.Tables[f.table], &f.notes[f.table]
	if len(notes.BaseConstraints)+len(notes.BaseMessages) == 0 {
		return
	}
	asserted := make([]bool, len(t.Nodes))
	for _, id := range t.Constraints {
		asserted[id] = true
	}
	for id, n := range slices.Backward(t.Nodes) {
		if asserted[id] && n.Op == air.OpMul {
			asserted[n.A], asserted[n.B] = true, true
		}
	}
	sent := map[string]bool{}
	for _, l := range t.Lookups {
		for _, message := range l.Tuples {
			sent[fmt.Sprintf("%q %d", l.Bus, message.Fields)] = true
		}
	}
	var constraints, messages int
	for _, id := range notes.BaseConstraints {
		if !asserted[id] {
			constraints++
		}
	}
	for _, message := range notes.BaseMessages {
		if !sent[fmt.Sprintf("%q %d", message.Bus, message.Fields)] {
			messages++
		}
	}
	if constraints+messages > 0 {
		finding := droppedByExtend
		finding.Problem = fmt.Sprintf("Extend has dropped %d of the constraints and %d of the messages of the original table", constraints, messages)
		f.add(finding, lint.WholeTable, 0, authoring.Call{Site: notes.Created})
	}
}
