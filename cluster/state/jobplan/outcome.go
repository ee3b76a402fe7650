package jobplan

import (
	"slices"
	"strings"

	"rpp-node/scheduler"
)

const (
	// HandedBack is the outcome of a lease that its device had not begun.
	HandedBack = "given back unstarted"
	// NotReported is the outcome of a lease that was still active when its job ended.
	NotReported = "not reported"
)

// unneededOutcomes begin the outcomes of the leases that have ended because their job could do without them.
var unneededOutcomes = []string{
	HandedBack,
	"revoked: another attempt has proved the job",
	"revoked: the comparison is done",
	"revoked: the job has ended",
	"revoked: the job was cancelled",
}

func beginsWithAny(outcome string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(outcome, prefix) })
}

// isUnneeded reports whether a lease with this outcome has ended without a result, but has not failed.
func isUnneeded(outcome string) bool { return beginsWithAny(outcome, unneededOutcomes...) }

func isProved(outcome string) bool { return beginsWithAny(outcome, scheduler.Proved.String()) }

// IsLoss reports whether a lease has ended without a result although its job still needed it.
func IsLoss(outcome string) bool {
	harmless := isProved(outcome) || isUnneeded(outcome) || beginsWithAny(outcome, scheduler.Helped.String(), NotReported)
	return outcome != "" && !harmless
}
