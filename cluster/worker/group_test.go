package worker

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/workerstate"
)

// handshakeTimeout is how long one try to connect to a silent worker takes.
const handshakeTimeout = 3 * time.Second

// member is one worker of a group whose workers are connected in memory.
type member struct {
	*rig
	group  *group
	rank   int
	leader *conn
	frozen chan struct{} // closed when it stops sending and receiving
	// slowFor is the time from the start of the test in which it completes no handshake.
	slowFor time.Duration
}

type group struct {
	members []*member
	began   time.Time
	grant   *internalv1.Grant // of the coordinator
}

// withWorkers runs a test with a coordinator and 16 helpers, whose devices never finish.
func withWorkers(t *testing.T, test func(g *group)) {
	synctest.Test(t, func(t *testing.T) {
		g := &group{began: time.Now(), grant: registeredGrant(1)}
		g.grant.Witness, g.grant.Attached, g.grant.WitnessBytes, g.grant.Feeders = nil, true, 1, [][]byte{feeder[:]}
		g.grant.Crew = &internalv1.Crew{LogShards: 5, Open: true}
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer cancel()
		for rank := range 17 {
			node := [32]byte{byte(rank)}
			g.grant.Crew.Seats = append(g.grant.Crew.Seats, &internalv1.Seat{Device: strconv.Itoa(rank), Node: node[:], Fence: fence(1 + rank).Message()})
			m := g.add(t, rank)
			running.Go(func() { m.Run(ctx) })
			m.leader = m.connect()
		}
		test(g)
	})
}

func (g *group) add(t *testing.T, rank int) *member {
	m := &member{group: g, rank: rank, frozen: make(chan struct{})}
	m.rig = &rig{t: t, net: &network{conns: make(chan *conn, 64)}, dev: &fake{info: Info{Name: "cpu0", Kind: "fake", Threads: 1}, takes: time.Hour}}
	var err error
	m.Worker, err = New(Config{
		Leader: m.net, Circuits: anyCircuit{}, Peers: m, Devices: []Device{m.dev},
		Log: slog.New(slog.DiscardHandler), Now: time.Now, Jitter: func() float64 { return 0 },
	})
	if err != nil {
		t.Fatal(err)
	}
	g.members = append(g.members, m)
	return m
}

func (g *group) grantAll() {
	for _, m := range slices.Backward(g.members) {
		grant := proto.CloneOf(g.grant)
		grant.Crew.Seat, grant.Fence = uint32(m.rank), fence(1+m.rank).Message()
		m.leader.grant(grant)
		m.leader.quiet(m.t)
	}
}

func (g *group) freeze(ranks []int) {
	for _, rank := range ranks {
		close(g.members[rank].frozen)
	}
}

// feed sends the traces to the coordinator.
func (g *group) feed() {
	r := &feedRig{rig: g.members[0].rig}
	r.finish(r.call(feeder, g.grant.Job, fence(1), accepted), 1, accepted)
}

// task returns what a member's device runs, or nil.
func (m *member) task() (task *Task) {
	synctest.Wait()
	m.dev.set(func() {
		if len(m.dev.tasks) > 0 {
			task = m.dev.tasks[0]
		}
	})
	return task
}

func (m *member) isFrozen() bool {
	select {
	case <-m.frozen:
		return true
	default:
		return false
	}
}

// OpenLink implements Peers.
func (m *member) OpenLink(ctx context.Context, to *internalv1.Seat) (Link, error) {
	callee := m.group.members[to.Node[0]]
	if m.isFrozen() || callee.isFrozen() || time.Since(m.group.began) < callee.slowFor {
		ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
		defer cancel()
		<-ctx.Done()
		return nil, ctx.Err()
	}
	open, cancel := context.WithCancelCause(m.ctx)
	there, back := make(chan *internalv1.Piece), make(chan *internalv1.Piece)
	go func() {
		err := callee.ServePeer(open, [32]byte{byte(m.rank)}, &pipeEnd{callee, open, cancel, there, back})
		if !callee.isFrozen() {
			cancel(cmp.Or(err, io.EOF))
		}
	}()
	return &pipeEnd{m, open, cancel, back, there}, nil
}

// pipeEnd is a member's end of a stream. It falls silent when that member freezes.
type pipeEnd struct {
	owner   *member
	open    context.Context
	cancel  context.CancelCauseFunc
	in, out chan *internalv1.Piece
}

func (e *pipeEnd) Send(m *internalv1.Piece) error {
	out := e.out
	if e.owner.isFrozen() {
		out = nil
	}
	select {
	case out <- proto.CloneOf(m):
		return nil
	case <-e.open.Done():
		return io.ErrClosedPipe
	}
}

func (e *pipeEnd) Receive([]byte) (*internalv1.Piece, error) {
	select {
	case m := <-e.in:
		if !e.owner.isFrozen() {
			return m, nil
		}
		<-e.open.Done()
	case <-e.open.Done():
	}
	return nil, context.Cause(e.open)
}

func (e *pipeEnd) Close() {
	if !e.owner.isFrozen() {
		e.cancel(io.ErrClosedPipe)
	}
}

