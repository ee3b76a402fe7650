package engine

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/usercircuit/shapetest"
)

// openGroup is a proof whose helpers all come through the listener.
type openGroup struct {
	*team
	joins   chan split.Joiner
	streams []net.Conn // the coordinator's ends, by rank
	paused  []time.Time
	relay   *split.Peer // of the helpers; may be nil
	helping sync.WaitGroup
}

// pausable is a helper's end of its stream.
type pausable struct {
	net.Conn
	until *time.Time
}

func (p pausable) Write(b []byte) (int, error) {
	time.Sleep(time.Until(*p.until))
	return p.Conn.Write(b)
}

func (g *openGroup) join(rank int, shares ...int) {
	here, there := net.Pipe()
	g.streams[rank] = here
	g.joins <- split.Joiner{Rank: rank, Stream: here, Shares: shares}
	g.helping.Go(func() {
		job := g.job(&g.members[rank])
		job.group.Relay = g.relay
		_ = job.help(pausable{there, &g.paused[rank]}, stark.Options{Device: cmp.Or[device.Device](g.members[rank].device, device.NewCPU(1)), Plan: g.plan})
	})
}

// proveOpen proves in virtual time, in which each result takes the coordinator so long. It calls atStage when a stage begins.
func (m *team) proveOpen(t *testing.T, pace time.Duration, atStage func(*openGroup, stark.Stage)) (err error) {
	var proof []byte
	synctest.Test(t, func(*testing.T) {
		g := &openGroup{team: m, joins: make(chan split.Joiner, len(m.members)), streams: make([]net.Conn, len(m.members)), paused: make([]time.Time, len(m.members))}
		defer g.helping.Wait()
		m.members[0].Listener = &split.Listener{Joins: g.joins, OnResult: func() { time.Sleep(pace) }}
		proof, err = m.job(&m.members[0]).prove(stark.Options{Device: m.device, Plan: m.plan, Begin: func(s stark.Stage) {
			synctest.Wait()
			atStage(g, s)
		}})
		for _, stream := range slices.DeleteFunc(g.streams, func(c net.Conn) bool { return c == nil }) {
			stream.Close()
		}
	})
	if err == nil && !bytes.Equal(proof, m.whole(t)) {
		t.Error("the proof differs from the whole proof")
	}
	return err
}

// resultsBy counts the results of a step that the coordinator has taken from a position.
func (m *team) resultsBy(rank int, step string) (n int) {
	for _, e := range m.members[0].Journal {
		if e.By == rank && e.Name == step {
			n++
		}
	}
	return n
}

var eightShards = shard.Plan{LogShards: 3, LogCrown: 3, LogGather: 3, Even: true}

func TestJoinerOwnsItsShare(t *testing.T) {
	m := newTeam(t, hidingDesign, 2)
	m.plan = eightShards
	err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
		if s == stark.StageTrace {
			g.join(1, 2, 6)
		}
	})
	if n := m.resultsBy(1, "open"); err != nil || n < 5 {
		t.Errorf("the helper has opened %d of 8 shards, want about 6 (%v)", n, err)
	}
}

func TestFirstRequestOfAJoinerIsReportedWhileItRuns(t *testing.T) {
	m := newTeam(t, hidingDesign, 2)
	m.plan = eightShards
	var first *split.Entry
	var journalBefore int
	err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
		if s != stark.StageTrace {
			return
		}
		g.join(1, 2, 6)
		m.members[0].Listener.OnJournal = func(journal, underWay []split.Entry) {
			ofJoiner := func(e split.Entry) bool { return e.By == 1 }
			if i := slices.IndexFunc(underWay, ofJoiner); first == nil && i >= 0 {
				first = &underWay[i]
				journalBefore = slices.IndexFunc(journal, ofJoiner)
			}
		}
	})
	if err != nil || first == nil {
		t.Fatalf("no request of the joiner was reported (%v)", err)
	}
	if journalBefore >= 0 || first.Name != "commit-trace" || first.Shard != 7 || first.Moved != split.Stolen {
		t.Errorf("the first reported request is %+v, after the joiner's result %d", first, journalBefore)
	}
}

