package succession

import (
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
)

const fast, slow = time.Millisecond, 2 * time.Second

// slowOn gives a slow disk to the voters whose names are among the letters.
func slowOn(letters string) func(Voter) time.Duration {
	return func(v Voter) time.Duration {
		if strings.Contains(letters, v.Name) {
			return slow
		}
		return fast
	}
}

func TestSlowLeaderHandsOverOnlyToAFasterMajority(t *testing.T) {
	const ms, unknown = time.Millisecond, 0
	for _, test := range []struct {
		name      string
		syncTimes []time.Duration // of a, b and so on
		leaders   string          // any of these
	}{
		{"a slow leader", []time.Duration{slow, fast, fast}, "bc"},
		{"a slow leader below the limit of health", []time.Duration{150 * ms, 10 * ms, 10 * ms}, "bc"},
		{"a slow follower", []time.Duration{fast, slow, fast}, "a"},
		{"all are slow", []time.Duration{slow, slow, slow}, "a"},
		{"the others are a little faster", []time.Duration{slow, slow / 3, slow / 3}, "a"},
		{"all are slow, but the leader much more", []time.Duration{slow, 200 * ms, 400 * ms}, "b"},
		{"no disk is slow", []time.Duration{50 * ms, fast, fast}, "a"},
		{"one voter", []time.Duration{slow}, "a"},
		{"two voters", []time.Duration{slow, fast}, "a"},
		{"two slow voters of three", []time.Duration{slow, slow, fast}, "a"},
		{"two slow voters of five", []time.Duration{slow, fast, fast, fast, slow}, "bcd"},
		{"three slow voters of five", []time.Duration{slow, fast, fast, slow, slow}, "a"},
		{"followers that have not measured their disks", []time.Duration{slow, unknown, unknown}, "a"},
	} {
		c := clusterOf(strings.Split("abcde", "")[:len(test.syncTimes)]...)
		for i, syncTime := range test.syncTimes {
			c.voters[i].SyncTime = syncTime
			if syncTime == slow {
				c.voters[i].Findings = slowFindings
			}
		}
		c.run(15)
		first := c.leader()
		c.run(1000)
		if !strings.Contains(test.leaders, first) || c.leader() != first || c.handovers > 1 {
			t.Errorf("%s: %s leads at first, and %s after %d handovers", test.name, first, c.leader(), c.handovers)
		}
	}
}

var slowFindings = []health.Finding{{Level: health.Degraded, Cause: health.DiskSlow}}

func TestSlowLeaderStaysIfAFollowerCannotHelp(t *testing.T) {
	for name, change := range map[string]func(*Voter){
		"down":                     func(v *Voter) { v.Prompt = false },
		"full":                     func(v *Voter) { v.Findings = full },
		"without a report":         func(v *Voter) { v.Reported = false },
		"slow by its health alone": func(v *Voter) { v.SyncTime, v.Findings = 0, slowFindings },
	} {
		c := newCluster()
		c.voters[0].Findings = slowFindings
		for i, v := range c.voters {
			c.voters[i].SyncTime = slowOn("a")(v)
		}
		change(&c.voters[1])
		if c.run(1000); c.handovers != 0 {
			t.Errorf("a follower is %s, but %s leads", name, c.leader())
		}
	}
}

func TestShortSlowdownsCauseNoHandover(t *testing.T) {
	c := newCluster()
	for range 100 {
		c.syncTime = slowOn("a")
		c.run(8)
		c.syncTime = slowOn("")
		c.run(20)
	}
	if c.handovers != 0 {
		t.Errorf("%d handovers", c.handovers)
	}
}

func TestSlowVoterThatLeadsAgainHandsOverAgain(t *testing.T) {
	c := newCluster()
	c.syncTime = slowOn("a")
	for turn := range 10 {
		c.elect("a")
		if c.run(15); c.leader() == "a" {
			t.Fatalf("the slow voter keeps its leadership %d", turn)
		}
	}
}

func TestSuccessorThatTurnsSlowHandsOver(t *testing.T) {
	c := newCluster()
	for _, ticks := range []int{15, 15, rememberTicksMin} { // The third needs a voter that has been slow itself.
		leader := c.leader()
		c.syncTime = slowOn(leader)
		if c.run(ticks); c.leader() == leader {
			t.Fatalf("%s keeps leading", leader)
		}
	}
}

func TestDisksThatAreSlowUnderALeadersLoadRarelyMoveIt(t *testing.T) {
	c := newCluster()
	c.syncTime = func(v Voter) time.Duration { return slowOn(c.leader())(v) }
	const hour = 60 * 60
	for _, period := range []struct{ ticks, handoversMax int }{{100, 2}, {hour, 6}, {24 * hour, 6}, {24 * hour, 3}} {
		c.handovers = 0
		if c.run(period.ticks); c.handovers > period.handoversMax {
			t.Errorf("%d handovers in %d ticks", c.handovers, period.ticks)
		}
	}
}

func TestEveryHandoverPrefersAFastDisk(t *testing.T) {
	for slowVoter, want := range map[string]string{"b": "c", "c": "b"} {
		c := newCluster()
		c.syncTime = slowOn(slowVoter)
		c.voters[0].Findings = []health.Finding{{Level: health.Unhealthy, Cause: health.OpenFiles}}
		if c.run(1000); c.leader() != want || c.handovers != 1 {
			t.Errorf("%s is slow, and %s leads after %d handovers", slowVoter, c.leader(), c.handovers)
		}
	}
}

// The other voters have recently been slow leaders, so only their space can make them better.
func TestSlowLeaderThatRefusesJobsHandsOverForSpace(t *testing.T) {
	c := newCluster()
	c.syncTime = func(v Voter) time.Duration { return slowOn(c.leader())(v) }
	c.run(50)
	former, handovers := c.leader(), c.handovers
	for i, v := range c.voters {
		c.voters[i].AvailableBytes = 1 << 40
		if v.Leads {
			c.voters[i].AvailableBytes = 1 << 30
		}
	}
	c.extra = []health.Finding{{Cause: health.RecentRefusals, Subject: string(fault.CodeDiskFull)}}
	if c.run(5); c.leader() == former || c.handovers != handovers+1 {
		t.Errorf("%s leads after %d further handovers", c.leader(), c.handovers-handovers)
	}
}
