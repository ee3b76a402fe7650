package succession

import (
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
)

var (
	full     = []health.Finding{{Level: health.Degraded, Cause: health.DiskFull}}
	isolated = []health.Finding{{Level: health.Unhealthy, Cause: health.CannotReplicate}}
)

// cluster has a planner on each voter, and carries out their handovers.
type cluster struct {
	voters    []Voter
	planners  []Planner
	extra     []health.Finding // of the cluster
	commit    uint64
	handovers int
	// syncTime, if it is set, gives each voter its SyncTime at each tick.
	syncTime func(Voter) time.Duration
}

func newCluster() *cluster { return clusterOf("a", "b", "c") }

func clusterOf(names ...string) *cluster {
	c := &cluster{planners: make([]Planner, len(names))}
	for _, name := range names {
		c.voters = append(c.voters, Voter{ID: name, Name: name, Leads: name == "a", Alive: true, Heard: true, Prompt: true, Reported: true})
	}
	return c
}

func (c *cluster) run(ticks int) {
	for range ticks {
		findings := c.extra
		for i, v := range c.voters {
			if c.syncTime != nil {
				c.voters[i].SyncTime = c.syncTime(v)
			}
			c.voters[i].LeaderSyncTime = c.planners[i].LeaderSyncTime()
			for _, f := range v.Findings {
				findings = append(findings, health.Finding{Cause: f.Cause, Subject: v.Name})
			}
		}
		var h *Handover
		for i, v := range c.voters {
			p, s := &c.planners[i], Sight{CommitIndex: c.commit, Own: v.Findings, Cluster: findings}
			if v.Leads {
				s.Voters = c.voters
			}
			p.Observe(s)
			if p.Judge(s.Voters); v.Leads {
				h = p.Decide(s.Voters)
			}
		}
		if h == nil {
			continue
		}
		c.handovers++
		c.elect(h.To.ID)
	}
}

func (c *cluster) elect(id string) {
	for i, v := range c.voters {
		c.voters[i].Leads = v.ID == id
	}
}

func (c *cluster) leader() string {
	for _, v := range c.voters {
		if v.Leads {
			return v.Name
		}
	}
	return ""
}

func TestDecide(t *testing.T) {
	refusals := []health.Finding{{Cause: health.RecentRefusals, Subject: string(fault.CodeDiskFull)}}
	for _, test := range []struct {
		name    string
		arrange func(c *cluster, a, b, other *Voter)
		leader  string
		mayFail int
	}{
		{"all can serve", func(*cluster, *Voter, *Voter, *Voter) {}, "a", 1},
		{"a full follower", func(_ *cluster, _, b, _ *Voter) { b.Findings = full }, "a", 0},
		{"one voter has room", func(_ *cluster, a, _, c *Voter) { a.Findings, c.Findings = full, full }, "b", 0},
		{"all are full", func(_ *cluster, a, b, c *Voter) { a.Findings, b.Findings, c.Findings = full, full, full }, "a", 0},
		{"the others have no margin", func(_ *cluster, a, b, c *Voter) { a.Findings, b.AvailableBytes, c.AvailableBytes = full, 1<<20, 1<<20 }, "a", 0},
		{"no reports", func(_ *cluster, a, b, c *Voter) { a.Findings, b.Reported, c.Reported = full, false, false }, "a", 0},
		{"a silent follower", func(_ *cluster, _, _, c *Voter) { c.Heard, c.Prompt = false, false }, "a", 0},
		{"a blocked follower", func(_ *cluster, a, _, c *Voter) { a.Findings, c.Blocked = full, true }, "b", 0},
		{"a lagging follower", func(k *cluster, a, b, _ *Voter) { k.commit, a.LastIndex, b.LastIndex = 9, 9, 9 }, "a", 0},
		{"followers without a link", func(_ *cluster, _, b, _ *Voter) {
			b.Findings = []health.Finding{{Level: health.Degraded, Cause: health.VoterLink}}
		}, "a", 0},
		{"an isolated leader", func(_ *cluster, a, b, c *Voter) {
			a.Findings, b.Reported, b.Blocked, c.Findings = isolated, false, true, full
		}, "b", 0},
		{"all are isolated", func(_ *cluster, a, b, c *Voter) {
			a.Findings, b.Level, c.Level = isolated, health.Unhealthy, health.Unhealthy
		}, "a", 0},
		{"large jobs fit elsewhere", func(k *cluster, a, b, c *Voter) {
			k.extra, a.AvailableBytes, b.AvailableBytes, c.AvailableBytes = refusals, 1<<30, 1<<31, 1<<30
		}, "b", 1},
		{"large jobs fit nowhere", func(k *cluster, a, b, _ *Voter) { k.extra, a.AvailableBytes, b.AvailableBytes = refusals, 1<<30, 3<<29 }, "a", 1},
	} {
		c := newCluster()
		test.arrange(c, &c.voters[0], &c.voters[1], &c.voters[2])
		c.run(1000)
		if c.leader() != test.leader || c.handovers > 1 || MayFail(c.voters) != test.mayFail {
			t.Errorf("%s: %s leads after %d handovers, and %d voters may fail", test.name, c.leader(), c.handovers, MayFail(c.voters))
		}
	}
}

