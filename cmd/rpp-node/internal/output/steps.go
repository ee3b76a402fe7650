package output

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// stepNames has the names in a timeline that texts replace. A step of a split gets the name that the progress line has
// for the same work. The console has the same table, and cluster/console/testdata/wording.json tests both.
var stepNames = map[string]string{
	"commit-key":      "key",
	"commit-trace":    "trace",
	"commit-lookup":   "lookup",
	"evaluate":        "quotient",
	"commit-quotient": "quotient-commit",
	"commit-random":   "quotient-commit",
	"commit-fold":     "fold",
	"gather":          "fold",
	"query-key":       "query",
	"coordinate":      "between steps",
	"unreported":      "no report",
	"prove":           "whole proof",
	"conduct":         "coordinator",
	"help":            "helper",
}

// StepName returns the name by which texts call a step or a lease of a timeline. JSON keeps the timeline's own name.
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
