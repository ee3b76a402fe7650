package output

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// stepNames has the names of stages and steps that texts replace. The stages of a whole proof and the steps of a split
// have different names in JSON, but texts use one name for the same work.
// The console has the same table, and cluster/monitor/console/testdata/wording.json tests both.
var stepNames = map[string]string{
	"commit-key":      "key",
	"trace":           "commit-trace",
	"lookup":          "commit-lookup",
	"evaluate":        "quotient",
	"quotient-commit": "commit-quotient",
	"commit-random":   "commit-quotient",
	"commit-fold":     "fold",
	"gather":          "fold",
	"query-key":       "query",
	"coordinate":      "between steps",
	"unreported":      "no report",
	"prove":           "whole proof",
	"conduct":         "coordinator",
	"help":            "helper",
}

// StepName returns the name by which texts call a stage, a step or a lease. JSON keeps the original name.
func StepName(name string) string { return cmp.Or(stepNames[name], name) }

// Shards lists shards in order, and consecutive shards as a range, as in "0-14, 16, 18-19".
func Shards(shards []uint32) string {
	var ranges []string
	for rest := slices.Compact(slices.Sorted(slices.Values(shards))); len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n] == rest[n-1]+1 {
			n++
		}
		text := fmt.Sprint(rest[0])
		if n > 1 {
			text = fmt.Sprintf("%d-%d", rest[0], rest[n-1])
		}
		ranges = append(ranges, text)
		rest = rest[n:]
	}
	return strings.Join(ranges, ", ")
}
