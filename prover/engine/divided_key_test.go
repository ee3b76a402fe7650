package engine

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/shard/divided"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
	"rpp-node/prover/usercircuit/shapetest"
)

// divideKey gives each member a divided key of its own.
func (m *team) divideKey(t *testing.T) {
	for i := range m.members {
		s := m.design.System(t)
		s.PrepCap = m.key.Sys.PrepCap
		m.members[i].key = keyOfValues(s, nil)
		t.Cleanup(m.members[i].key.Release)
	}
}

// mixKeys gives every second member the team's ordinary key again.
func (m *team) mixKeys(first int) {
	for i := first % 2; i < len(m.members); i += 2 {
		m.members[i].key = nil
	}
}

func dividedTeam(t *testing.T, members int) *team {
	d := hidingDesign
	d.Tables = slices.Clone(d.Tables)
	d.Tables[0].Preprocessed = true
	m := newTeam(t, d, members)
	m.plan = eightShards
	m.divideKey(t)
	return m
}

func TestDividedKeyGivesTheSameCommitmentAndProofs(t *testing.T) {
	for seed := range 12 {
		random := rand.New(rand.NewPCG(uint64(seed), 2))
		d := smallDesign(random)
		d.Tables[0].Preprocessed = true
		if seed%4 == 0 { // Even the default plan cuts this table.
			d.Tables = append(d.Tables, shapetest.Table{LogRows: 13 - d.LogBlowup, Free: 1, Derived: 1, Terms: 1, Degree: 2, Preprocessed: true})
		}
		m := newTeam(t, d, 0)
		want, job := m.whole(t), m.job(nil)
		job.Key.Key = keyOfValues(d.System(t), device.NewCPU(2))
		if !slices.Equal(job.Key.Sys.PrepCap, m.key.Sys.PrepCap) {
			t.Fatalf("seed %d: the commitments differ", seed)
		}
		for proof := range 4 { // Each proof finds the blocks of another plan in the cache.
			o := stark.Options{Device: device.NewCPU(1 + proof), Plan: shard.Plan{LogShards: random.IntN(3), LogCrown: 4 * random.IntN(4)}, Frugal: random.IntN(2) == 0}
			if got, err := job.prove(o); err != nil || !bytes.Equal(got, want) {
				t.Fatalf("seed %d, proof %d: %v with %+v: the proof differs (%v)", seed, proof, d, o, err)
			}
		}
		job.Key.Release()
	}
}

func TestParticipantsBuildAndCacheOnlyTheirCosets(t *testing.T) {
	const members, ownRows = 4, 2 * 64 * 8 / 4
	m := dividedTeam(t, members)
	prove := func() (work []shard.Work) {
		if got, err := m.split(t, 0, nil); err != nil || !bytes.Equal(got, m.whole(t)) {
			t.Fatalf("the proof differs from the whole proof (%v)", err)
		}
		for i := range m.members {
			work = append(work, m.members[i].Made())
			m.members[i].Release()
			if got := KeyCache(m.members[i].key).Bytes(); got != field.WordBytes*ownRows {
				t.Errorf("participant %d keeps %d bytes of the key, want %d", i, got, field.WordBytes*ownRows)
			}
		}
		return work
	}
	first := prove()
	for i, second := range prove() {
		if first[i].RowsExtended-second.RowsExtended != ownRows || first[i].LeavesHashed-second.LeavesHashed != ownRows {
			t.Errorf("participant %d has made %+v and then %+v, want %d fewer rows and leaves", i, first[i], second, ownRows)
		}
	}
	slices.Reverse(m.members) // With other shards, the keys do not grow.
	prove()
}

// keyWork proves with all members, and returns the results of the key's commitment that each has computed, and the leaves
// that each has hashed. It then clears their states.
func (m *team) keyWork(t *testing.T) (commits []int, leaves []int64) {
	if got, err := m.split(t, 0, nil); err != nil || !bytes.Equal(got, m.whole(t)) {
		t.Fatalf("the proof differs from the whole proof (%v)", err)
	}
	for i := range m.members {
		commits = append(commits, m.resultsBy(i, split.CommitKey))
	}
	for i := range m.members {
		leaves = append(leaves, m.members[i].Made().LeavesHashed)
		m.members[i].Release()
	}
	return commits, leaves
}

