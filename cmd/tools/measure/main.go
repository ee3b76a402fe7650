// Command measure is the tool behind 'make measure'. It times the working tree in alternating pairs, prints the median of
// each figure with its interval, and compares the figures with the last release, the manual and the runbook's limits:
//
//	go run ./cmd/tools/measure [FLAG...] [NAME...]
//
// catalog.go describes the measurements, sampling.go decides how many pairs they get, verdict.go judges a figure, and
// page.go reads and writes the manual's tables. Only one measurement runs at a time.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"

	"github.com/alecthomas/kong"

	"rpp-node/prover/platform/testenv"
)

const (
	exitMissed     = 1
	exitUsage      = 2
	exitIncomplete = 3
)

const description = `Time the working tree, and print the median of each figure with its interval.

A figure is missed if its whole interval is over 5 % worse than the last release, if it contradicts docs/reference/benchmarks.md, or if it exceeds a limit of the runbook or its own aim. An undecided figure gets more pairs. A figure without any of these bounds is not judged. The default selection needs only Go, git and make, and takes about an hour on two cores. Run it on an idle machine.

The measurements split-* and release-split-* need Linux and 12 GiB of memory, and the default selection omits them on other systems. They print a line for each proof, and keep the nodes' logs and the jobs' timelines in logs/measure. For them, --pairs is the number of proofs of each kind.

The exit code is 1 if a figure is missed, 2 for wrong arguments, and 3 if a measurement failed or could not run.

Examples:

  make measure
  make measure MEASURE=--list
  make measure MEASURE='split-a-16 --only later --pairs 10'
  make measure MEASURE='split-h-16 --only later --paired --slow devices'
  make measure MEASURE='release-split --pairs 2'
  make measure MEASURE='release-cluster --base main'
  make measure MEASURE='release --base ./old --subject ./new --json'
  make measure MEASURE=--write`

type options struct {
	Names    []string `arg:"" optional:"" name:"name" help:"Measurements to run. A group such as 'split', 'split-a', 'release', 'families' or 'rust' selects every name that begins with it. Default: the default selection of --list."`
	List     bool     `help:"List the measurements instead of running them."`
	All      bool     `help:"Run every measurement, which takes hours."`
	Base     string   `placeholder:"COMMIT|FILE" help:"Commit or program to compare with. Default: the last release in docs/reference/compatibility.md."`
	Subject  string   `placeholder:"COMMIT|FILE" help:"Commit or program to measure, which leaves out the measurements that are Go tests. Default: the working tree."`
	Pairs    int      `placeholder:"N" help:"Number of pairs before the first verdict. Default: each measurement's own number."`
	MaxPairs int      `placeholder:"N" help:"Number of pairs after which a figure stays undecided, unless all its samples are beyond its bound. Default: each measurement's own number."`
	Write    bool     `help:"Replace the tables of docs/reference/benchmarks.md instead of comparing with them. Each figure needs at least five samples. Without names, run every measurement that has a table."`
	JSON     bool     `help:"Print the result as JSON, with every sample."`

	Split splitOptions `embed:"" group:"Flags of the measurements split-* and release-split-*"`
}

// Validate is called by the parser.
func (o *options) Validate() error {
	tooFew := func(pairs int) bool { return pairs != 0 && pairs < minSamples }
	switch {
	case o.Pairs < 0 || o.MaxPairs < 0:
		return errors.New("--pairs and --max-pairs must be at least 1")
	case o.MaxPairs != 0 && o.MaxPairs < o.Pairs:
		return errors.New("--max-pairs must be at least --pairs")
	case o.All && len(o.Names) > 0:
		return errors.New("pass either --all or names")
	case o.Write && o.Subject != "":
		return errors.New("--write publishes the figures of the working tree, so it cannot be used with --subject")
	case o.Write && (tooFew(o.Pairs) || tooFew(o.MaxPairs)):
		return fmt.Errorf("--write publishes only figures with at least %d samples, so --pairs and --max-pairs must be at least %[1]d", minSamples)
	case o.Write && !o.Split.isStandard():
		return errors.New("--write publishes the figures of the default settings, so it cannot be used with the flags of split-*")
	}
	return o.Split.check()
}

// selection returns the measurements that the options ask for.
func (o *options) selection(all []measurement) ([]measurement, error) {
	runnable := func(m measurement) bool { return o.Subject == "" || !m.isTest() }
	if len(o.Names) == 0 {
		return those(all, func(m measurement) bool {
			if o.Write {
				return o.All || m.isPublished()
			}
			return runnable(m) && (o.All || o.List || m.Default)
		}), nil
	}
	selected, err := named(all, o.Names)
	for _, m := range selected {
		if !runnable(m) {
			return nil, fmt.Errorf("%s is a Go test of the working tree, so it cannot be used with --subject", m.Name)
		}
	}
	return selected, err
}

