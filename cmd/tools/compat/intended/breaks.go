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
	{"`p3.Config` is no longer comparable", `^prover/p3: Config: old is comparable`},
	{"`key.HashWarning`", `^prover/key: HashWarning: removed`},
	{"no field `advisory`", `^prover/p3: Finding\.Advisory: removed|^output: \w+\.findings\[\]\.advisory `},
	{"`cluster settings --apply`", `(?i)apply_?settings|cluster settings( list)? --(apply|yes)\b|settingsListCmd|Setting\b.*proposed|SettingsProposal.*edited`},
	{"Version 1 of `transaction` and `state`", `^output: (proveCmd|witnessCheckCmd)\.weakness `},
	{"store_hiding_traces", `SubmitResponse\)?\.(Get)?Warning: removed|^field rpp\.v1\.SubmitResponse 3 `},
	{"--accept-unseen-leaves", `^prover/proof: (\(\*Verifier\)\.)?VerifyAggregate: changed`},
}

// Break reports whether a difference from the last release is deliberate.
func Break(difference string) bool {
	return slices.ContainsFunc(changes, func(c change) bool { return regexp.MustCompile(c.differences).MatchString(difference) })
}
