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
var changes = []change{
	{"`loads_reported`", `^field rpp\.v1\.KeyCoverage 13 |\.loads_reported\b`},
	{"C518-old-release", `^field rpp\.internal\.v1\.(JoinRequest (7|11)|RenewIssuerRequest 2|Hello (9|12|14)|Welcome 6) `},
}

// Break reports whether a difference from the last release is deliberate.
func Break(difference string) bool {
	return slices.ContainsFunc(changes, func(c change) bool { return regexp.MustCompile(c.differences).MatchString(difference) })
}
