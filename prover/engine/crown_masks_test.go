package engine

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit/shapetest"
)

const shortTable = 1

// newCrownTeam returns a team for a tall table and a short table, which lies in the crown.
func newCrownTeam(t *testing.T, members int) *team {
	return newCrownTeamOver(t, hidingDesign.Ext, members)
}

func newCrownTeamOver(t *testing.T, ext *field.Ext, members int) *team {
	d := hidingDesign
	d.Ext, d.LogBlowup = ext, 2
	d.Tables = []shapetest.Table{d.Tables[0], d.Tables[0]}
	d.Tables[0].LogRows = 8
	m := newTeam(t, d, members)
	m.plan = shard.Plan{LogShards: 3, LogCrown: 9, LogGather: 9, Even: true}
	return m
}

// truncatedStream gives zeros for one stream from some element on.
type truncatedStream struct {
	mask.Generator
	stream mask.Stream
	end    int
}

func (g truncatedStream) Fill(dst []field.Elem, s mask.Stream, from int) {
	if g.Generator.Fill(dst, s, from); s == g.stream {
		clear(dst[min(max(g.end-from, 0), len(dst)):])
	}
}

// truncate makes a member lose a stream from some element on.
func (m *team) truncate(t *testing.T, place int, s mask.Stream, end int) {
	of := &m.members[place]
	if _, err := m.job(of).loadState(m.options(of)); err != nil {
		t.Fatal(err)
	}
	of.Job.Masks = truncatedStream{of.Job.Masks, s, end}
}

// pastSample lies behind the elements that every helper compares, so only the check of a whole matrix finds the loss.
const pastSample = 100

var shortRows = mask.Stream{Purpose: mask.Rows, Commitment: uint8(system.Main), Index: shortTable}

func wantFault(t *testing.T, name string, proof []byte, err error) {
	t.Helper()
	if proof != nil || !errors.Is(err, ErrFault) {
		t.Errorf("%s: the proof has %d bytes (%v), want a fault", name, len(proof), err)
	}
}

// coordinatorStreams lists the streams that only the coordinator of a crown team reads.
func coordinatorStreams(t *testing.T) (streams []mask.Stream) {
	m := newCrownTeam(t, 1)
	if _, err := m.job(&m.members[0]).loadState(m.options(&m.members[0])); err != nil {
		t.Fatal(err)
	}
	j := m.members[0].Job
	for kind, purposes := range map[system.RoundKind][]mask.Purpose{
		system.Main:        {mask.Rows, mask.Columns, mask.Salts},
		system.Permutation: {mask.Rows, mask.Columns, mask.Salts},
		system.Quotient:    {mask.Quotient, mask.Columns, mask.Salts},
		system.Random:      {mask.Polynomial, mask.Salts},
	} {
		mat := slices.IndexFunc(j.Round(kind).Mats, func(m system.Mat) bool { return m.Table == shortTable })
		for _, purpose := range purposes {
			streams = append(streams, mask.Stream{Purpose: purpose, Commitment: uint8(kind), Index: mat})
		}
	}
	return append(streams, mask.Stream{Purpose: mask.Salts, Commitment: mask.Folding, Index: len(j.Arities) - 4})
}

func TestHelperConfirmsEveryStreamOfTheCrown(t *testing.T) {
	for _, ext := range []*field.Ext{field.KoalaBear4, field.BabyBear8} {
		for _, s := range coordinatorStreams(t) {
			m := newCrownTeamOver(t, ext, 2)
			m.truncate(t, 0, s, pastSample)
			proof, err := m.split(t, 0, nil)
			wantFault(t, fmt.Sprintf("degree %d, %+v", ext.D, s), proof, err)
		}
	}
}

func TestCrownIsConfirmedInEveryKindOfGroup(t *testing.T) {
	for name, change := range map[string]func(*team){
		"no table is cut":          func(m *team) { m.plan.LogCrown = 12 },
		"a relay without any cut":  func(m *team) { m.plan.LogCrown, m.relayed = 12, true },
		"GPUs":                     func(m *team) { m.eachMember(0, func(of *member) { of.gpu = emulatedGPU{} }) },
		"little memory":            func(m *team) { m.eachMember(0, func(of *member) { of.maxBlocks = 1 }) },
		"helpers that start late":  func(m *team) { m.eachMember(1, func(of *member) { of.startsIn = 5 * time.Second }) },
		"a helper that hangs":      func(m *team) { m.members[1].delay = time.Hour },
		"a helper that is lost":    func(m *team) { m.members[1].lostAt = 2 },
		"a helper lost when asked": func(m *team) { m.members[1].lostAt = 5 },
	} {
		for _, faulty := range []bool{false, true} {
			m := newCrownTeam(t, 3)
			change(m)
			if faulty {
				m.truncate(t, 0, shortRows, pastSample)
			}
			proof, err := m.split(t, 0, nil)
			if faulty {
				wantFault(t, name, proof, err)
			} else if err != nil || !bytes.Equal(proof, m.whole(t)) {
				t.Errorf("%s: the proof differs from the whole proof (%v)", name, err)
			}
		}
	}
}

