package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
)

// These are the states of a measurement that gave no verdict.
const (
	notJudged verdict = "not judged" // A figure had no bound, for example because the manual's figure is from another machine.
	failed    verdict = "failed"
	notRun    verdict = "not run"
)

// A report is the output of --json. Its values are ratios, seconds and bytes.
type report struct {
	Machine      string   `json:"machine"`
	Subject      string   `json:"subject"`
	Base         string   `json:"base,omitempty"`
	Measurements []result `json:"measurements"`
	// Written names the tables that --write has replaced.
	Written []string `json:"written,omitempty"`
}

type result struct {
	Name  string `json:"name"`
	About string `json:"about"`
	// Verdict is the worst verdict of the figures, or a state without a verdict.
	Verdict verdict    `json:"verdict"`
	Error   string     `json:"error,omitempty"`
	Log     string     `json:"log,omitempty"`
	Seconds float64    `json:"seconds"`
	Busy    bool       `json:"busy"` // Other programs used the cores when the measurement began.
	Figures []finding  `json:"figures"`
	Runs    []splitRun `json:"runs,omitempty"` // every proof of a measurement split-*
}

func (r *report) named(v verdict) []string {
	var names []string
	for _, m := range r.Measurements {
		if m.Verdict == v {
			names = append(names, m.Name)
		}
	}
	return names
}

func (r *report) exitCode() int {
	switch {
	case len(r.named(missed)) > 0:
		return exitMissed
	case slices.ContainsFunc(r.Measurements, func(m result) bool { return m.Error != "" }):
		return exitIncomplete
	}
	return 0
}

func (f finding) String() string {
	u := f.figure.Unit
	return fmt.Sprintf("%s%s (%s–%s)", u.format(f.Median), u.suffix(), u.format(f.Low), u.format(f.High))
}

// explain says what a bound is.
func (b bound) explain(f figure) string {
	side := "at most"
	if f.Worse == lower {
		side = "at least"
	}
	value := fmt.Sprintf("%s %s%s", side, f.Unit.format(b.Value), f.Unit.suffix())
	switch b.Source {
	case ofRelease:
		return value + " of the base"
	case ofAim:
		return value + " by its aim"
	case ofManual:
		return fmt.Sprintf("%s, as the manual has %s", value, b.Published)
	}
	return value + " by the runbook"
}

func (m result) print(w io.Writer) {
	fmt.Fprintf(w, "\n%s: %s (%.0f s)\n", m.Name, m.About, m.Seconds)
	if m.Busy {
		fmt.Fprintln(w, "  warning: other programs use the cores, so intervals are wide, and only ratios are compared with the manual")
	}
	columns := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, f := range m.Figures {
		var verdicts []string
		for _, c := range f.Checks {
			verdicts = append(verdicts, fmt.Sprintf("%s: %s", c.Verdict, c.explain(f.figure)))
		}
		if len(verdicts) == 0 {
			verdicts = []string{string(notJudged)}
		}
		count := fmt.Sprintf("n=%d", f.Count)
		if !f.Conclusive {
			count += ", range"
		}
		fmt.Fprintf(columns, "  %s\t%v\t%s\t%s\t%s\n", f.Name, f, count, strings.Join(verdicts, "; "), f.About)
	}
	_ = columns.Flush() // A closed output must not end the measurements that --write needs.
	if m.Error != "" {
		fmt.Fprintf(w, "  %s\n", m.problem())
	}
}

func (m result) problem() string {
	if m.Log == "" {
		return m.Error
	}
	return fmt.Sprintf("%s; see %s", m.Error, m.Log)
}

// printSummary repeats everything that blocks a release, so that the last lines of a long run suffice.
func (r *report) printSummary(w io.Writer) {
	fmt.Fprintln(w)
	kinds := map[source]string{
		ofRelease: "regression", ofManual: "contradicts the manual", ofRunbook: "misses a limit of the runbook", ofAim: "misses its aim",
	}
	for _, m := range r.Measurements {
		for _, f := range m.Figures {
			for _, c := range f.Checks {
				if c.Verdict == missed {
					fmt.Fprintf(w, "%s: %s %s is %v, but must be %s\n", kinds[c.Source], m.Name, f.Name, f, c.explain(f.figure))
				}
			}
		}
		if m.Error != "" {
			fmt.Fprintf(w, "%s: %s: %s\n", m.Verdict, m.Name, m.problem())
		}
	}
	if names := r.named(undecided); len(names) > 0 {
		fmt.Fprintf(w, "undecided, which does not block a release: %s; a quieter machine or a higher --max-pairs may decide\n", strings.Join(names, " "))
	}
	for _, m := range r.Measurements {
		if names := unjudged(m.Figures); len(names) > 0 {
			fmt.Fprintf(w, "not judged, because no bound applies to this run: %s %s\n", m.Name, strings.Join(names, " "))
		}
	}
	if len(r.Written) > 0 {
		fmt.Fprintf(w, "wrote these tables of %s: %s; 'go test ./cmd/tools/policy' names the figures that must follow\n",
			manualPage, strings.Join(r.Written, " "))
	}
	fmt.Fprintf(w, "measure: %d met, %d not judged, %d undecided, %d missed, %d failed, %d not run\n",
		len(r.named(met)), len(r.named(notJudged)), len(r.named(undecided)), len(r.named(missed)), len(r.named(failed)), len(r.named(notRun)))
}
