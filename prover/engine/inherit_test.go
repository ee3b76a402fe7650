package engine

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit/shapetest"
)

// wideCrown gives each of eight shards 32 nodes of the crown, so that a query reads a small part of a subtree.
var wideCrown = shard.Plan{LogShards: 3, LogCrown: 8, LogGather: 8, Even: true}

// sparseDesign has a single query, so the verifier accepts most wrong subtrees.
func sparseDesign(hides bool) shapetest.Design {
	d := hidingDesign
	d.Hides, d.Blinded, d.Queries = hides, hides, 1
	d.Tables = slices.Clone(d.Tables)
	d.Tables[0].LogRows, d.Tables[0].Preprocessed = 7, true
	return d
}

var errCoordinatorLost = errors.New("the coordinator is lost")

// loseCoordinator proves with all members until a stage begins.
func (m *team) loseCoordinator(t *testing.T, at stark.Stage) {
	t.Helper()
	var lost error
	m.begin = func(s stark.Stage) {
		if s == at {
			lost = errCoordinatorLost
		}
	}
	if _, err := m.split(t, 0, func() error { return lost }); err != errCoordinatorLost {
		t.Fatalf("the coordinator has not reached the stage %s: %v", at, err)
	}
	m.begin = nil
}

// leaves is the number of leaves that the members from the given place on have hashed.
func (m *team) leaves(first int) (sum int64) {
	for i := first; i < len(m.members); i++ {
		sum += m.members[i].Made().LeavesHashed
	}
	return sum
}

// The successor skips the divided key too, even if its predecessor had that crown from an earlier proof.
func TestTakeoverRepeatsNoCommitment(t *testing.T) {
	for _, c := range []struct{ hides, cachedKey, coldSuccessor, busyHelpers bool }{
		{}, {hides: true}, {cachedKey: true}, {hides: true, coldSuccessor: true}, {hides: true, coldSuccessor: true, busyHelpers: true},
	} {
		m := newTeam(t, sparseDesign(c.hides), 4)
		m.plan = wideCrown
		m.divideKey(t)
		if c.cachedKey {
			if _, err := m.split(t, 0, nil); err != nil {
				t.Fatal(err)
			}
			for i := range m.members {
				m.members[i].Release()
			}
		}
		m.loseCoordinator(t, stark.StageOpen)
		if c.coldSuccessor {
			m.members[1].Release()
			m.members[1].expanded = func([]matrix.Matrix) { synctest.Wait() } // The helpers answer while it loads its traces.
		}
		if c.busyHelpers { // The successor begins the first step by itself, and the answers arrive one by one.
			m.members[2].startsIn, m.members[3].startsIn = 500*time.Millisecond, 5*time.Second
		}
		successor := &m.members[1]
		before := len(successor.Journal)
		if got, err := m.split(t, 1, nil); err != nil || !bytes.Equal(got, m.whole(t)) {
			t.Fatalf("%+v: the proof differs from the whole proof (%v)", c, err)
		}
		for _, e := range successor.Journal[before:] {
			if c.busyHelpers && e.Name == "commit-trace" && e.By == 0 && e.Shard < 2 {
				continue
			}
			if strings.HasPrefix(e.Name, "commit-") && e.Name != shard.CommitFold.String() {
				t.Fatalf("%+v: the successor has repeated %s for shard %d", c, e.Name, e.Shard)
			}
			if e.Name == "open" && e.Shard >= 4 && e.By != e.Shard/2-1 {
				t.Errorf("%+v: shard %d has moved to position %d", c, e.Shard, e.By)
			}
		}
	}
}

