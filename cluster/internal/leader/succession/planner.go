package succession

import (
	"cmp"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
)

// Planner is a voter's memory of the last minutes. The zero value is ready for use.
type Planner struct {
	commits  []uint64           // the commit index at the latest ticks, oldest first
	silent   map[string]int     // by ID: the ticks in a row at which this leader has not heard the voter
	problems map[string]history // by name
	disk     diskMemory
	strain   int
	pause    int  // ticks until the next attempt to hand over
	refusing bool // jobs were recently refused for lack of space
}

// history counts the recent problems of a voter.
type history struct {
	count int
	calm  int // ticks since the latest problem
}

// Sight is what a voter sees at one tick.
type Sight struct {
	CommitIndex uint64
	// Own are the findings of this voter, and Cluster those of the leader's latest assessment.
	Own, Cluster []health.Finding
	// Voters is empty unless this voter leads.
	Voters []Voter
}

// Observe advances the planner by one tick. Followers call it too, so that a new leader knows the recent past.
func (p *Planner) Observe(s Sight) {
	p.commits = append(p.commits[max(len(p.commits)-lagTicks, 0):], s.CommitIndex)
	p.pause = max(p.pause-1, 0)
	if OwnObstacle(s.Own) != nil {
		p.strain = min(p.strain+strainStep, strainLimit)
	} else {
		p.strain = max(p.strain-1, 0)
	}
	p.disk.observe(s.Voters)
	silent := map[string]int{}
	for _, v := range s.Voters {
		if !v.Heard {
			silent[v.ID] = p.silent[v.ID] + 1
		}
	}
	p.silent = silent
	for name, h := range p.problems {
		h.calm++
		p.problems[name] = h
		if h.calm > forgetTicks {
			delete(p.problems, name)
		}
	}
	p.refusing = false
	for _, f := range s.Cluster {
		if preventsServing(f.Cause) {
			p.NoteProblem(f.Subject)
		}
		if f.Cause == health.RecentRefusals && fault.Code(f.Subject) == fault.CodeDiskFull {
			p.refusing = true
		}
	}
}

// NoteProblem records that a voter could not serve, or has failed to take over.
func (p *Planner) NoteProblem(name string) {
	if p.problems == nil {
		p.problems = map[string]history{}
	}
	h, known := p.problems[name]
	if !known || h.calm > relapseTicks {
		h.count++
	}
	h.calm = 0
	p.problems[name] = h
}

func (p *Planner) steady(v Voter) bool {
	h, known := p.problems[v.Name]
	return !known || h.calm >= steadyAgainTicks || h.count == 1 && h.calm >= steadyTicks
}

// Judge sets the obstacle of each voter.
func (p *Planner) Judge(voters []Voter) {
	// If the leader reaches no majority, the fault is more likely in its own link than in all the others.
	isolated := slices.ContainsFunc(voters, func(v Voter) bool { return v.Leads && v.reports(health.CannotReplicate) })
	for i, v := range voters {
		voters[i].Obstacle = p.obstacle(v, isolated)
	}
}

func (p *Planner) obstacle(v Voter, leaderIsolated bool) *Obstacle {
	const refused = health.RefusedLink + " between it and the leader"
	own := OwnObstacle(v.Findings)
	isSilent := !v.Heard && p.silent[v.ID] >= silentTicks
	switch {
	case v.Leads:
		return own
	case !v.Heard && !v.Alive:
		return &Obstacle{Cause: health.NodeDown, Reason: "it is down"}
	case own != nil:
		return own
	case isSilent && v.Refused:
		return &Obstacle{Cause: health.VoterLink, Reason: refused, Unreported: true}
	case isSilent:
		return &Obstacle{Cause: health.VoterLink, Reason: health.SilentVoter, Unreported: true}
	case leaderIsolated:
		return nil
	case v.Blocked && v.Refused:
		return &Obstacle{Cause: health.VoterLink, Reason: refused}
	case v.Blocked:
		return &Obstacle{Cause: health.VoterLink, Reason: "large messages do not pass between it and the leader"}
	case v.Heard && len(p.commits) > lagTicks && v.LastIndex < p.commits[0]:
		return &Obstacle{Cause: health.VoterBehind, Reason: "its log is far behind the leader's", Unreported: true}
	}
	return nil
}

// Rank returns the followers among the judged voters, the best successor first.
func (p *Planner) Rank(voters []Voter) []Voter {
	ranked := slices.DeleteFunc(slices.Clone(voters), func(v Voter) bool { return v.Leads })
	slices.Reverse(ranked) // Among equals, the voter that joined last is first.
	slices.SortStableFunc(ranked, func(a, b Voter) int {
		return cmp.Or(
			trueFirst(a.Prompt, b.Prompt),
			trueFirst(a.Obstacle == nil, b.Obstacle == nil),
			trueFirst(p.steady(a), p.steady(b)),
			cmp.Compare(a.slowness(), b.slowness()),
			cmp.Compare(a.Level, b.Level),
			trueFirst(a.hasSpace(), b.hasSpace()),
			cmp.Compare(b.LastIndex, a.LastIndex),
		)
	})
	return ranked
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

func (v Voter) hasSpace() bool { return v.AvailableBytes == 0 || v.AvailableBytes >= availableBytesMin }

// Handover is the decision to transfer the leadership.
type Handover struct {
	To      Voter
	Because Obstacle
}

// Decide returns the handover that the leader among the judged voters should make now, or nil.
func (p *Planner) Decide(voters []Voter) *Handover {
	leader, leads := leaderOf(voters)
	if !leads || p.pause > 0 {
		return nil
	}
	if because := leader.Obstacle; because != nil {
		if because.Cause == health.DiskStalled || p.strain < strainLimit { // A transfer needs the disk, so Raft resigns after a stall.
			return nil
		}
		return p.choose(voters, *because, func(Voter) bool { return true })
	}
	if p.refusing && leader.AvailableBytes > 0 {
		because := Obstacle{Cause: health.DiskFull, Reason: "it has refused a job for lack of disk space"}
		h := p.choose(voters, because, func(v Voter) bool { return v.AvailableBytes >= spaceFactor*leader.AvailableBytes })
		if h != nil {
			return h
		}
	}
	if p.disk.strain >= slowStrainLimit {
		return p.choose(voters, slowDisk(leader), func(v Voter) bool { return v.wouldLeadFaster(leader) })
	}
	return nil
}

// choose returns a handover to the best voter that can serve and is better than the leader, or nil.
func (p *Planner) choose(voters []Voter, because Obstacle, isBetter func(Voter) bool) *Handover {
	for _, v := range p.Rank(voters) {
		known := v.Reported || because.Cause == health.CannotReplicate // Reports may not pass the leader's link either.
		able := v.Prompt && v.Obstacle == nil && v.Level != health.Unhealthy && v.hasSpace()
		if known && able && isBetter(v) && p.steady(v) {
			p.pause = retryTicks
			return &Handover{To: v, Because: because}
		}
	}
	return nil
}
