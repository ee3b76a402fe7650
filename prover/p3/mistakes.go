package p3

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"rpp-node/prover/air"
	"rpp-node/prover/custom"
	"rpp-node/prover/internal/authoring"
)

// mistake is a use of a builder that gives a valid circuit, but probably not the circuit that its author meant.
type mistake struct {
	table int
	site  authoring.Site
	text  string // the problem and its remedy
	// unprovable says that the traces which the author has in mind may have no proof.
	unprovable bool
}

// The texts of the mistakes.
const (
	foreignExpression = "an expression of another table's builder stands for this table's own columns; tables can share values only through a bus"
	foreignCondition  = "the enclosing When or If belongs to another table's builder, and does not apply here; call it on this builder, or move this call out"
	ignoredCondition  = "When does not apply to a message, so it counts on every row; use If, with a column of zeros and ones"
	scaledSelector    = "First, Last and Transition need not be 1 on their rows, so Not and sums do not work with them; " +
		"use them only as conditions of When, or use a column of zeros and ones"
	selectorInMessage = "a message depends on First, Last or Transition, which need not be 1 on their rows; use a column of zeros and ones"
	noRow             = "the selectors of a constraint exclude each other, so it applies to no row; do not nest them"
	unreadPublic      = "no constraint or message reads public value %d%s on any row, so any value can be proved; constrain it, or declare it with BindPublic"
	unboundPeriodic   = "a proof is not bound to the periodic values of its statement, so a prover that chooses them can prove a false claim; " +
		"use FixedPeriodic, or set Config.Strict for both the prover and the verifier"
	oneSidedBus = "nothing %s the messages of bus %q; check the name of the bus, and pass all its tables to Compile"
	revealedBus = "even a hiding proof lets anyone confirm a guess of the messages on bus %q; set Config.BlindBuses"
)

// report logs or refuses the mistakes. A line that repeats its mistake, as in a loop, is reported once.
func (c *compiled) report(mistakes []mistake) error {
	var refusals []error
	seen := map[string]bool{}
	for _, m := range mistakes {
		described := atSite(fmt.Errorf("%s: %s", c.written.TableLabel(m.table), m.text), m.site)
		if seen[described.Error()] {
			continue
		}
		seen[described.Error()] = true
		refusal := fmt.Errorf("%w: %w", air.ErrCircuit, described)
		if c.config.Strict {
			refusals = append(refusals, refusal)
			continue
		}
		cmp.Or(c.config.Logger, slog.Default()).Warn("p3: " + described.Error())
		if m.unprovable && c.unprovable == nil {
			c.unprovable = refusal
		}
	}
	return errors.Join(refusals...)
}

func (c *compiled) findMistakes() (found []mistake) {
	var graphs []*graph
	for i := range c.written.Tables {
		g := newGraph(c.written.Field, &c.written.Tables[i], c.notes[i].Periodic)
		graphs = append(graphs, g)
		found = slices.Concat(found, c.builderMistakes(i), c.conditionMistakes(i, g), c.statementMistakes(i, g))
	}
	return append(found, c.busMistakes(graphs)...)
}

// builderMistakes finds the calls that mix two builders.
func (c *compiled) builderMistakes(table int) (found []mistake) {
	notes := &c.notes[table]
	for _, site := range notes.Foreign {
		found = append(found, mistake{table: table, site: site, text: foreignExpression})
	}
	outer := countConditions(notes.Created)
	seen := map[authoring.Site]bool{}
	for _, call := range slices.Concat(notes.Constraints, notes.Lookups) {
		if !seen[call.Site] && countConditions(call.Site) > outer+len(call.Conditions) {
			found = append(found, mistake{table: table, site: call.Site, text: foreignCondition})
		}
		seen[call.Site] = true
	}
	return found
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

// conditionMistakes finds the constraints and messages that apply to other rows than their conditions say.
func (c *compiled) conditionMistakes(table int, g *graph) (found []mistake) {
	notes := &c.notes[table]
	for k, id := range g.table.Constraints {
		site := siteOf(notes.Constraints, k)
		if g.needsUnitSelectors(id) {
			found = append(found, mistake{table: table, site: site, text: scaledSelector, unprovable: true})
		} else if g.selectsNoRow(id) {
			found = append(found, mistake{table: table, site: site, text: noRow})
		}
	}
	for k, call := range notes.Lookups {
		for _, message := range g.table.Lookups[k].Tuples {
			if g.hasSelector(message.Count) || slices.ContainsFunc(message.Fields, g.hasSelector) {
				found = append(found, mistake{table: table, site: call.Site, text: selectorInMessage, unprovable: true})
			} else if !g.vanishesWith(message.Count, call.Conditions) {
				found = append(found, mistake{table: table, site: call.Site, text: ignoredCondition, unprovable: true})
			}
		}
	}
	return found
}

// statementMistakes finds the parts of a statement about which a proof shows nothing.
func (c *compiled) statementMistakes(table int, g *graph) (found []mistake) {
	notes := &c.notes[table]
	if unread := g.unreadPublics(notes.Bound); len(unread) > 0 {
		var others string
		if len(unread) > 1 {
			others = fmt.Sprintf(" (and %d more)", len(unread)-1)
		}
		found = append(found, mistake{table: table, site: notes.Created, text: fmt.Sprintf(unreadPublic, unread[0], others)})
	}
	if variable := c.variablePeriodic(table); len(variable) > 0 && !c.config.Strict {
		found = append(found, mistake{table: table, site: cmp.Or(notes.Periodic[variable[0]].Site, notes.Created), text: unboundPeriodic})
	}
	return found
}

// busMistakes finds the buses that have only one side, and the first bus that a hiding proof reveals.
func (c *compiled) busMistakes(graphs []*graph) (found []mistake) {
	var buses []string
	firstUse := map[string]mistake{}
	counts := map[string]signs{}
	for i, g := range graphs {
		for k, l := range g.table.Lookups {
			if l.Kind == air.Local {
				continue
			}
			if _, known := firstUse[l.Bus]; !known {
				buses = append(buses, l.Bus)
				firstUse[l.Bus] = mistake{table: i, site: siteOf(c.notes[i].Lookups, k)}
			}
			counts[l.Bus] |= g.signs[l.Tuples[0].Count]
		}
	}
	missingSide := map[signs]string{positive: "receives or provides", negative: "sends"}
	for _, bus := range buses {
		if missing, oneSided := missingSide[counts[bus]]; oneSided {
			m := firstUse[bus]
			m.text = fmt.Sprintf(oneSidedBus, missing, bus)
			m.unprovable = true
			found = append(found, m)
		}
	}
	if revealed := custom.RevealedBuses(c.tables); c.config.Hiding && len(revealed) > 0 {
		m := firstUse[revealed[0]]
		m.text = fmt.Sprintf(revealedBus, revealed[0])
		found = append(found, m)
	}
	return found
}

// siteOf returns the site of a call, which is unknown if the builder has recorded none.
func siteOf(calls []authoring.Call, i int) authoring.Site {
	if i >= len(calls) {
		return authoring.Site{}
	}
	return calls[i].Site
}

// atSite adds a source line to the text of an error, if the line is known.
func atSite(err error, site authoring.Site) error {
	if line := site.Line(); line != "" {
		return fmt.Errorf("%w (%s)", err, line)
	}
	return err
}
