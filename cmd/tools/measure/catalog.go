package main

import "slices"

// A measurement is one workload that yields samples of some figures.
type measurement struct {
	Name  string // selects the measurement on the command line
	About string // a phrase for the list of measurements

	// Package and Test name a Go test that uses prover/testenv/paired, such as "./cluster/local" and
	// "TestMeasureSharing". The test runs in its package's folder, with GATE=1 and the variables of Env.
	Package, Test string
	Env           []string

	// Needs lists what the machine must have: needRoot, needLinux, or the name of a program such as "cargo".
	Needs []string
	// Default puts the measurement into the selection of a plain 'make measure'. It must then have no needs. The
	// comparison with the last release takes most of that run, so all such tests together have about four minutes.
	Default bool
	// Pairs is the number of pairs of the first run; zero means defaultPairs. While a figure is undecided, further runs
	// double the total, up to MaxPairs; zero means four times Pairs. A test may record more samples than Pairs.
	Pairs, MaxPairs int

	Figures []figure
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
	// Cell is the place where docs/reference/benchmarks.md shows the figure, if it does.
	Cell cell
}

// A unit says what a sample is, and how it is printed. Samples of times are always in seconds.
type unit int

const (
	ratio        unit = iota // a number without a unit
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
}

// catalog returns all measurements in the order in which they run.
func catalog() []measurement { return slices.Clone(testMeasurements) }