// Each seed loses up to three coordinators in turn, at random steps. Helpers are slow, lost, or replaced by helpers without state.
func TestRandomTakeoversGiveTheWholeProof(t *testing.T) {
	seeds := 15
	if testenv.InGate() { // gate-shards
		seeds = 300
	}
	var resumed int
	for seed := range seeds {
		random := rand.New(rand.NewPCG(uint64(seed), 3))
		m := newTeam(t, smallDesign(random), 4+random.IntN(5))
		m.plan = shard.Plan{LogShards: 3 + random.IntN(2), LogCrown: random.IntN(8), LogGather: random.IntN(8), Even: random.IntN(4) > 0}
		if seed%2 == 0 {
			m.divideKey(t)
		}
		if seed%4 == 2 {
			m.mixKeys(seed / 4)
		}
		var got []byte
		err := errCoordinatorLost
		for first := 0; err == errCoordinatorLost; first++ {
			for i := first; i < len(m.members); i++ {
				of := &m.members[i]
				of.delay = time.Duration(random.IntN(2)*random.IntN(1000)) * time.Millisecond
				of.startsIn = time.Duration(random.IntN(2)*random.IntN(5000)) * time.Millisecond
				of.lostAt = random.IntN(3) / 2 * random.IntN(20)
				if random.IntN(6) == 0 {
					of.Release()
				}
			}
			steps := random.IntN(12 * (first + 1))
			var lastStep string
			got, err = m.split(t, first, func() error {
				// The coordinator asks several times in a step, so only a new step in its journal counts.
				if journal := m.members[first].Journal; len(journal) > 0 && journal[len(journal)-1].Name != lastStep {
					lastStep = journal[len(journal)-1].Name
					steps--
				}
				if steps < 0 && first < 3 {
					return errCoordinatorLost
				}
				return nil
			})
			if slices.ContainsFunc(m.members[first].Journal, func(e split.Entry) bool { return e.Name == "resumed" }) {
				resumed++
			}
		}
		if err != nil || !bytes.Equal(got, m.whole(t)) {
			t.Fatalf("seed %d: %v with %+v: the proof differs from the whole proof (%v)", seed, m.design, m.plan, err)
		}
	}
	if resumed < seeds {
		t.Errorf("only %d successors have used a crown", resumed)
	}
	fmt.Printf("random-takeovers seeds=%d resumed=%d\n", seeds, resumed)
}

// The participant that replaces a lost helper has the rows of a shard, but not its first subtree.
func TestHeirKeepsItsShardAtATakeover(t *testing.T) {
	const inherited = 3
	m := newTeam(t, sparseDesign(true), 4)
	m.plan = wideCrown
	m.members[1].lostAt = 4
	m.loseCoordinator(t, stark.StageOpen)
	successor := &m.members[2]
	opened := func(e split.Entry) bool { return e.Name == "open" && e.Shard == inherited && e.By == 0 }
	if !slices.ContainsFunc(successor.Journal, func(e split.Entry) bool { return e.Shard == inherited }) {
		t.Fatal("the successor has not inherited the shard")
	}
	if got, err := m.split(t, 2, nil); err != nil || !bytes.Equal(got, m.whole(t)) {
		t.Fatalf("the proof differs from the whole proof (%v)", err)
	}
	if !slices.ContainsFunc(successor.Journal, opened) {
		t.Error("the shard has left its new owner")
	}
}

// A helper has answered the step and is then lost, while another helper is slow. The new owners of its shards are idle meanwhile.
func TestIdleHeirsExtendTheirRowsBeforeTheNextStep(t *testing.T) {
	rows := func(lostAt int) (sum int64) {
		m := newTeam(t, sparseDesign(false), 4)
		m.plan = wideCrown
		m.members[2].delay = 300 * time.Millisecond
		m.members[3].lostAt = lostAt
		m.loseCoordinator(t, stark.StageLookup)
		return m.members[0].Made().RowsExtended + m.members[1].Made().RowsExtended
	}
	const shardRows = 128
	if more := rows(3) - rows(0); more < 2*shardRows {
		t.Errorf("the new owners have extended %d further rows, want those of two shards", more)
	}
}

// A replacement would inherit all shards of the lost helper, because it owns none. The others would then wait for its rows.
func TestProofDoesNotWaitForAReplacement(t *testing.T) {
	m := newTeam(t, hidingDesign, 4)
	m.plan = eightShards
	var lostAt time.Time
	var took time.Duration
	err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
		switch s {
		case stark.StageTrace:
			g.join(1, 2, 3, 3)
			g.join(2, 2, 3, 3)
		case stark.StageQuotient:
			m.members[3].expanded = func([]matrix.Matrix) { time.Sleep(time.Hour) }
			g.join(3, 2, 2, 2, 2)
		case stark.StageOpen:
			lostAt = time.Now()
			g.streams[2].Close()
		case stark.StageDone:
			took = time.Since(lostAt)
		}
	})
	if err != nil || took > 500*time.Millisecond {
		t.Errorf("the proof has ended %v after the loss (%v)", took, err)
	}
}

