package findings

import (
	"fmt"
	"io"
	"slices"

	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/custom"
	"rpp-node/prover/lint"
)

// Flags are the flags of `circuits inspect` that concern mistakes in a circuit.
type Flags struct {
	Check bool     `help:"Only list the findings, which are likely mistakes in the circuit, and exit with code 1 if there are any. Use it in CI."`
	Allow []string `placeholder:"CODE[:TABLE[:INDEX]]" help:"Omit the findings with this code, because they are intended. The numbers of a table and of an item in it narrow the rule. Repeat the flag for more rules."`
}

// Find checks a circuit, and omits the findings that the flags allow.
func (c *Flags) Find(s custom.Circuit, known custom.Knowledge) (lint.Report, error) {
	var rules []lint.Rule
	for _, text := range c.Allow {
		rule, err := lint.ParseRule(text)
		if err != nil {
			return lint.Report{}, exit.UsageError(fmt.Errorf("--allow: %w", err))
		}
		rules = append(rules, rule)
	}
	known.WantsAll = c.Check
	known.Allows = func(code lint.Code, at lint.Place) bool {
		return slices.ContainsFunc(rules, func(r lint.Rule) bool { return r.Matches(code, at) })
	}
	return s.Findings(known), nil
}

// Judge prints the result of --check, and returns an error if there are findings.
func Judge(w io.Writer, report lint.Report, asJSON bool) error {
	if !asJSON {
		Print(w, report)
	} else if err := output.WriteJSON(w, report); err != nil {
		return err
	}
	if len(report.Findings) == 0 {
		return nil
	}
	return fmt.Errorf("%w: correct the circuit, or pass --allow for each finding that is intended (docs/reference/circuit-checks.md)", exit.ErrFindings)
}

// Print begins each finding with SEVERITY[CODE], which the Rust crate reads. Names are quoted, so no other line does.
func Print(w io.Writer, report lint.Report) {
	if len(report.Findings) == 0 {
		fmt.Fprintln(w, "Findings: none")
	} else {
		fmt.Fprintf(w, "Findings: %d\n", len(report.Findings))
	}
	for _, f := range report.Findings {
		fmt.Fprintf(w, "%s[%s]: table %d (%q): %s.\n  Example: %s.\n  Remedy: %s.\n", f.Severity, f.Code, f.Table, f.TableName, f.Problem, f.Example, f.Remedy)
	}
	for _, sentence := range report.Unchecked {
		fmt.Fprintf(w, "Not checked: %s\n", sentence)
	}
}