func TestAnyMemberOfTheFirstProofCoordinatesWithoutHashingTheKey(t *testing.T) {
	m := dividedTeam(t, 4)
	if commits, _ := m.keyWork(t); !slices.Equal(commits, []int{2, 2, 2, 2}) {
		t.Errorf("in the first proof, the members have hashed %v shards of the key", commits)
	}
	for range m.members {
		m.members = append(m.members[1:], m.members[0])
		if commits, _ := m.keyWork(t); slices.Max(commits) > 0 {
			t.Errorf("in a later proof, the members have hashed %v shards of the key", commits)
		}
	}
}

// The short table enters the tree at the very level at which the shards end.
func TestMembersMayHaveDifferentKeys(t *testing.T) {
	const ownLeaves = 2 * 128 * 8 / 4
	d := hidingDesign
	table := shapetest.Table{LogRows: 7, Free: 1, Derived: 1, Terms: 1, Degree: 2, Preprocessed: true}
	d.Tables = []shapetest.Table{table, table}
	d.Tables[1].LogRows--
	work := func(ordinary ...int) ([]int, []int64) {
		m := newTeam(t, d, 4)
		m.plan = eightShards
		m.plan.LogCrown = 10
		m.divideKey(t)
		for _, i := range ordinary {
			m.members[i].key = nil
		}
		return m.keyWork(t)
	}
	_, allOrdinary := work(0, 1, 2, 3)
	if commits, leaves := work(0); slices.Max(commits) > 0 || !slices.Equal(leaves, allOrdinary) {
		t.Errorf("under an ordinary coordinator, the members have hashed %v shards and %v leaves, want none and %v", commits, leaves, allOrdinary)
	}
	_, allDivided := work()
	if _, leaves := work(1); allDivided[1]-leaves[1] != ownLeaves || leaves[2] != allDivided[2] {
		t.Errorf("the members have hashed %v leaves, want %v with %d fewer for the ordinary helper", leaves, allDivided, ownLeaves)
	}
}

func TestLostHelperLeavesAFirstProofWithTheRightKey(t *testing.T) {
	for lostAt := 1; lostAt <= 8; lostAt++ {
		m := dividedTeam(t, 4)
		m.members[2].lostAt = lostAt
		m.keyWork(t)
		m.members[2].lostAt = 0
		slices.Reverse(m.members)
		if commits, _ := m.keyWork(t); slices.Max(commits) > 0 {
			t.Errorf("lost at write %d: the next proof has hashed %v shards of the key", lostAt, commits)
		}
	}
}

func TestFalseDigestsOfAHelperReachNoOtherCache(t *testing.T) {
	m := dividedTeam(t, 4)
	m.members[3].key.Sys.Circuit.Tables[0].Prep[5] ^= 1
	if _, err := m.split(t, 0, nil); !errors.Is(err, ErrFault) {
		t.Fatalf("got %v, want a fault", err)
	}
	for i := range m.members {
		m.members[i].Release()
	}
	m.members = m.members[:3]
	slices.Reverse(m.members)
	if commits, _ := m.keyWork(t); slices.Min(commits) == 0 {
		t.Errorf("the honest members have hashed %v shards of the key, want a part for each", commits)
	}
}

// An audit compares the members' journals with that of a lone prover, and blames a coordinator for any other step.
func TestLoneProverWithADividedKeyHasEveryStepOfAGroup(t *testing.T) {
	type task struct {
		step  split.Digest
		shard int
	}
	lone, right := dividedTeam(t, 1), map[task]split.Digest{}
	if _, err := lone.split(t, 0, nil); err != nil {
		t.Fatal(err)
	}
	for _, e := range lone.members[0].Journal {
		right[task{e.Step, e.Shard}] = e.Result
	}
	for _, c := range []struct {
		name    string
		prepare func(*team)
		liar    int // or 0
	}{
		{"an ordinary coordinator", func(m *team) { m.mixKeys(0) }, 0},
		{"an ordinary helper", func(m *team) { m.mixKeys(1) }, 0},
		{"a helper with wrong values", func(m *team) { m.members[2].key.Sys.Circuit.Tables[0].Prep[5] ^= 1 }, 2},
	} {
		m := dividedTeam(t, 3)
		c.prepare(m)
		if _, err := m.split(t, 0, nil); (err != nil) != (c.liar != 0) {
			t.Fatalf("%s: %v", c.name, err)
		}
		for i := range m.members {
			wrong := false
			for _, e := range m.members[i].Journal {
				result, known := right[task{e.Step, e.Shard}]
				if !known && e.Conducted {
					t.Errorf("%s: the lone prover lacks step %q of shard %d", c.name, e.Name, e.Shard)
				}
				wrong = wrong || known && e.By == 0 && result != e.Result
			}
			if lies := i != 0 && i == c.liar; wrong != lies {
				t.Errorf("%s: member %d has a wrong result: %v", c.name, i, wrong)
			}
		}
	}
}

