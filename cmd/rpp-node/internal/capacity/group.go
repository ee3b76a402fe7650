package capacity

import (
	"cmp"
	"slices"
	"time"

	"rpp-node/scheduler"
	"rpp-node/scheduler/splitmodel"
)

const (
	// A real scheduler looks for idle devices whenever a heartbeat arrives. Heartbeats are rare here, so the scheduler
	// gets a tick every reviewEvery, for reviewFor after each change of a device's work.
	reviewEvery = time.Second
	reviewFor   = 12 * time.Second
)

// group is one attempt of a proof that is split, or that devices can join. It hosts the model of that proof.
type group struct {
	run     *run
	proof   *splitmodel.Proof
	parts   []*part       // These are all granted parts, beginning with the coordinator.
	due     time.Duration // The next advance happens at this time, if planned is set.
	planned bool
}

// addToGroup adds a part to its group. The coordinator's grant comes first.
func (r *run) addToGroup(p *part) {
	h, d := p.job.job.SplitProfile, p.device
	g := r.groups[p.Participants[0].Fence]
	if g == nil {
		g = &group{run: r}
		g.proof = splitmodel.New(splitmodel.WorkFractions{Blocks: h.Blocks, Shards: 1 << p.Division.LogShards, Repeated: h.Repeated, Extension: h.Extension}, g)
		g.proof.Open = p.Open
		if !p.helps() { // Otherwise the coordinator has just ended, and the scheduler has yet to hear of it.
			r.groups[p.Fence] = g
		}
	}
	p.group = g
	p.member = splitmodel.Member{
		Device: p, Whole: p.whole, MaxBlocks: max(h.MaxBlocks(d.memory, d.threads), 1), Results: &splitmodel.Results{Fractions: g.proof.Fractions},
		Rank:   slices.IndexFunc(p.Participants, func(s scheduler.Participant) bool { return s.Fence == p.Fence }),
		Serial: splitmodel.Serial(p.job.job.SerialOn(d.threads)),

		NeedsConfirmation: p.job.job.Hides && scheduler.IsGPU(d.kernels),
	}
	if len(p.Participants) == 1 && !p.Resumes { // It has the memory for all blocks, or is in frugal mode.
		p.member.MaxBlocks = h.Blocks
	}
	if p.takesOver() && d.former != nil && d.former.Job == p.Job && d.former.member.Fractions == g.proof.Fractions {
		p.member.Results = d.former.member.Results
	}
	if p.Joins && len(g.parts) > 0 {
		if sender := g.parts[len(g.parts)-1]; !sender.awaitsJoin() && !scheduler.IsGPU(sender.device.kernels) {
			sender.member.Delay(duration(sender.host.SendingSeconds(p.job.job.AttachedBytes + p.job.job.InputBytes)))
		}
	}
	g.parts = append(g.parts, p)
	g.proof.Join(&p.member)
	for _, m := range g.proof.Members() {
		m.Share = max(p.Participants[m.Rank].Shards, 1)
	}
	// The coordinator collects the helpers' parts of the quotient, which then passes through all members.
	collected := 1 - 1/float64(len(g.proof.Members()))
	g.proof.Wire = duration(float64(h.WireBytes) * (collected/p.host.Rate(r.bandwidth()) + 1/p.host.RelayRate(r.bandwidth())))
	r.review()
}

// bandwidth returns the speed of one connection between two workers, in bytes per second.
func (r *run) bandwidth() float64 { return connectionBytes(cmp.Or(r.linkRate, r.limits.SplitBytes)) }

func (p *part) takesOver() bool { return p.Resumes && !p.Joins }

// awaitsJoin reports whether the part joins a running proof, and still lacks the witness.
func (p *part) awaitsJoin() bool { return p.Joins && !p.fed }

// witnessSeconds returns the time until a member of a group has the witness, given the time of the caller's feed.
func (p *part) witnessSeconds(feed float64) float64 {
	j, r := &p.job.job, p.device.run
	switch {
	case p.takesOver():
		return max(p.device.stepEnds-r.now, 0).Seconds()
	case p.Joins:
		rate := p.host.Rate(r.bandwidth())
		if slices.ContainsFunc(p.group.parts, func(q *part) bool { return q != p && q.awaitsJoin() }) { // Another joiner relays the witness.
			rate = p.host.RelayRate(r.bandwidth())
		}
		return float64(j.AttachedBytes+j.InputBytes) / rate
	}
	return feed + float64(j.InputBytes)*float64(len(p.Participants)-1)/r.limits.SplitBytes // The helpers share the leader's link.
}

// leave takes a part out of the group, which ends with its coordinator.
func (g *group) leave(p *part) {
	if !p.helps() {
		delete(g.run.groups, p.Fence)
		return
	}
	g.proof.Leave(&p.member)
	g.Wake(0)
}

// Wake implements splitmodel.Host.
func (g *group) Wake(after time.Duration) {
	at := g.run.now + max(after, 0)
	if g.planned && g.due <= at {
		return
	}
	g.planned = true
	g.due = at
	g.run.at(at, func() {
		if g.planned && g.due == at {
			g.planned = false
			g.advance()
		}
	})
}

// Observe implements splitmodel.Host. The planner needs only the end of a proof.
func (*group) Observe(splitmodel.Event, *splitmodel.Member) {}

func (g *group) advance() {
	first := g.parts[0]
	if first.helps() { // The coordinator ended before this helper was granted.
		first.device.report(first.Fence, scheduler.Orphaned)
		return
	}
	if !first.Answers() {
		return
	}
	if !g.proof.Begun() {
		g.proof.Begin(first.Resumes || len(g.proof.Members()) < len(g.parts))
	}
	switch g.proof.Advance(g.run.now) {
	case splitmodel.LacksMemory:
		g.Wake(reviewEvery)
	case splitmodel.GivenUp:
		first.device.report(first.Fence, scheduler.Declined)
	case splitmodel.Finished:
		first.device.report(first.Fence, scheduler.Proved)
		for _, p := range g.parts[1:] {
			p.device.post(0, func() { p.device.report(p.Fence, scheduler.Helped) })
		}
	}
}

// review sends ticks for a while, if a proof is running that devices could join.
func (r *run) review() {
	if len(r.groups) == 0 {
		return
	}
	for r.reviewed = max(r.reviewed, r.now); r.reviewed < r.now+reviewFor; {
		r.reviewed += reviewEvery
		r.at(r.reviewed, func() {
			if len(r.groups) > 0 {
				r.step(scheduler.Tick{})
			}
		})
	}
}

// The following methods implement splitmodel.Device.

func (p *part) Running() bool     { return p.Answers() || p.device.paused == p }
func (p *part) Answers() bool     { return p.device.running == p }
func (p *part) Slowdown() float64 { return 1 }

func (p *part) Clock() time.Duration {
	if p.Answers() {
		return p.ran + p.device.run.now - p.since
	}
	return p.ran
}