func TestCoordinatorNamesTheHelperForWhichItWaits(t *testing.T) {
	m := newTeam(t, hidingDesign, 3)
	m.plan = eightShards
	var waited [3]time.Duration
	var awaited int
	var since time.Time
	err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
		switch s {
		case stark.StageTrace:
			since = time.Now()
			m.members[0].Listener.OnWait = func(rank int) {
				waited[awaited] += time.Since(since)
				awaited = rank
				since = time.Now()
			}
			g.join(1, 2, 3, 3)
			g.join(2, 2, 3, 3)
		case stark.StageOpen:
			g.paused[2] = time.Now().Add(500 * time.Millisecond)
		}
	})
	if err != nil || awaited != 0 || waited[1] != 0 || waited[2] < 400*time.Millisecond {
		t.Errorf("the coordinator has waited for %v by position, and still waits for %d (%v)", waited, awaited, err)
	}
}

// Otherwise the helper would buffer a second copy of the quotient once the group has grown.
func TestHelperClosesARelayThatItDoesNotNeed(t *testing.T) {
	m := newTeam(t, hidingDesign, 2)
	m.plan = eightShards
	relay, sender := net.Pipe()
	defer sender.Close()
	relay.SetReadDeadline(time.Unix(1, 0))
	err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
		if s == stark.StageTrace {
			g.relay = &split.Peer{Stream: relay}
			g.join(1, 4, 4)
		}
	})
	if _, read := relay.Read(nil); err != nil || m.resultsBy(1, "open") == 0 || read != io.ErrClosedPipe {
		t.Errorf("the helper has opened %d shards (%v), and reading its relay gives: %v", m.resultsBy(1, "open"), err, read)
	}
}

// The hashing of the traces is most of a proof, so a move of a shard must not repeat it.
func TestNoSubtreeIsBuiltTwiceAfterAMove(t *testing.T) {
	alone := newTeam(t, hidingDesign, 1)
	alone.plan = eightShards
	m := newTeam(t, hidingDesign, 2)
	m.plan = eightShards
	err := errors.Join(alone.proveOpen(t, 0, func(*openGroup, stark.Stage) {}), m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
		if s == stark.StageQuotient {
			g.join(1, 4, 4)
		}
	}))
	if err != nil || m.resultsBy(1, "open") != 4 {
		t.Fatalf("the helper has opened %d shards, want 4 (%v)", m.resultsBy(1, "open"), err)
	}
	// The helper may warm up with one shard of a commitment.
	all := alone.members[0].Participant.Made().LeavesHashed
	if shared := m.members[0].Participant.Made().LeavesHashed + m.members[1].Participant.Made().LeavesHashed; shared > all+all/8/4 {
		t.Errorf("the two participants have hashed %d leaves, and one alone %d", shared, all)
	}
}

func TestPausedHelperGetsItsShardsBack(t *testing.T) {
	m := newTeam(t, hidingDesign, 2)
	m.plan = eightShards
	err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
		switch s {
		case stark.StageTrace:
			g.join(1, 4, 4)
		case stark.StageLookup:
			g.paused[1] = time.Now().Add(10 * time.Second)
		case stark.StageQuotient:
			time.Sleep(time.Minute)
		}
	})
	if err != nil || m.resultsBy(1, "commit-lookup") > 0 || m.resultsBy(1, "reduce") != 4 {
		t.Errorf("the helper has %d results from its pause, and %d later (%v)", m.resultsBy(1, "commit-lookup"), m.resultsBy(1, "reduce"), err)
	}
}

// The coordinator has memory for a quarter of the blocks, so it cannot finish alone.
func TestGroupWaitsForTheReplacementOfALostHelper(t *testing.T) {
	for delay, want := range map[time.Duration]error{3 * time.Second: nil, 10 * time.Minute: nil, 2 * time.Hour: split.ErrTooFew} {
		m := newTeam(t, hidingDesign, 3)
		m.plan, m.members[0].maxBlocks = eightShards, 2
		err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
			switch s {
			case stark.StageTrace:
				g.join(1, 2, 6)
			case stark.StageOpen:
				g.streams[1].Close()
				g.paused[2] = time.Now().Add(delay)
				g.join(2, 2, 0, 6)
			}
		})
		if !errors.Is(err, want) || want == nil && m.resultsBy(2, "reduce") < 4 {
			t.Errorf("the replacement answers after %v: %v, and it has reduced %d shards", delay, err, m.resultsBy(2, "reduce"))
		}
	}
}

