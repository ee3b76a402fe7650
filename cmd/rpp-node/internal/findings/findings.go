package findings

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/custom"
	"rpp-node/prover/lint"
)

// Flags are the flags of `circuits inspect` that concern mistakes in a circuit.
type Flags struct {
	Check        bool     `help:"Only list the findings, which are likely mistakes in the circuit, and exit with code 1 if there are any besides advisory warnings. Use it in CI."`
	DenyWarnings bool     `help:"Like --check, but advisory warnings also give exit code 1."`
	Allow        []string `placeholder:"CODE[:TABLE[:INDEX]]" help:"Omit the findings with this code, because they are intended. The numbers of a table and of an item in it narrow the rule, and may be ranges, as in unread-public:0:0-511,600. Repeat the flag for more rules."`
}

// Checks reports whether the findings decide the exit code.
func (c *Flags) Checks() bool { return c.Check || c.DenyWarnings }

// Find checks a circuit, and omits the findings that the flags allow.
func (c *Flags) Find(s custom.Circuit, known custom.Knowledge) (lint.Report, error) {
	var rules []lint.Rule
	if len(c.Allow) > 0 {
		var err error
		rules, err = lint.ParseRules(strings.Join(c.Allow, ",")) // The parser of flags has split each list at its commas.
		if err != nil {
			return lint.Report{}, exit.UsageError(fmt.Errorf("--allow: %w", err))
		}
	}
	known.WantsAll = c.Checks()
	known.Allows = func(code lint.Code, at lint.Place) bool {
		return slices.ContainsFunc(rules, func(r lint.Rule) bool { return r.Matches(code, at) })
	}
	return s.Findings(known), nil
}

// Judge prints the result of --check, and returns an error if a finding fails the check.
func Judge(w io.Writer, report lint.Report, c *Flags, asJSON bool) error {
	var failing, advice []lint.Finding
	for _, f := range report.Findings {
		if f.Advisory && !c.DenyWarnings {
			advice = append(advice, f)
		} else {
			failing = append(failing, f)
		}
	}
	switch {
	case asJSON:
		if err := output.WriteJSON(w, report); err != nil {
			return err
		}
	case len(advice) == 0:
		Print(w, report)
	case len(failing) > 0:
		Print(w, lint.Report{Findings: failing, Unchecked: report.Unchecked})
		printIndented(w, advice)
	default:
		// With exit code 0, released Rust crates demand that the text begins with "Findings: none".
		fmt.Fprintf(w, "Findings: none that fail the check, and %d advisory (--deny-warnings fails on those too)\n", len(report.Findings))
		printList(w, report)
	}
	if len(failing) == 0 {
		return nil
	}
	return fmt.Errorf("%w: correct the circuit, or pass --allow for each finding that is intended (docs/reference/circuit-checks.md)", exit.ErrFindings)
}

// printIndented lists advisory warnings so that the Rust crate does not count them among the causes of a failure.
func printIndented(w io.Writer, advice []lint.Finding) {
	var text strings.Builder
	printList(&text, lint.Report{Findings: advice})
	fmt.Fprintf(w, "Advisory warnings, which fail only with --deny-warnings: %d\n", len(advice))
	for line := range strings.Lines(text.String()) {
		fmt.Fprint(w, "  ", line)
	}
}

// Print prints the number of the findings, and their list.
func Print(w io.Writer, report lint.Report) {
	if len(report.Findings) == 0 {
		fmt.Fprintln(w, "Findings: none")
	} else {
		fmt.Fprintf(w, "Findings: %d\n", len(report.Findings))
	}
	printList(w, report)
}

// printList begins each finding with SEVERITY[CODE], and ends it with its rule. The Rust crate reads both.
// Names are quoted, so no other line begins like these.
func printList(w io.Writer, report lint.Report) {
	for _, f := range report.Findings {
		fmt.Fprintf(w, "%s[%s]: table %d (%q): %s.\n  Example: %s.\n  Remedy: %s.\n", f.Severity, f.Code, f.Table, f.TableName, f.Problem, f.Example, f.Remedy)
		fmt.Fprintf(w, "  If intended: --allow %s\n", f.Rule)
	}
	for _, sentence := range report.Unchecked {
		fmt.Fprintf(w, "Not checked: %s\n", sentence)
	}
}