func main() {
	var o options
	parser := kong.Must(&o, kong.Name("measure"), kong.Description(description))
	if _, err := parser.Parse(os.Args[1:]); err != nil {
		fmt.Fprintf(os.Stderr, "measure: %v; see --help\n", err)
		os.Exit(exitUsage)
	}
	// No command may reach a real cluster, or replace the identity that the caller has remembered.
	// These calls fail only for text that an environment cannot contain.
	for _, name := range testenv.ClusterVariables() {
		_ = os.Unsetenv(name)
	}
	_ = os.Setenv("RPP_REMEMBER", "off")

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code, err := run(ctx, o, ".", catalog(o.Split), machineIsBusy, os.Stdout, os.Stderr)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "measure:", err)
	}
	os.Exit(code)
}

// run returns the exit code.
func run(ctx context.Context, o options, root string, all []measurement, isBusy func() bool, stdout, stderr io.Writer) (int, error) {
	selected, err := o.selection(all)
	if err != nil {
		return exitUsage, err
	}
	if o.List {
		return 0, list(stdout, selected)
	}
	dir, err := os.MkdirTemp("", "measure-")
	if err != nil {
		return exitIncomplete, err
	}
	defer os.RemoveAll(dir)
	if root, err = filepath.Abs(root); err != nil {
		return exitIncomplete, err
	}
	r := &runner{
		options: o, selected: selected, machine: thisMachine(), isBusy: isBusy, stderr: stderr,
		session: session{ctx: ctx, root: root, dir: dir, shared: dir, log: io.Discard},
	}
	rep, err := r.begin()
	if err != nil {
		return exitUsage, err
	}
	text := stdout
	if o.JSON {
		text = stderr
	}
	r.text = text
	fmt.Fprintf(text, "machine: %s\nsubject: %s\n", rep.Machine, rep.Subject)
	if rep.Base != "" {
		fmt.Fprintf(text, "base: %s; the figures of release-*, gpu-host-* and --paired divide the subject's time by the base's time\n", rep.Base)
	}
	r.runAll(func(res result) {
		rep.Measurements = append(rep.Measurements, res)
		res.print(text)
	})
	if o.Write {
		err = r.publish(all, rep)
	}
	rep.printSummary(text)
	if o.JSON {
		encoder := json.NewEncoder(stdout)
		encoder.SetIndent("", "  ")
		err = errors.Join(err, encoder.Encode(rep))
	}
	if err != nil {
		return exitIncomplete, err
	}
	return rep.exitCode(), nil
}

// begin reads what a run needs from the repository, and returns a report without results.
func (r *runner) begin() (*report, error) {
	text, err := os.ReadFile(filepath.Join(r.session.root, manualPage))
	if err != nil {
		return nil, fmt.Errorf("%w; run the tool in the root of the repository", err)
	}
	r.page = page(text)
	rep := &report{Machine: r.machine, Subject: r.Subject}
	if slices.ContainsFunc(r.selected, func(m measurement) bool { return m.ofBase }) {
		if r.Base == "" {
			if text, err = os.ReadFile(filepath.Join(r.session.root, releasesPage)); err != nil {
				return nil, err
			}
			if r.Base, err = lastRelease(string(text)); err != nil {
				return nil, err
			}
		}
		rep.Base = r.Base
	}
	if r.Subject != "" {
		return rep, nil
	}
	err = r.session.within(func(s *session) (err error) {
		rep.Subject, err = s.revision()
		return err
	})
	if err == nil && r.Write && strings.HasSuffix(rep.Subject, changedSuffix) {
		err = errors.New("--write records the revision of its figures, so commit your changes first")
	}
	return rep, err
}

// publish reads the page again, because somebody may have edited it during the run.
func (r *runner) publish(all []measurement, rep *report) error {
	path := filepath.Join(r.session.root, manualPage)
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	updated, written, incomplete, err := page(text).withResults(all, rep)
	if err != nil {
		return err
	}
	if err := os.WriteFile(path, []byte(updated), 0o644); err != nil {
		return err
	}
	rep.Written = written
	if len(incomplete) > 0 {
		return fmt.Errorf("these tables keep their figures, because only some of their measurements ran: %s; --list shows the tables of each measurement", strings.Join(incomplete, " "))
	}
	return nil
}

func list(w io.Writer, measurements []measurement) error {
	columns := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(columns, "NAME\tDEFAULT\tNEEDS\tTABLES\tSUBJECT")
	for _, m := range measurements {
		var tables []string
		for _, f := range m.Figures {
			if f.Cell.Table != "" && !slices.Contains(tables, f.Cell.Table) {
				tables = append(tables, f.Cell.Table)
			}
		}
		isDefault := "no"
		if m.Default {
			isDefault = "yes"
		}
		fmt.Fprintf(columns, "%s\t%s\t%s\t%s\t%s\n", m.Name, isDefault, strings.Join(m.Needs, ","), strings.Join(tables, ","), m.About)
	}
	return columns.Flush()
}
