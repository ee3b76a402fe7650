package succession

import (
	"fmt"
	"slices"
	"time"

	"rpp-node/cluster/monitor/health"
)

// Every command waits for the leader's disk, but only for the faster half of the followers' disks. A leader with a slow
// disk therefore hands over if a majority of the voters is much faster. Without such a majority, the next leader would
// wait for a slow disk too, and so would its election.
//
// A disk may be slow only under the load of a leader, and would then always look like the better choice. A voter
// therefore remembers how slow it was when it last led, and reports that beside its present speed. It cannot know
// whether its disk has been repaired since, so it forgets after a while, which grows each time.

// diskMemory is what a voter remembers about its own disk.
type diskMemory struct {
	strain  int           // grows while this voter leads and a majority is much faster
	leading time.Duration // the sync time at the latest such tick

	led       time.Duration // the value of leading when this voter last stopped leading under strain
	age, span int           // the ticks since then, and the ticks for which led counts
}

func (m *diskMemory) observe(voters []Voter) {
	m.age++
	leader, leads := leaderOf(voters)
	switch {
	case leads && isOutpaced(leader, voters):
		m.strain = min(m.strain+strainStep, slowStrainLimit)
		m.leading = leader.SyncTime
	case leads:
		m.strain = max(m.strain-1, 0)
	case m.strain > 0:
		if m.age > m.span+rememberTicksMax {
			m.span = 0
		}
		span := min(max(rememberGrowth*m.span, rememberTicksMin), rememberTicksMax)
		*m = diskMemory{led: m.leading, span: span}
	}
}

// LeaderSyncTime returns this voter's value of Voter.LeaderSyncTime.
func (p *Planner) LeaderSyncTime() time.Duration {
	if p.disk.age >= p.disk.span {
		return 0
	}
	return p.disk.led
}

func leaderOf(voters []Voter) (leader Voter, found bool) {
	i := slices.IndexFunc(voters, func(v Voter) bool { return v.Leads })
	if i < 0 {
		return Voter{}, false
	}
	return voters[i], true
}

// isOutpaced reports whether a majority of the voters can serve, and has much faster disks than the leader.
func isOutpaced(leader Voter, voters []Voter) bool {
	faster := 0
	for _, v := range voters {
		if v.Prompt && OwnObstacle(v.Findings) == nil && v.outpaces(leader) {
			faster++
		}
	}
	return faster > len(voters)/2
}

// outpaces reports whether the leader's disk is slow, and that of this follower is much faster.
func (v Voter) outpaces(leader Voter) bool {
	if v.Leads || !v.Reported || v.SyncTime == 0 || leader.SyncTime < SlowSyncTime {
		return false
	}
	return syncFactor*v.SyncTime <= leader.SyncTime
}

// wouldLeadFaster is outpaces for a successor, whose disk must also bear the load of a leader.
func (v Voter) wouldLeadFaster(leader Voter) bool {
	return v.outpaces(leader) && syncFactor*v.LeaderSyncTime <= leader.SyncTime
}

// slowness orders successors by their disks. It is 0 for all disks that are not slow.
func (v Voter) slowness() time.Duration {
	if worst := max(v.SyncTime, v.LeaderSyncTime); worst >= SlowSyncTime {
		return worst
	}
	return 0
}

func slowDisk(leader Voter) Obstacle {
	return Obstacle{Cause: health.DiskSlow, Reason: fmt.Sprintf(
		"each sync of its disk takes about %s, and a majority of the voters is much faster", leader.SyncTime.Round(10*time.Millisecond))}
}
