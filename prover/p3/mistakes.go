package p3

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/internal/authoring"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/lint"
)

// Finding is a use of a builder that gives a valid circuit, but probably not the circuit that its author meant.
// docs/reference/circuit-checks.md explains the codes. Compile refuses every finding, except the warnings in Config.Tolerate.
type Finding = lint.Finding

// Findings returns the warnings that Compile has tolerated and logged. [air.Builder.Allow] removes the findings that
// are intended.
func (c *Circuit) Findings() ([]Finding, error) {
	circuit, done, err := c.open()
	if err != nil {
		return nil, err
	}
	defer done()
	findings := slices.Clone(circuit.findings)
	for i := range findings {
		findings[i].Indexes = slices.Clone(findings[i].Indexes)
	}
	return findings, nil
}

// reportMistakes logs the findings, but returns those that the configuration refuses.
func (c *compiled) reportMistakes() error {
	if err := c.checkAllowances(); err != nil {
		return err
	}
	report := c.findMistakes()
	c.findings = report.Findings
	logger := cmp.Or(c.config.Logger, slog.Default())
	var refusals []error
	for _, f := range report.Findings {
		if !c.config.tolerates(f) {
			refusals = append(refusals, fmt.Errorf("%w: %s", air.ErrCircuit, f))
		} else {
			logger.Warn("p3: " + f.String())
		}
	}
	for _, sentence := range report.Unchecked {
		logger.Debug("p3: " + sentence)
	}
	return errors.Join(refusals...)
}

func (c *compiled) findMistakes() lint.Report {
	lines := map[authoring.Site]string{}
	silent := map[lint.Place]bool{} // the places that apply to no row
	report := lint.Check(c.tables, lint.Options{
		Periodic:        c.fixedPeriodic(),
		Hiding:          c.config.Hiding,
		ExtensionDegree: extensionDegree,
		Author: lint.Author{
			WantsAll: true,
			Allows: func(code lint.Code, at lint.Place) bool {
				if code == lint.NoRow {
					silent[at] = true
				}
				isWeakness := weakness.Of(weakness.Name(code)) != 0 // checkSecurity refuses these.
				return isWeakness || c.allows(code, at)
			},
			Line: func(at lint.Place) string {
				site := c.siteAt(at)
				if _, known := lines[site]; !known {
					lines[site] = site.Line()
				}
				return lines[site]
			},
		},
	})
	for i := range c.written.Tables {
		report.Findings = append(report.Findings, c.callMistakes(i, silent)...)
	}
	// The warnings about a line that has an error are usually its consequences.
	refused := map[string]bool{}
	for _, f := range report.Findings {
		refused[f.Line] = refused[f.Line] || f.Severity == lint.Error && f.Line != ""
	}
	report.Findings = slices.DeleteFunc(report.Findings, func(f Finding) bool { return f.Severity == lint.Warning && refused[f.Line] })
	slices.SortStableFunc(report.Findings, func(a, b Finding) int { return a.Table - b.Table })
	return report
}

func (c *compiled) checkAllowances() error {
	for i := range c.notes {
		for _, allowance := range c.notes[i].Allowances {
			if _, err := lint.ParseCode(allowance.Code); err != nil {
				return atSite(fmt.Errorf("%w: %s: %w", air.ErrCircuit, c.written.TableLabel(i), err), allowance.Site)
			}
		}
	}
	return nil
}

var leafOps = map[lint.Part]air.Op{
	lint.MainColumn: air.OpMain, lint.PreprocessedColumn: air.OpPrep, lint.PeriodicColumn: air.OpPeriodic, lint.PublicValue: air.OpPublic,
}

// allows reports whether the author has marked a finding as intended.
func (c *compiled) allows(code lint.Code, at lint.Place) bool {
	notes := &c.notes[at.Table]
	op, isLeaf := leafOps[at.Part]
	return slices.Contains(c.callAt(at).Allowed, string(code)) ||
		isLeaf && notes.AllowedLeaves[authoring.AllowedLeaf{Code: string(code), Op: uint8(op), Index: at.Index}] ||
		code == lint.NotChecked && at.Part == lint.PeriodicColumn || // Compile never has a statement.
		code == lint.UnreadPublic && slices.Contains(notes.Bound, at.Index) ||
		slices.ContainsFunc(notes.Allowances, func(a authoring.Allowance) bool { return a.WholeTable && a.Code == string(code) })
}

func (c *compiled) callAt(at lint.Place) authoring.Call {
	var calls []authoring.Call
	switch at.Part {
	case lint.Constraint:
		calls = c.notes[at.Table].Constraints
	case lint.Lookup:
		calls = c.notes[at.Table].Lookups
	}
	if at.Index >= len(calls) {
		return authoring.Call{}
	}
	return calls[at.Index]
}

// siteAt returns the call that has made a place. For most columns, that is the creation of the builder.
func (c *compiled) siteAt(at lint.Place) authoring.Site {
	notes := &c.notes[at.Table]
	if at.Part == lint.PeriodicColumn {
		return cmp.Or(notes.Periodic[at.Index].Site, notes.Created)
	}
	return cmp.Or(c.callAt(at).Site, notes.Created)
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
