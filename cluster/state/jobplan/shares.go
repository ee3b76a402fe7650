package jobplan

import (
	"cmp"
	"slices"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/scheduler"
)

// NumbersShards reports whether the numbers in a step's results are shards. The search for a proof of work numbers
// its ranges of nonces in the same way, and a check of masks always has the number 0.
func NumbersShards(step string) bool {
	return step != shard.Grind.String() && step != shard.Confirm.String()
}

// computesShards reports whether a span is work on the shards of a proof. A comparison only repeats such work.
func computesShards(s *rppv1.Span) bool {
	return len(s.Shards) > 0 && NumbersShards(s.Name) && s.Name != "compare"
}

// Describe sets the fields of a timeline that follow from the other fields: which shards each lease has computed and
// stolen, whether it was needed, and the participants with their shares. The commands and the console only print these
// fields. They are not stored, so the timelines of every release get them. line may be nil.
func Describe(line *rppv1.Timeline) {
	if line == nil {
		return
	}
	for _, s := range line.Spans {
		s.NotShards = len(s.Shards) > 0 && !NumbersShards(s.Name)
		s.Unneeded = s.Kind == "lease" && isUnneeded(s.Outcome)
		s.ComputedShards, s.StolenShards = nil, nil
		s.InFinalGroup, s.Share = false, nil
	}
	leaseOf := leasesOfSteps(line.Spans)
	for step, lease := range leaseOf {
		if computesShards(step) {
			lease.ComputedShards = append(lease.ComputedShards, computedBy(step)...)
			lease.StolenShards = append(lease.StolenShards, stolenBy(step, lease)...)
		}
	}
	for _, s := range line.Spans {
		s.ComputedShards, s.StolenShards = distinct(s.ComputedShards), distinct(s.StolenShards)
	}
	line.Participants = nil
	if sp := SplitOf(line.Spans); sp != nil {
		sp.markLeases(leaseOf)
		line.Participants = sp.participants(leaseOf)
	}
}

// leasesOfSteps maps each request of a split to the lease of the device that has answered it, if that lease is known.
func leasesOfSteps(spans []*rppv1.Span) map[*rppv1.Span]*rppv1.Span {
	// A coordinator times its helpers' steps, so a step may begin before its device's first lease does.
	current := map[string]*rppv1.Span{}
	for _, s := range slices.Backward(spans) {
		if s.Kind == "lease" && InGroup(s) {
			current[s.Device] = s
		}
	}
	leaseOf := map[*rppv1.Span]*rppv1.Span{}
	for _, s := range spans {
		if s.Kind == "lease" && InGroup(s) {
			current[s.Device] = s
		} else if lease := current[s.Device]; lease != nil && len(s.Shards) > 0 {
			leaseOf[s] = lease
		}
	}
	return leaseOf
}

// computedBy returns the shards that a step has computed. A step that has not ended has computed nothing.
func computedBy(step *rppv1.Span) []uint32 {
	if step.Unfinished {
		return nil
	}
	return step.Shards
}

// stolenBy returns the shards that a step has stolen. An unfinished step is a steal for as long as it may still end.
// lease may be nil.
func stolenBy(step, lease *rppv1.Span) []uint32 {
	abandoned := step.Unfinished && (lease == nil || lease.Outcome != "")
	if step.Reason != string(split.Stolen) || abandoned {
		return nil
	}
	return step.Shards
}

// markLeases marks the leases of the split. A helper's report races with the release of the proof, which revokes the
// helper's lease. If the proof has a result of that lease, the lease has helped, whichever came first.
func (sp *Split) markLeases(leaseOf map[*rppv1.Span]*rppv1.Span) {
	for _, lease := range sp.Leases {
		lease.InFinalGroup = true
	}
	if !isProved(sp.Leases[0].Outcome) {
		return
	}
	for _, step := range sp.Steps {
		if lease := leaseOf[step]; lease.GetInFinalGroup() && lease.Unneeded && !step.Unfinished {
			lease.Outcome = scheduler.Helped.String()
			lease.Unneeded = false
		}
	}
}

// participants sums up the work of each device, and sets the shares of the leases.
//
// A share follows the time, because the steps differ greatly: the many last steps of a proof take less time together
// than its first step.
func (sp *Split) participants(leaseOf map[*rppv1.Span]*rppv1.Span) (list []*rppv1.Participant) {
	busyUs, totalUs := busyTimes(sp.Steps)
	known := totalUs > 0 && !sp.Partial
	startUs := slices.MinFunc(sp.Leases, byStart).StartUs
	for _, device := range sp.Devices() {
		p := sp.participant(device, startUs, leaseOf)
		if totalUs > 0 {
			p.PlannedShards = 0
		}
		if known {
			p.Share = new(timeOf(busyUs, func(step *rppv1.Span) bool { return step.Device == device }) / float64(totalUs))
		}
		list = append(list, p)
	}
	if known {
		for _, lease := range sp.Leases {
			lease.Share = new(timeOf(busyUs, func(step *rppv1.Span) bool { return leaseOf[step] == lease }) / float64(totalUs))
		}
	}
	return list
}

// participant describes a device of the split, except for its share. The split has begun at startUs.
func (sp *Split) participant(device string, startUs int64, leaseOf map[*rppv1.Span]*rppv1.Span) *rppv1.Participant {
	isForeign := func(s *rppv1.Span) bool { return s.Device != device }
	leases := slices.DeleteFunc(slices.Clone(sp.Leases), isForeign)
	steps := slices.DeleteFunc(slices.Clone(sp.Steps), isForeign)
	p := &rppv1.Participant{Device: device, Role: "help"}
	p.JoinedAfterUs = max(slices.MinFunc(slices.Concat(leases, steps), byStart).StartUs-startUs, 0)
	if len(leases) > 0 {
		last := slices.MaxFunc(leases, byStart)
		p.Role, p.PlannedShards = last.Name, last.PlannedShards
		p.Left = IsLoss(last.Outcome)
	}
	for _, step := range steps {
		if computesShards(step) {
			p.ComputedShards = append(p.ComputedShards, computedBy(step)...)
			p.StolenShards = append(p.StolenShards, stolenBy(step, leaseOf[step])...)
		}
	}
	p.ComputedShards, p.StolenShards = distinct(p.ComputedShards), distinct(p.StolenShards)
	return p
}

// busyTimes returns the time of each finished step of shards, and their sum. Each moment of a device counts once,
// although a request whose shards have moved for different reasons has several spans.
func busyTimes(steps []*rppv1.Span) (busyUs map[*rppv1.Span]int64, totalUs int64) {
	busyUs = map[*rppv1.Span]int64{}
	countedUntil := map[string]int64{}
	for _, s := range steps {
		from, until := max(s.StartUs, countedUntil[s.Device]), s.StartUs+s.DurationUs
		if computesShards(s) && !s.Unfinished && until > from {
			busyUs[s] = until - from
			totalUs += until - from
			countedUntil[s.Device] = until
		}
	}
	return busyUs, totalUs
}

func timeOf(busyUs map[*rppv1.Span]int64, counts func(step *rppv1.Span) bool) float64 {
	var sum int64
	for step, us := range busyUs {
		if counts(step) {
			sum += us
		}
	}
	return float64(sum)
}

func byStart(a, b *rppv1.Span) int { return cmp.Compare(a.StartUs, b.StartUs) }

func distinct(shards []uint32) []uint32 {
	slices.Sort(shards)
	return slices.Compact(shards)
}
