package intended

import (
	"regexp"
	"slices"
)

// A change is one deliberate break.
type change struct {
	changelog   string // words with which the changelog's newest section names the change
	differences string // a regular expression for the lines with which the comparisons report it
}

// changes is emptied when a release is recorded.
var changes = []change{}

// Break reports whether a difference from the last release is deliberate.
func Break(difference string) bool {
	return slices.ContainsFunc(changes, func(c change) bool { return regexp.MustCompile(c.differences).MatchString(difference) })
}