func TestLateJoinerSharesTheProofsOfWork(t *testing.T) {
	d := hidingDesign
	d.FoldGrinding = 16
	m := newTeam(t, d, 2)
	m.plan = eightShards
	err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
		if s == stark.StageFold {
			g.join(1, 4, 4)
		}
	})
	if work := m.members[1].Participant.Made(); err != nil || m.resultsBy(1, "grind") < 8 || work.RowsExtended > 0 {
		t.Errorf("the helper has %d proofs of work, and has made %+v (%v)", m.resultsBy(1, "grind"), work, err)
	}
}

// slowDevice counts the calls of Extend, with which a participant of a split extends rows beyond the committed domain.
// Its trees take virtual time, so that the coordinator requests the quotient in parts.
type slowDevice struct {
	device.Device
	pace       time.Duration
	counts     bool
	extensions int
}

func (d *slowDevice) Tree(s merkle.Suite, base []merkle.Digest, mats []matrix.Matrix, stop int) *tree.Tree {
	time.Sleep(d.pace)
	return d.Device.Tree(s, base, mats, stop)
}

func (d *slowDevice) Extend(f *field.Field, list []device.Extension) {
	if d.counts {
		d.extensions += len(list)
	}
	d.Device.Extend(f, list)
}

func TestShardsOfABlockShareTheFurtherCosetsOfTheQuotient(t *testing.T) {
	const blowup, chunks = 2, 8
	m := newTeam(t, shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 1, LogArity: 1, Queries: 4,
		Tables: []shapetest.Table{{LogRows: 8, Free: 4, Derived: 4, Terms: 1, Degree: 7}},
	}, 1)
	dev, plan := &slowDevice{Device: device.NewCPU(1), pace: time.Second}, shard.Plan{LogShards: 5, LogCrown: 3, LogGather: 3, Even: true}
	var proof []byte
	var err error
	synctest.Test(t, func(*testing.T) {
		m.members[0].Listener = &split.Listener{Joins: make(chan split.Joiner)}
		proof, err = m.job(&m.members[0]).prove(stark.Options{Device: dev, Plan: plan, Begin: func(s stark.Stage) {
			dev.counts = s == stark.StageQuotient
		}})
	})
	if err != nil || !bytes.Equal(proof, m.whole(t)) {
		t.Fatalf("the proof differs from the whole proof (%v)", err)
	}
	if dev.extensions != chunks-blowup {
		t.Errorf("%d cosets were extended for the quotient, want %d", dev.extensions, chunks-blowup)
	}
}

// The joiner is to own seven of the eight shards, but the coordinator has their rows too. Each of the two should build
// four subtrees, and the coordinator then builds the top of the tree.
func TestJoinerSharesTheRunningStepWithTheEarlierOwner(t *testing.T) {
	const tree = time.Minute
	design := hidingDesign
	design.Hides = false
	m := newTeam(t, design, 2)
	m.plan = eightShards
	m.device = &slowDevice{Device: device.NewCPU(1), pace: tree}
	m.members[1].device = &slowDevice{Device: device.NewCPU(1), pace: tree}
	var began time.Time
	var took time.Duration
	err := m.proveOpen(t, 0, func(g *openGroup, s stark.Stage) {
		switch s {
		case stark.StageCommit:
			began = time.Now()
			g.join(1, 1, 7)
		case stark.StageOpen:
			took = time.Since(began)
		}
	})
	if err != nil || took > 5*tree || m.resultsBy(1, "open") != 7 {
		t.Errorf("two members have built the commitment in %v, and the joiner has then opened %d shards (%v)", took, m.resultsBy(1, "open"), err)
	}
}

// A joiner would otherwise wait until the coordinator has extended the joiner's rows too.
func TestCoordinatorThatBeginsAloneFirstExtendsAnEighth(t *testing.T) {
	m := newTeam(t, hidingDesign, 1)
	m.plan = eightShards
	var extended []int64
	err := m.proveOpen(t, 0, func(_ *openGroup, s stark.Stage) {
		if s == stark.StageTrace {
			m.members[0].Listener.OnResult = func() { extended = append(extended, m.members[0].Participant.Made().RowsExtended) }
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	if all := extended[7]; extended[0] > all/8 || extended[3] > all/2 || all == 0 {
		t.Errorf("after each shard of the first step, the coordinator has extended %d rows", extended[:8])
	}
}
