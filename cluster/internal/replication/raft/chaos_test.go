package raft_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/test/fakedisk"
	"rpp-node/cluster/test/fakenet"
	"rpp-node/prover/platform/testenv"
)

var (
	seeds = flag.Int("seeds", 16, "how many seeds TestChaos runs")
	seed  = flag.Int("seed", 1, "the first of them")
)

// The library, the wrappers and Pebble run together with slow syncs, frequent snapshots, few trailing entries, long
// conflicts, lost messages, crashes and elections. The oracle checks each step.
func TestChaos(t *testing.T) { t.Log(runSeeds(t, *seed, *seeds)) }

// TestChaosGate prints the gate's line.
func TestChaosGate(t *testing.T) {
	testenv.Gate(t, "gate-bubble")
	count := testenv.Scaled(t, 2000)
	sum := runSeeds(t, 1, count)
	fmt.Printf("raft seeds=%d %v\n", count, sum)
	if min(sum.acknowledged, sum.replaced, sum.installed, sum.crashes, sum.leaders) < count {
		t.Error("not enough has happened")
	}
}

func runSeeds(t *testing.T, first, count int) (sum events) {
	var mu sync.Mutex
	t.Run("seed", func(t *testing.T) {
		for seed := first; seed < first+count; seed++ {
			t.Run(strconv.Itoa(seed), func(t *testing.T) {
				t.Parallel()
				bubble(t, func(t *testing.T) {
					happened := newChaos(t, uint64(seed)).run()
					if t.Failed() {
						t.Logf("a seed does not fix the order of goroutines; repeat with -run 'TestChaos$' -count 20 -seeds 1 -seed %d", seed)
					}
					mu.Lock()
					defer mu.Unlock()
					sum.add(happened)
				})
			})
		}
	})
	return sum
}

const (
	chaosRounds = 3
	// catchUpTime exceeds the library's longest pause between two attempts, which is 10 s.
	catchUpTime = 30 * time.Second
)

// chaos is one seed's cluster and its plan of faults. Only the test's goroutine calls its methods.
type chaos struct {
	t      *testing.T
	rng    *rand.Rand
	oracle *oracle
	net    *fakenet.Raft
	voters []*voter
	// streams selects the library's network transport with its pipelines. It loses whole connections instead of messages.
	streams bool
	loss    float64

	commands   int
	background sync.WaitGroup // the calls, and the ends of crashed processes
}

func newChaos(t *testing.T, seed uint64) *chaos {
	c := &chaos{t: t, rng: rand.New(rand.NewPCG(seed, 1)), net: fakenet.NewRaft(seed)}
	c.streams = c.oneIn(5)
	c.loss = pick(c, 0, 0, 0.01, 0.1)
	c.net.Delay(100*time.Microsecond, c.milliseconds(1, 1, 5, 20))
	for i := range pick(c, 3, 5) {
		c.voters = append(c.voters, &voter{id: string(rune('a' + i)), disk: fakedisk.NewMemory()})
	}
	c.oracle = newOracle(t, len(c.voters))
	return c
}

// tune draws the settings of one process. They differ among the voters, so that their logs begin at different entries.
func (c *chaos) tune(conf *raft.Config) {
	conf.TrailingLogs = pick[uint64](c, 1, 4, 20, 1000)
	conf.SnapshotThreshold = pick[uint64](c, 5, 20, 1000)
	conf.SnapshotInterval = c.milliseconds(100, 500)
	conf.AppendEntriesMax = pick(c, 2, 8, 64)
	conf.RPCTimeout = 500 * time.Millisecond
}

func pick[T any](c *chaos, among ...T) T { return among[c.rng.IntN(len(among))] }

func (c *chaos) milliseconds(among ...time.Duration) time.Duration {
	return pick(c, among...) * time.Millisecond
}

func (c *chaos) oneIn(n int) bool { return c.rng.IntN(n) == 0 }

// pause waits for up to a time. Short pauses are the most likely, because they make operations overlap.
func (c *chaos) pause(most time.Duration) {
	time.Sleep(time.Duration(c.rng.Int64N(int64(most))) >> c.rng.IntN(6))
}

func (c *chaos) run() events {
	for _, v := range c.voters {
		c.start(v)
	}
	for round := 0; round < chaosRounds && !c.t.Failed(); round++ {
		c.net.Loss(c.loss)
		c.diverge()
		c.rejoin()
		if round == chaosRounds-1 || c.oneIn(2) {
			c.catchUp()
		}
	}
	c.finish()
	return c.oracle.verdict()
}

// diverge cuts a minority off, as a rule with the leader, and lets both sides write.
func (c *chaos) diverge() {
	old := c.leader()
	c.write(old)
	c.disturb()
	minority := []*voter{old}
	if c.oneIn(4) {
		minority[0] = pick(c, c.voters...)
	}
	if len(c.voters) == 5 {
		minority = append(minority, pick(c, c.voters...))
	}
	for _, v := range minority {
		v.isolated = true
	}
	c.connect()
	c.write(old)
	c.write(c.leader())
	c.disturb()
	// The first leader of the majority has a message ready that would end the conflict. A later leader must search for it.
	if !c.oneIn(4) {
		c.elect(pick(c, slices.DeleteFunc(slices.Clone(c.voters), func(v *voter) bool { return v.isolated })...))
		c.write(c.leader())
		c.disturb()
	}
	if !c.oneIn(4) {
		c.pause(time.Second)
		c.snapshot(c.leader())
		c.pause(time.Second)
	}
}