func TestOnlyALastingOrFrequentProblemCausesAHandover(t *testing.T) {
	c := newCluster()
	c.voters[0].Findings = full
	c.run(3)
	c.voters[0].Findings = nil
	if c.run(60); c.handovers != 0 {
		t.Error("a problem of three ticks has caused a handover")
	}
	for range 10 {
		c.voters[0].Findings = full
		c.run(1)
		c.voters[0].Findings = nil
		c.run(1)
	}
	if c.handovers != 1 {
		t.Errorf("a leader that refuses every second job has caused %d handovers", c.handovers)
	}
}

// One disk after the other has free space for a while.
func TestHoveringDisksStopMovingTheLeadership(t *testing.T) {
	for _, ticksWithSpace := range []int{1, 5, 15, 30, steadyAgainTicks - 1} {
		c, early := newCluster(), 0
		for turn := range 120 {
			for i := range c.voters {
				c.voters[i].Findings = full
			}
			c.voters[turn%3].Findings = nil
			if c.run(ticksWithSpace); turn < 12 {
				early = c.handovers
			}
		}
		if c.handovers != early || ticksWithSpace < steadyTicks && early > 0 {
			t.Errorf("space for %d ticks: %d handovers, of which %d were in the first rounds", ticksWithSpace, c.handovers, early)
		}
		c.voters[0].Findings, c.voters[1].Findings, c.voters[2].Findings = full, nil, full
		if c.run(steadyAgainTicks + 1); c.leader() != "b" {
			t.Errorf("space for %d ticks: the voter that was repaired does not lead", ticksWithSpace)
		}
	}
}

func TestLinkFindings(t *testing.T) {
	link := func(alive bool, failing time.Duration) Link {
		l, now := Link{Name: "x", Alive: alive}, time.Unix(1, 0)
		l.Probed(false, now)
		l.Probed(failing == 0, now.Add(failing))
		return l
	}
	good, hiccup, blocked, dead := link(true, 0), link(true, time.Second), link(true, blockedAfter), link(false, time.Hour)
	for i, c := range []struct {
		links []Link
		want  health.Level
	}{
		{nil, health.Healthy},
		{[]Link{hiccup, dead}, health.Healthy},
		{[]Link{good, blocked}, health.Degraded},
		{[]Link{good, good, blocked, blocked}, health.Degraded},
		{[]Link{blocked, blocked}, health.Unhealthy},
		{[]Link{blocked, dead}, health.Unhealthy},
	} {
		if got := health.Worst(LinkFindings(c.links)); got != c.want {
			t.Errorf("case %d: %s, want %s", i, got, c.want)
		}
	}
}
