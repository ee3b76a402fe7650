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
	{"no field `advisory`", `^output: \w+\.findings\[\]\.advisory `},
	{"`cluster settings --apply`", `(?i)apply_?settings|cluster settings( list)? --(apply|yes)\b|settingsListCmd|Setting\b.*proposed|SettingsProposal.*edited`},
	{"Version 1 of `transaction` and `state`", `^output: (proveCmd|witnessCheckCmd)\.weakness `},
	{"store_hiding_traces", `^field rpp\.v1\.SubmitResponse 3 `},
	{"the field `older`", `Setting\)?\.(Get)?Older: removed|^field rpp\.v1\.Setting 6 |\.older\b`},
	{"C518-old-release", `^field rpp\.internal\.v1\.(ReportRequest (21|24)|ReportResponse (3|9|2[01267])|Revoked \d) `},
	{"names the plan in every grant", `^field rpp\.internal\.v1\.Plan 3 `},
	{"`rpp-link/1`", `rpp\.internal\.v1\.ShardService`},
}

// Break reports whether a difference from the last release is deliberate.
func Break(difference string) bool {
	return slices.ContainsFunc(changes, func(c change) bool { return regexp.MustCompile(c.differences).MatchString(difference) })
}