// eachMember changes the members from the given place on.
func (m *team) eachMember(first int, change func(*member)) {
	for i := first; i < len(m.members); i++ {
		change(&m.members[i])
	}
}

// The only helper leaves at its first answer after the commitment's results and its check.
func TestHelperConfirmsACommitmentBeforeItLeaves(t *testing.T) {
	m := newCrownTeam(t, 2)
	m.members[1].lostAt = 1 + 4 + 1 + 1
	m.truncate(t, 0, shortRows, pastSample)
	proof, err := m.split(t, 0, nil)
	wantFault(t, "a lost helper", proof, err)
}

func TestJoinerConfirmsEarlierCommitments(t *testing.T) {
	m := newCrownTeam(t, 2)
	m.truncate(t, 0, shortRows, pastSample)
	err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
		if s == stark.StageQuotient {
			g.join(1, 4, 4)
		}
	})
	wantFault(t, "a joiner", nil, err)
}

// A successor with an empty participant state would otherwise drop the helpers, because they refuse its challenges.
func TestHelpersConfirmTheCrownOfASuccessor(t *testing.T) {
	for _, at := range []stark.Stage{stark.StageLookup, stark.StageOpen, stark.StageQuery} {
		m := newCrownTeam(t, 3)
		m.loseCoordinator(t, at)
		m.members[1].Release()
		m.truncate(t, 1, shortRows, pastSample)
		proof, err := m.split(t, 1, nil)
		wantFault(t, string(at), proof, err)
	}
}

// With a single query, the verifier would rarely open a shard of the helper.
func TestEveryHelperConfirmsItsSalts(t *testing.T) {
	for wrong := 1; wrong < 8; wrong++ {
		m := newTeam(t, sparseDesign(true), 8)
		m.plan = wideCrown
		m.truncate(t, wrong, mask.Stream{Purpose: mask.Salts, Commitment: uint8(system.Main)}, 0)
		proof, err := m.split(t, 0, nil)
		wantFault(t, fmt.Sprint("helper ", wrong), proof, err)
	}
}

func TestJournalsShowWhoHasLostAMaskOfTheCrown(t *testing.T) {
	for wrong := range 2 {
		m := newCrownTeam(t, 3)
		m.truncate(t, wrong, shortRows, pastSample)
		proof, err := m.split(t, 0, nil)
		wantFault(t, fmt.Sprint("participant ", wrong), proof, err)
		var results []split.Digest
		for i := range m.members {
			journal := m.members[i].Journal
			step := m.members[0].Journal[slices.IndexFunc(m.members[0].Journal, isConfirmation)].Step
			at := slices.IndexFunc(journal, func(e split.Entry) bool { return e.Step == step && e.By == 0 })
			if at < 0 {
				t.Fatalf("participant %d has not done the disputed check", i)
			}
			results = append(results, journal[at].Result)
		}
		if results[1-wrong] != results[2] || results[wrong] == results[2] {
			t.Errorf("the journals do not outvote participant %d", wrong)
		}
	}
}

func isConfirmation(e split.Entry) bool { return e.Name == shard.Confirm.String() }

// A helper that never loads its traces holds a finished proof up only briefly.
func TestProofEndsWithoutAConfirmer(t *testing.T) {
	m := newCrownTeam(t, 2)
	m.members[1].expanded = func([]matrix.Matrix) { time.Sleep(time.Hour) }
	var done time.Time
	var waited time.Duration
	m.begin = func(stark.Stage) { done = time.Now() }
	proof := m.proveWith(t, func(c net.Conn) net.Conn { return c }, func() { waited = time.Since(done) })
	if !bytes.Equal(proof, m.whole(t)) || waited > 15*time.Second {
		t.Errorf("the proof differs from the whole proof, or has waited %v", waited)
	}
}

// proveWith proves with one helper, whose end of the stream is wrapped. It calls atEnd when the coordinator returns.
func (m *team) proveWith(t *testing.T, wrap func(net.Conn) net.Conn, atEnd func()) (proof []byte) {
	synctest.Test(t, func(t *testing.T) {
		here, there := net.Pipe()
		helped := make(chan error)
		go func() { helped <- m.job(&m.members[1]).help(wrap(there), m.options(&m.members[1])) }()
		job, o := m.job(&m.members[0]), m.options(&m.members[0])
		job.group.Helpers, o.Begin = []*split.Peer{{Stream: here}}, m.begin
		var err error
		if proof, err = job.prove(o); err != nil {
			t.Error(err)
		}
		atEnd()
		here.Close()
		<-helped
	})
	return proof
}