// The warm-up of a helper that owns shards delays those shards. After the quotient, the remaining work does not make up for that.
func TestBusyHelperTakesNoFurtherShardsLate(t *testing.T) {
	for at, want := range map[stark.Stage]int{stark.StageLookup: 6, stark.StageCommit: 2} {
		d := hidingDesign
		d.Hides = false
		m := newTeam(t, d, 3)
		m.plan = eightShards
		m.device = &slowDevice{Device: device.NewCPU(1), pace: 10 * time.Millisecond} // The helper is idle in each commitment.
		err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
			switch s {
			case stark.StageTrace:
				g.join(1, 6, 2)
			case at: // A joiner brings the new shares, and never answers.
				g.paused[2] = time.Now().Add(time.Hour)
				g.join(2, 1, 6, 1)
			}
		})
		if n := m.resultsBy(1, "reduce"); err != nil || n != want {
			t.Errorf("the shares change at the stage %s: the helper has reduced %d shards, want %d (%v)", at, n, want, err)
		}
	}
}

// wrongMasks changes the elements of the streams that have one purpose.
type wrongMasks struct {
	mask.Generator
	purpose mask.Purpose
}

func (w wrongMasks) Fill(dst []field.Elem, s mask.Stream, from int) {
	if w.Generator.Fill(dst, s, from); s.Purpose == w.purpose {
		clear(dst)
	}
}

// wrongHash gives wrong digests for all rows.
type wrongHash struct{ merkle.Suite }

func (w wrongHash) HashRows(dst []merkle.Digest, mats ...merkle.Rows) {
	w.Suite.HashRows(dst, mats...)
	for i := range dst {
		dst[i][0] ^= 1
	}
}

// wrongCell changes the last cell of each extended block.
type wrongCell struct{ device.Device }

func (w wrongCell) Extend(f *field.Field, list []device.Extension) {
	w.Device.Extend(f, list)
	for _, e := range list {
		last := &e.Rows.Values[len(e.Rows.Values)-1]
		*last = f.Add(*last, f.One())
	}
}

func (w wrongCell) Evaluate(f *field.Field, coeffs matrix.Matrix, shift field.Elem, log int) matrix.Matrix {
	m := w.Device.Evaluate(f, coeffs, shift, log)
	last := &m.Values[len(m.Values)-1]
	*last = f.Add(*last, f.One())
	return m
}

// emulatedGPU is an accelerator that computes on the CPU. If it is faulty, the last node of each of its subtrees is wrong.
type emulatedGPU struct{ faulty bool }

func (emulatedGPU) FillsPermutations(*field.Field) bool { return false }

func (g emulatedGPU) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	return emulatedRun{shard.NewParticipant(j, traces, device.NewCPU(1), shard.Part{}), g.faulty}
}

type emulatedRun struct {
	cpu    shard.Participant
	faulty bool
}

func (r emulatedRun) Terminal(c *system.Challenges[field.E], table int) (terminal field.E, err error) {
	if err = r.cpu.SetChallenges(c); err == nil {
		terminal = *r.cpu.Terminals()[table]
	}
	return terminal, err
}

func (emulatedRun) Quotient(*shard.Challenges, int) ([]field.E, error) {
	return nil, errors.ErrUnsupported
}

func (emulatedRun) Start(*shard.Step, []int, device.Device) {}

func (r emulatedRun) Do(s *shard.Step, at int) (shard.Result, error) {
	results, err := r.cpu.Do(s, at)
	if err != nil {
		return shard.Result{}, err
	}
	if digests := results[0].Digests; r.faulty && s.Kind == shard.Commit {
		digests[len(digests)-1][0] ^= 1
	}
	return results[0], nil
}

func (r emulatedRun) Release() { r.cpu.Release() }