// wantAtWork checks that all members but those of the frozen ranks have begun, and that the coordinator's links reach them.
func (g *group) wantAtWork(frozen []int) {
	t, coordinator := g.members[0].t, g.members[0].task()
	for _, m := range g.members[1:] {
		if slices.Contains(frozen, m.rank) {
			continue
		}
		task := m.task()
		if task == nil {
			t.Fatalf("rank %d has not begun after %v", m.rank, time.Since(g.began))
		}
		go coordinator.Links[m.rank-1].Send(&internalv1.Piece{Data: []byte{byte(m.rank)}})
		if got, err := task.Links[0].Receive(nil); err != nil || got.Data[0] != byte(m.rank) {
			t.Errorf("rank %d gets %v from its coordinator (%v)", m.rank, got, err)
		}
		m.leader.quiet(t)
	}
}

// wantHandovers checks that no device waits a second timeout for a frozen participant before it takes its witness over.
func (g *group) wantHandovers(frozen []int) {
	began := time.Now()
	var yielding sync.WaitGroup
	for _, m := range g.members {
		if task := m.task(); task != nil && !slices.Contains(frozen, m.rank) {
			yielding.Go(func() { task.HandOverWitness(new(tableOwnedWitness)) })
		}
	}
	if yielding.Wait(); time.Since(began) > handoverTimeout+keepAliveInterval {
		g.members[0].t.Errorf("the handovers have taken %v", time.Since(began))
	}
}

func (g *group) wantUnreached(ranks []int) {
	c := g.members[0]
	var got []int
	for _, rank := range c.leader.lastBeat(c.t).Devices[0].Unreached {
		got = append(got, int(rank))
	}
	if slices.Sort(got); !slices.Equal(got, ranks) {
		c.t.Errorf("the coordinator cannot reach the ranks %v, want %v", got, ranks)
	}
}

func TestFrozenHelpersCostTheOthersOneWait(t *testing.T) {
	const slack = time.Second // for the requests to further participants
	for name, frozen := range map[string][]int{"first": {1, 2, 3, 4}, "adjacent": {6, 7, 8, 9}, "scattered": {2, 6, 11, 15}, "pairs": {3, 4, 9, 10}} {
		t.Run(name+" before their grants", func(t *testing.T) {
			withWorkers(t, func(g *group) {
				g.freeze(frozen)
				g.grantAll()
				g.feed()
				time.Sleep(workerstate.AnswerTimeout + slack)
				g.wantAtWork(frozen)
				time.Sleep(workerstate.PeerTimeout)
				g.wantUnreached(frozen)
			})
		})
		t.Run(name+" after their calls", func(t *testing.T) {
			withWorkers(t, func(g *group) {
				g.grantAll()
				time.Sleep(time.Second)
				g.freeze(frozen)
				g.feed()
				time.Sleep(workerstate.PeerTimeout + slack)
				g.wantHandovers(frozen)
				g.wantAtWork(frozen)
				g.wantUnreached(nil)
			})
		})
	}
}

func TestCoordinatorWithoutAnyHelperWaitsOnce(t *testing.T) {
	withWorkers(t, func(g *group) {
		c, helpers := g.members[0], []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16}
		g.freeze(helpers)
		g.grantAll()
		g.feed()
		time.Sleep(workerstate.AnswerTimeout)
		task := c.task()
		if task == nil {
			c.t.Fatal("the coordinator has not begun")
		}
		task.HandOverWitness(new(tableOwnedWitness))
		if took := time.Since(g.began); took > workerstate.AnswerTimeout {
			c.t.Errorf("the device has its witness after %v", took)
		}
		for _, l := range task.Links[:task.Helpers()] {
			if _, err := l.Receive(nil); err == nil {
				c.t.Error("a frozen helper has answered")
			}
		}
		if took := time.Since(g.began); took > workerstate.PeerTimeout {
			c.t.Errorf("the device knows after %v that it must compute all shards", took)
		}
		g.wantUnreached(helpers)
	})
}

func TestSlowHelpersStayInTheirGroup(t *testing.T) {
	withWorkers(t, func(g *group) {
		for _, m := range g.members[5:14] {
			m.slowFor = 2 * handshakeTimeout
		}
		g.grantAll()
		g.feed()
		time.Sleep(workerstate.AnswerTimeout)
		if g.members[0].task() == nil {
			g.members[0].t.Fatal("the coordinator still waits for the slow helpers")
		}
		time.Sleep(2 * handshakeTimeout)
		g.wantAtWork(nil)
		g.wantUnreached(nil)
	})
}

func TestShortProofReportsTheHelpersThatHaveNotAnswered(t *testing.T) {
	withWorkers(t, func(g *group) {
		c := g.members[0]
		c.dev.set(func() { c.dev.takes = time.Second })
		g.freeze([]int{7})
		g.members[16].leader.Close() // This worker answers, but never gets its grant.
		g.grantAll()
		g.feed()
		time.Sleep(workerstate.AnswerTimeout + time.Second)
		if report := c.leader.report(c.t, fence(1), internalv1.Outcome_OUTCOME_PROVED); !slices.Equal(report.Unreached, []uint32{7}) {
			c.t.Errorf("the report names the ranks %v", report.Unreached)
		}
	})
}
