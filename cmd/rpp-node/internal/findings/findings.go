package findings

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/lint"
)

// Flags are the flags of `circuits inspect` that concern mistakes in a circuit.
type Flags struct {
	Check        bool     `help:"Only list the findings, which are the weaknesses of the circuit and its likely mistakes, and exit with code 1 if there are any. Use it in CI."`
	DenyWarnings bool     `help:"The same as --check."`
	Allow        []string `placeholder:"CODE[:TABLE[:INDEX]]" help:"Omit the findings with this code, because they are intended. The numbers of a table and of an item in it narrow the rule, and may be ranges, as in unread-public:0:0-511,600. Repeat the flag for more rules."`
	Floor        float64  `name:"security-floor" default:"100" help:"Minimum proven bits of security; fewer are the finding low-security. Default: 100."`
	cli.WeaknessFlags
}

// Checks reports whether the findings decide the exit code.
func (c *Flags) Checks() bool { return c.Check || c.DenyWarnings }

// rules reads --allow and --accept-weakness.
func (c *Flags) rules() ([]lint.Rule, error) {
	accepted, err := c.Accepted()
	texts := slices.Concat(c.Allow, accepted.Strings())
	if err != nil || len(texts) == 0 {
		return nil, err
	}
	rules, err := lint.ParseRules(strings.Join(texts, ",")) // The parser of flags has split each list at its commas.
	if err != nil {
		return nil, exit.UsageError(fmt.Errorf("--allow: %w", err))
	}
	return rules, nil
}

// Find checks a circuit, and omits the findings that the flags allow. st is the user's statement, or has the assumed heights.
func (c *Flags) Find(s custom.Circuit, st custom.Statement, known custom.Knowledge) (lint.Report, error) {
	rules, err := c.rules()
	if err != nil {
		return lint.Report{}, err
	}
	allows := func(code lint.Code, at lint.Place) bool {
		return slices.ContainsFunc(rules, func(r lint.Rule) bool { return r.Matches(code, at) })
	}
	located := map[lint.Code]bool{} // Package lint reports some weaknesses too, and knows their lookups.
	known.WantsAll = c.Checks()
	known.Allows = func(code lint.Code, at lint.Place) bool {
		located[code] = true
		return allows(code, at)
	}
	report := s.Findings(known)
	weaknesses, err := c.weaknesses(s, st, known)
	if err != nil {
		return lint.Report{}, err
	}
	for _, w := range weaknesses {
		if f := findingOf(w); !located[f.Code] && !allows(f.Code, lint.Place{Table: f.Table, Part: f.Part}) {
			f.TableName = s.Tables()[f.Table].Name
			report.Findings = append(report.Findings, f)
		}
	}
	return report, nil
}

// weaknesses ends with the floor, which ignores the other weaknesses so that each of them is one finding.
func (c *Flags) weaknesses(s custom.Circuit, st custom.Statement, known custom.Knowledge) (weakness.List, error) {
	among := weakness.Leaks | weakness.Unsound
	if known.Statement == nil { // The periodic values of st are made up.
		among &^= weakness.Of(weakness.UnboundPeriodic)
	}
	found := st.Weaknesses(among)
	s.Accept(weakness.Unsound)
	err := st.CheckFloor(c.Floor)
	if below, ok := errors.AsType[*soundness.BelowFloorError](err); ok {
		return append(found, below.Weakness()), nil
	}
	return found, err
}

func findingOf(w weakness.Weakness) lint.Finding {
	code, indexes := lint.Code(w.Name), []int{0}
	return lint.Finding{
		Code: code, Severity: lint.Error, Table: w.Table, Part: lint.WholeTable, Indexes: indexes, Rule: lint.FormatRule(code, w.Table, indexes),
		Problem: w.Problem, Example: w.Consequence(), Remedy: w.Remedy,
	}
}

// Refuse returns an error from reading a circuit's files. If that error is a weakness, --check also lists it as a finding.
// No rule allows such a finding, because the circuit has no proof.
func (c *Flags) Refuse(w io.Writer, err error, asJSON bool) error {
	refused, ok := errors.AsType[*weakness.Error](err)
	if !ok || !c.Checks() {
		return err
	}
	f := findingOf(refused.Weakness)
	f.Rule, f.Remedy = "", refused.Advice("")
	return Judge(w, lint.Report{Findings: []lint.Finding{f}}, asJSON)
}

// Judge prints the result of --check, and returns an error if there is a finding.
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

// Print prints the number of the findings, and their list. It begins each finding with SEVERITY[CODE], and ends it with
// its rule. The Rust crate reads both. Names are quoted, so no other line begins like these.
func Print(w io.Writer, report lint.Report) {
	if len(report.Findings) == 0 {
		fmt.Fprintln(w, "Findings: none")
	} else {
		fmt.Fprintf(w, "Findings: %d\n", len(report.Findings))
	}
	for _, f := range report.Findings {
		fmt.Fprintf(w, "%s[%s]: %s%s.\n  Example: %s.\n  Remedy: %s.\n", f.Severity, f.Code, tableOf(f), f.Problem, f.Example, f.Remedy)
		if f.Rule != "" {
			fmt.Fprintf(w, "  If intended: --allow %s\n", f.Rule)
		}
	}
	for _, sentence := range report.Unchecked {
		fmt.Fprintf(w, "Not checked: %s\n", sentence)
	}
}

// tableOf begins the text of a finding. A weakness names its table itself, if it has one.
func tableOf(f lint.Finding) string {
	if f.Part == lint.WholeTable && weakness.Of(weakness.Name(f.Code)) != 0 {
		return ""
	}
	return fmt.Sprintf("table %d (%q): ", f.Table, f.TableName)
}