// Each fault corrupts only the commitment to the traces, after which the faulty participant leaves. The other participants
// have right rows, so the degree of the last codeword shows nothing, and the single query misses the fault.
func TestHidingProofChecksAParticipantThatHasLeft(t *testing.T) {
	for name, fault := range map[string]struct {
		member
		inJob func(*shard.Job)
	}{
		"a wrong trace":           {member: member{expanded: func(traces []matrix.Matrix) { traces[0].Row(3)[0]++ }}},
		"one wrong cell":          {member: member{device: wrongCell{device.NewCPU(1)}}},
		"lost random rows":        {inJob: func(j *shard.Job) { j.Masks = wrongMasks{j.Masks, mask.Rows} }},
		"lost random columns":     {inJob: func(j *shard.Job) { j.Masks = wrongMasks{j.Masks, mask.Columns} }},
		"lost salts":              {inJob: func(j *shard.Job) { j.Masks = wrongMasks{j.Masks, mask.Salts} }},
		"a wrong hash":            {inJob: func(j *shard.Job) { j.Suite = wrongHash{j.Suite} }},
		"one wrong node of a GPU": {member: member{gpu: emulatedGPU{faulty: true}}},
	} {
		// In the last two cases, the check rests on a crown that the helpers have kept.
		for _, c := range []struct {
			wrong    int
			takeover bool
		}{{2, false}, {5, false}, {5, true}, {0, true}} {
			d := sparseDesign(true)
			d.Tables[0].Preprocessed = false
			m := newTeam(t, d, 8)
			m.plan = wideCrown
			wrong := &m.members[c.wrong]
			*wrong = fault.member
			wrong.lostAt = 3
			if _, err := m.job(wrong).loadState(m.options(wrong)); err != nil {
				t.Fatal(err)
			}
			if fault.inJob != nil {
				fault.inJob(wrong.Job)
			}
			first := 0
			if c.takeover {
				m.loseCoordinator(t, stark.StageLookup)
				first, wrong.lostAt = 1, 1
			}
			if proof, err := m.split(t, first, nil); proof != nil || !errors.Is(err, ErrFault) {
				t.Errorf("%s, %+v: the proof has %d bytes (%v)", name, c, len(proof), err)
			}
		}
	}
}

// The faulty helper commits to a shard of the traces, is late, and loses the shard. It is idle again before the queries.
// Its rows are never folded, so the degree of the last codeword shows nothing.
func TestHidingProofChecksAParticipantThatHasLostAllItsShards(t *testing.T) {
	const pause = time.Minute
	m := newTeam(t, sparseDesign(true), 2)
	m.plan = wideCrown
	m.members[1].expanded = func(traces []matrix.Matrix) { traces[0].Row(3)[0]++ }
	err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
		switch s {
		case stark.StageTrace:
			g.join(1, 7, 1)
		case stark.StageLookup:
			g.paused[1] = time.Now().Add(pause)
		case stark.StageFold:
			time.Sleep(2 * pause)
		}
	})
	if m.resultsBy(1, "commit-trace") != 1 || m.resultsBy(1, "reduce") != 0 {
		t.Fatal("the helper has not committed to one shard and then lost it")
	}
	if !errors.Is(err, ErrFault) {
		t.Errorf("the proof ends with %v, want a fault", err)
	}
}

// The subtree of a CPU is confirmed by its checksum. The subtree of a GPU is built again.
func TestOnlyTheSubtreeOfALostGPUIsBuiltAgain(t *testing.T) {
	const subtreeLeaves = 256
	hashed := func(lostAt int, gpu shard.Accelerator) int64 {
		m := newTeam(t, sparseDesign(true), 8)
		m.plan = wideCrown
		m.members[7].lostAt, m.members[7].gpu = lostAt, gpu
		if got, err := m.split(t, 0, nil); err != nil || !bytes.Equal(got, m.whole(t)) {
			t.Fatalf("the proof differs from the whole proof (%v)", err)
		}
		return m.leaves(0) - m.members[7].Made().LeavesHashed
	}
	allInherited := hashed(2, nil) // The shard's new owner builds the first subtree too.
	if saved := allInherited - hashed(3, nil); saved < subtreeLeaves*9/10 {
		t.Errorf("the subtree of a lost CPU saves the new owner %d of %d leaves", saved, subtreeLeaves)
	}
	if saved := allInherited - hashed(3, emulatedGPU{}); saved > 0 {
		t.Errorf("the subtree of a lost GPU saves the new owner %d leaves", saved)
	}
}