// rejoin brings the minority back one by one, and disturbs each voter while it catches up or just afterwards.
func (c *chaos) rejoin() {
	for _, i := range c.rng.Perm(len(c.voters)) {
		v := c.voters[i]
		if !v.isolated {
			continue
		}
		v.isolated = false
		c.connect()
		// The voter also reaches the rest of the minority, which the leader does not reach.
		c.pause(time.Second)
		switch leader := c.leader(); c.rng.IntN(6) {
		case 0:
			c.crash(v)
		case 1:
			c.crash(leader)
		case 2:
			c.write(leader)
			c.snapshot(leader)
		default:
			c.await(2*time.Second, func() bool { return v.node.CommitIndex() >= c.oracle.committedIndex() })
			c.elect(v)
		}
		c.disturb()
	}
}

// disturb injects a few faults at random voters.
func (c *chaos) disturb() {
	for range c.rng.IntN(4) {
		c.pause(300 * time.Millisecond)
		switch v := pick(c, c.voters...); c.rng.IntN(10) {
		case 0:
			c.crash(v)
		case 1:
			c.net.Cut(address(v.id), address(pick(c, c.voters...).id))
		case 2:
			c.transfer(c.leader(), v)
		case 3:
			v.disk.SetSyncTime(c.milliseconds(0, 100, 400))
		case 4, 5:
			c.snapshot(v)
		case 6:
			c.write(c.leader())
		default:
			c.trickle(v)
		}
	}
	c.pause(300 * time.Millisecond)
}

// connect heals all links, except those between the isolated voters and a leader's side. A voter that has been isolated
// in this round keeps its links to the minority.
func (c *chaos) connect() {
	c.net.Heal()
	for _, v := range c.voters {
		v.wasIsolated = v.wasIsolated || v.isolated
	}
	for _, v := range c.voters {
		for _, other := range c.voters {
			if v.isolated && !other.wasIsolated {
				c.net.Cut(address(v.id), address(other.id))
				c.net.Cut(address(other.id), address(v.id))
			}
		}
	}
	if !slices.ContainsFunc(c.voters, func(v *voter) bool { return v.isolated }) {
		for _, v := range c.voters {
			v.wasIsolated = false
		}
	}
}

// catchUp ends the faults. Every voter must then apply all committed commands, without a new command to prompt it.
func (c *chaos) catchUp() {
	c.net.Heal()
	c.net.Loss(0)
	for _, v := range c.voters {
		v.disk.SetSyncTime(time.Millisecond)
	}
	c.background.Wait()
	caughtUp := c.await(catchUpTime, func() bool {
		leader := c.currentLeader()
		if leader == nil {
			return false
		}
		end := leader.node.LastIndex()
		return !slices.ContainsFunc(c.voters, func(v *voter) bool { return v.node.CommitIndex() < end || !v.machine.isCurrent() })
	})
	if !caughtUp {
		c.oracle.fail("the voters do not catch up within %v: %v", catchUpTime, c.voters)
	}
	// A heartbeat that was lost before may still cost the leader its lease.
	commits := c.await(catchUpTime, func() bool { return c.leader().node.Barrier(short()) == nil })
	if !commits {
		c.oracle.fail("the leader commits nothing after the faults have ended: %v", c.voters)
	}
	for _, v := range c.voters {
		c.drawSyncTime(v)
	}
}

func (c *chaos) finish() {
	c.background.Wait()
	for _, v := range c.voters {
		c.background.Go(v.process.end)
	}
	c.background.Wait()
	time.Sleep(time.Minute) // The library leaves timers behind, whose goroutines must end within the bubble.
}

// await reports whether a condition holds within a time. It gives up as soon as the test has failed.
func (c *chaos) await(most time.Duration, holds func() bool) bool {
	for end := time.Now().Add(most); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) || c.t.Failed() {
			return false
		}
	}
	return true
}

func (c *chaos) currentLeader() (leader *voter) {
	for _, v := range c.voters {
		if !v.isolated && v.node.State() == raft.Leader && (leader == nil || v.node.Term() > leader.node.Term()) {
			leader = v
		}
	}
	return leader
}

// leader waits for a leader. If the faults prevent an election, it returns any voter.
func (c *chaos) leader() *voter {
	var leader *voter
	if c.await(2*time.Second, func() bool { leader = c.currentLeader(); return leader != nil }) {
		return leader
	}
	return pick(c, c.voters...)
}

// write proposes a burst of commands at once.
func (c *chaos) write(v *voter) {
	for range pick(c, 1, 3, 10, 25, 80) {
		c.propose(v, 0)
	}
}

// trickle proposes commands one after another, while the plan goes on.
func (c *chaos) trickle(v *voter) {
	for i := range 20 {
		c.propose(v, time.Duration(i)*40*time.Millisecond)
	}
}

func (c *chaos) propose(v *voter, after time.Duration) {
	c.commands++
	p, command := v.process, strconv.Itoa(c.commands)
	c.background.Go(func() {
		time.Sleep(after)
		index, _, err := p.node.Apply(within(time.Second), []byte(command))
		c.oracle.answered(p, command, index, err)
	})
}

// elect asks the leader to hand over to a voter, and waits a while for that.
func (c *chaos) elect(v *voter) {
	c.transfer(c.leader(), v)
	c.await(time.Second, func() bool { return v.node.State() == raft.Leader })
}

// snapshot and transfer may fail, as they do for an operator during a fault.
func (c *chaos) snapshot(v *voter) {
	node := v.node
	c.background.Go(func() { _, _, _ = node.Snapshot(short()) })
}

func (c *chaos) transfer(from, to *voter) {
	node := from.node
	c.background.Go(func() { _ = node.TransferLeadership(short(), to.id) })
}
