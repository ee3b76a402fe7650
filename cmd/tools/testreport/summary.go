package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
)

// slowestCount is the number of slow tests that a summary lists.
const slowestCount = 10

// printSummary lists the slowest tests and all failures, and counts the tests and subtests.
// ends has the last event of each test and package.
func printSummary(out io.Writer, ends []event) {
	slow := slices.DeleteFunc(slices.Clone(ends), func(e event) bool { return e.Test == "" || e.Elapsed < 1 })
	slices.SortStableFunc(slow, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	for _, e := range slow[:min(len(slow), slowestCount)] {
		fmt.Fprintf(out, "slow: %5.1fs %s\n", e.Elapsed, e.name())
	}
	// A subtest ends before its test, and a test before its package. Only the innermost failure is listed.
	var listed []event
	for _, e := range ends {
		contains := func(inner event) bool {
			return inner.Package == e.Package && (e.Test == "" || strings.HasPrefix(inner.Test, e.Test+"/"))
		}
		if e.Action == "fail" && !slices.ContainsFunc(listed, contains) {
			listed = append(listed, e)
			fmt.Fprintf(out, "failed: %s\n", e.name())
		}
	}
	counts := map[string]int{}
	for _, e := range ends {
		if e.Test != "" {
			counts[e.Action]++
		}
	}
	fmt.Fprintf(out, "tests: %d passed, %d failed, %d skipped\n", counts["pass"], len(listed), counts["skip"])
}
