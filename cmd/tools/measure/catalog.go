package main

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"

	"rpp-node/prover/platform/testenv/paired"
)

// A measurement is one workload that yields samples of some figures.
type measurement struct {
	Name  string // selects the measurement on the command line
	About string // a phrase for the list of measurements

	// Package and Test name a Go test that uses prover/platform/testenv/paired, such as "./cmd/simnet" and
	// "TestMeasureStress". The test runs in its package's folder, with GATE=1 and the variables of Env.
	Package, Test string
	Env           []string

	// Needs lists what the machine must have: needRoot, needLinux, or the name of a program such as "cargo".
	Needs []string
	// Default puts the measurement into the selection of a plain 'make measure'. It must then need no more than
	// this operating system, and the whole selection should take about an hour on two cores.
	Default bool
	// Pairs is the number of pairs of the first run; zero means defaultPairs. It is at least minSamples. While a figure is
	// undecided, further runs double the total, up to MaxPairs; zero means four times Pairs.
	Pairs, MaxPairs int

	Figures []figure

	// sample replaces the Go test for a measurement that runs the program.
	sample func(s *session, done, count int) ([]paired.Sample, error)
	// ofBase says that the figures divide the subject's time by that of the base, which is the last release. Figures that only
	// inform may be something else.
	ofBase bool
}

// These needs are not programs.
const (
	needRoot  = "root"
	needLinux = "linux"
)

// A figure is the median of the samples that have one name.
type figure struct {
	// Name is the name of the samples. paired.Run records the ratio as NAME, and the times as NAME/subject and NAME/base.
	Name  string
	About string // a phrase such as "CPU time of the cluster ÷ local mode"
	Unit  unit
	Worse direction
	// Limit is a limit of the runbook, in the unit of the samples. Zero means none. If the runbook limits a percentile,
	// each sample is that percentile of one run.
	Limit float64
	// Aim is the worst value that the project allows itself, such as a share of the base's time. Zero means none.
	Aim float64
	// Cell is the place where docs/reference/benchmarks.md shows the figure, if it does.
	Cell cell
	// OfMachine marks a ratio that, like a time, depends on the machine and on its load.
	OfMachine bool
}

func (f figure) holdsAnywhere() bool { return f.Unit == ratio && !f.OfMachine }

// A unit says what a sample is, and how it is printed. Samples of times are always in seconds.
type unit int

const (
	ratio        unit = iota // a number without a unit, such as a ratio or a count
	seconds                  // printed in s
	milliseconds             // printed in ms
	mebibytes                // samples are bytes, printed in MiB
)

// A direction says which change of a figure is bad.
type direction int

const (
	higher  direction = iota // times, and ratios of times
	lower                    // throughputs and speed-ups
	neither                  // figures that only inform, such as the time of the base
)

// A cell is a place in a table of docs/reference/benchmarks.md.
type cell struct {
	Table  string // the name in the table's marker
	Row    string // the text of the row's first cell, or of its first cells joined by " | "
	Column string // the text of the column's heading
	// Range shows the smallest and the largest sample instead of the median.
	Range bool
}

func cellOf(table, row, column string) cell { return cell{Table: table, Row: row, Column: column} }

// catalog returns all measurements in the order in which they run.
func catalog(split splitOptions) []measurement {
	shapes := split.shapes()
	return slices.Concat(split.measurements(shapes), releaseMeasurements(), split.releaseMeasurements(shapes), familyMeasurements(), testMeasurements, rustMeasurements(),
		gpuHostMeasurements(), []measurement{interfacesMeasurement()})
}

// named returns the measurements that have one of the names, or that are in a group with one of the names.
// A group is a first word that is no measurement's whole name, such as "release".
func named(all []measurement, names []string) ([]measurement, error) {
	matches := func(m measurement, name string) bool {
		isGroup := !slices.ContainsFunc(all, func(other measurement) bool { return other.Name == name })
		return m.Name == name || (isGroup && strings.HasPrefix(m.Name, name+"-"))
	}
	for _, name := range names {
		if !slices.ContainsFunc(all, func(m measurement) bool { return matches(m, name) }) {
			return nil, fmt.Errorf("no measurement has the name %q; --list shows the names", name)
		}
	}
	return those(all, func(m measurement) bool {
		return slices.ContainsFunc(names, func(name string) bool { return matches(m, name) })
	}), nil
}

func those(all []measurement, keep func(measurement) bool) []measurement {
	return slices.DeleteFunc(slices.Clone(all), func(m measurement) bool { return !keep(m) })
}

// isTest reports whether the measurement is a Go test, which always measures the working tree.
func (m measurement) isTest() bool { return m.sample == nil }

func (m measurement) isPublished() bool {
	return slices.ContainsFunc(m.Figures, func(f figure) bool { return f.Cell.Table != "" })
}

// unmetNeeds returns the needs that this machine does not meet.
func (m measurement) unmetNeeds() []string {
	return slices.DeleteFunc(slices.Clone(m.Needs), func(need string) bool {
		switch need {
		case needRoot:
			return os.Geteuid() == 0
		case needLinux:
			return runtime.GOOS == "linux"
		}
		_, err := exec.LookPath(need)
		return err == nil
	})
}