// The coordinator may have used another member's result, so that nobody has checked this one.
func TestParticipantDoesNotCacheItsOwnDigests(t *testing.T) {
	m := dividedTeam(t, 1)
	k, id := m.members[0].key, shard.TreeID{Round: system.Preprocessed}
	job := shard.NewJob(k.Sys, k.Prep, k.Programs, keyHeights(k.Sys), nil, m.plan)
	p := shard.NewParticipantOf[field.E](job, nil, device.NewCPU(1), shard.Part{})
	for _, step := range []*shard.Step{{Kind: shard.Commit, Tree: id}, {Kind: shard.Query, Tree: id, Rows: []int{0}}} {
		if _, err := p.Do(step, 0); err != nil {
			t.Fatal(err)
		}
	}
	p.Release()
	if cache := KeyCache(k); cache.Bytes() == 0 || cache.Digests(1<<job.CrownLog(), 0, 1) != nil {
		t.Errorf("the key has %d bytes of rows, want some rows and no digest", cache.Bytes())
	}
}

func TestWrongValuesAreToldFromAFaultyHelper(t *testing.T) {
	for firstWrong, want := range map[int]error{0: divided.ErrCommitment, 2: ErrFault} {
		m := dividedTeam(t, 3)
		for i := firstWrong; i < len(m.members); i++ {
			m.members[i].key.Sys.Circuit.Tables[0].Prep[5] ^= 1
		}
		if _, err := m.split(t, 0, nil); !errors.Is(err, want) {
			t.Errorf("the values are wrong from participant %d on: %v, want %v", firstWrong, err, want)
		}
		m.members[2].Release()
		if cache := KeyCache(m.members[2].key); cache.Bytes() > 0 || cache.Digests(8, 7, 1) != nil {
			t.Error("a helper has cached a part of a wrong key")
		}
	}
}

func TestFrugalProofCanBeJoined(t *testing.T) {
	for _, joinsAt := range []stark.Stage{"never", stark.StageTrace, stark.StageLookup} {
		m := dividedTeam(t, 2)
		m.plan.LogShards = 4
		m.dims = &Dimensions{Sys: m.key.Sys, Statement: m.design.Statement(), Workers: 1, Keys: KeyDivided}
		m.members[0].maxBlocks = 3
		m.members[1].maxBlocks = 4
		err := m.proveOpen(t, time.Millisecond, func(g *openGroup, s stark.Stage) {
			if s == joinsAt {
				g.join(1, 8, 8)
			}
			if s == stark.StageFold && joinsAt == stark.StageLookup { // The coordinator takes all shards back.
				g.streams[1].Close()
			}
		})
		if helped := m.resultsBy(1, "reduce"); err != nil || joinsAt != "never" && helped != 8 {
			t.Errorf("joined at %s: the helper has reduced %d of 16 shards (%v)", joinsAt, helped, err)
		}
		m.members[0].Release()
		if got := KeyCache(m.members[0].key).Bytes(); got != field.WordBytes*2*64 {
			t.Errorf("joined at %s: the coordinator has held %d bytes of the key, which is not one coset", joinsAt, got)
		}
	}
}

func TestJoinerTakesPartInALongCommitment(t *testing.T) {
	d := hidingDesign
	d.Hides = false
	m := newTeam(t, d, 2)
	m.plan = eightShards
	m.device = &slowDevice{Device: device.NewCPU(1), pace: time.Minute}
	err := m.proveOpen(t, 0, func(g *openGroup, s stark.Stage) {
		if s == stark.StageCommit {
			g.join(1, 4, 4)
		}
	})
	if n := m.resultsBy(1, "commit-quotient"); err != nil || n != 4 {
		t.Errorf("the helper has hashed %d shards of the quotient, want 4 (%v)", n, err)
	}
}

func TestSuccessorKeepsThePlanOfAFrugalCoordinator(t *testing.T) {
	m := dividedTeam(t, 3)
	m.plan.Even = false
	if _, err := m.split(t, 0, nil); err != nil {
		t.Fatal(err)
	}
	held := m.members[2].Participant
	m.plan.Even = true
	if got, err := m.split(t, 1, nil); err != nil || !bytes.Equal(got, m.whole(t)) || m.members[2].Participant != held {
		t.Errorf("the helper has lost its rows, or the proof differs (%v)", err)
	}
}
