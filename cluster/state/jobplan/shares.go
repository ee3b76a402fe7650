package jobplan

import (
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
)

// HandedBack is the outcome of a lease that its device had not begun.
const HandedBack = "given back unstarted"

// unneededOutcomes begin the outcomes of the leases that have ended because their job could do without them.
var unneededOutcomes = []string{
	HandedBack,
	"revoked: another attempt has proved the job",
	"revoked: the comparison is done",
	"revoked: the job has ended",
	"revoked: the job was cancelled",
}

// IsUnneeded reports whether a lease with this outcome has ended without a result, but has not failed.
func IsUnneeded(outcome string) bool {
	return slices.ContainsFunc(unneededOutcomes, func(prefix string) bool { return strings.HasPrefix(outcome, prefix) })
}

// NumbersShards reports whether the numbers in a step's results are shards. The search for a proof of work numbers
// its ranges of nonces in the same way, and a check of masks always has the number 0.
func NumbersShards(step string) bool {
	return step != shard.Grind.String() && step != shard.Confirm.String()
}

// InGroup reports whether a lease, which may be nil, belongs to a split proof.
func InGroup(lease *rppv1.Span) bool {
	return lease.GetName() == "conduct" || lease.GetName() == "help"
}

// Describe sets the fields of a timeline's spans that follow from the other fields: which shards each lease has
// computed and stolen, its share, and whether it was needed. These fields are not stored, so the timelines of every
// release get them. line may be nil.
func Describe(line *rppv1.Timeline) {
	spans := line.GetSpans()
	attempt := Attempt(spans)
	// A coordinator times its helpers' steps, so a step may begin before its device's first lease does.
	current := map[string]*rppv1.Span{}
	for _, s := range slices.Backward(spans) {
		s.NotShards = len(s.Shards) > 0 && !NumbersShards(s.Name)
		if s.Kind != "lease" {
			continue
		}
		s.ComputedShards, s.StolenShards, s.Share = nil, nil, nil
		s.Unneeded = IsUnneeded(s.Outcome)
		s.InFinalGroup = InGroup(attempt) && (s == attempt || s.Name == "help" && overlaps(s, attempt))
		if InGroup(s) {
			current[s.Device] = s
		}
	}
	results, total := map[*rppv1.Span]int{}, 0
	for _, s := range spans {
		if s.Kind == "lease" && InGroup(s) {
			current[s.Device] = s
		}
		// A comparison repeats the shards of other devices.
		if len(s.Shards) == 0 || s.NotShards || s.Name == "compare" {
			continue
		}
		lease := current[s.Device]
		if lease != nil {
			credit(lease, s)
		}
		if !s.Unfinished && attempt != nil && overlaps(s, attempt) {
			results[lease] += len(s.Shards)
			total += len(s.Shards)
		}
	}
	for _, s := range spans {
		s.ComputedShards, s.StolenShards = distinct(s.ComputedShards), distinct(s.StolenShards)
		if s.InFinalGroup && total > 0 {
			s.Share = new(float64(results[s]) / float64(total))
		}
	}
}

// credit adds the shards of a step to its lease. A step that has not ended has computed nothing, but it is a steal
// for as long as it may still end.
func credit(lease, step *rppv1.Span) {
	if !step.Unfinished {
		lease.ComputedShards = append(lease.ComputedShards, step.Shards...)
	}
	if step.Reason == string(split.Stolen) && (!step.Unfinished || lease.Outcome == "") {
		lease.StolenShards = append(lease.StolenShards, step.Shards...)
	}
}

// overlaps reports whether a span has any time within an attempt.
func overlaps(s, attempt *rppv1.Span) bool {
	before := s.StartUs < attempt.StartUs && s.StartUs+s.DurationUs <= attempt.StartUs
	after := attempt.Outcome != "" && s.StartUs > attempt.StartUs+attempt.DurationUs
	return !before && !after
}

func distinct(shards []uint32) []uint32 {
	slices.Sort(shards)
	return slices.Compact(shards)
}
