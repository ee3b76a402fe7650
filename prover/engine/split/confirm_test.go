package split

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
)

// scripted is a participant whose Merkle subtrees are given by the test. It is also its own stream, which drops all requests.
type scripted struct {
	gpu    bool          // it gives no checksum
	wrong  bool          // its subtrees differ from those of all other participants
	delay  time.Duration // of each subtree
	err    error         // it fails instead of building a subtree
	built  []int         // the shards that it has built again
	closed chan struct{}
	close  sync.Once
}

func (*scripted) Read([]byte) (int, error)    { return 0, io.EOF }
func (*scripted) Write(b []byte) (int, error) { return len(b), nil }

func (p *scripted) Close() error {
	p.close.Do(func() { close(p.closed) })
	return nil
}

func (p *scripted) subtree(shard int) shardResult {
	r := shardResult{digest: Digest{1, byte(shard)}}
	if p.wrong {
		r.digest[0]++
	}
	if !p.gpu {
		r.checksum = r.digest
	}
	return r
}

func (p *scripted) build(shard int) (shardResult, error) {
	if p.delay > 0 {
		select {
		case <-time.After(p.delay):
		case <-p.closed:
			return shardResult{}, io.ErrClosedPipe
		}
	}
	p.built = append(p.built, shard)
	return p.subtree(shard), p.err
}

// confirmation is a group of four scripted participants that has committed to a tree of two shards, and answered its queries.
// At first, the coordinator has done all that work.
type confirmation struct {
	*Coordinator
	all           []*member // by position, including the lost members
	parts         []*scripted
	commit, query *step
}

func (*confirmation) request([]int, []int, chunkDelivery, crowns) frame { return nil }
func (*confirmation) restore(*crown) []shardResult                      { return nil }

func (*confirmation) receive(l *Link, shard int) (shardResult, error) {
	return l.Stream.(*scripted).build(shard)
}

func (g *confirmation) compute(shards, _ []int) (shardResults []shardResult, err error) {
	for _, i := range shards {
		r, err := g.parts[0].build(i)
		if err != nil {
			return nil, err
		}
		shardResults = append(shardResults, r)
	}
	return shardResults, nil
}

func twoShards(t *testing.T) *shard.Job {
	s, own := load(t, "range_kk_d5_small", "range").newState(shard.Plan{LogShards: 1})
	own.Release()
	return s.Job
}

func newConfirmation(j *shard.Job, clock *Clock) *confirmation {
	g := &confirmation{Coordinator: &Coordinator{
		clock: (*optionalClock)(clock), proofStart: (*optionalClock)(clock).now(), state: &ParticipantState{Job: j, recency: make([]int, 2)},
		finishedCalls: make(chan *call, 4), unrecordedMoves: make([]Move, 2), nextOwners: make([]*member, 2),
	}}
	for i := range 4 {
		p, m := &scripted{closed: make(chan struct{})}, &member{rank: i, share: 1}
		if i > 0 {
			m.link = &Link{Stream: p}
		}
		g.all = append(g.all, m)
		g.parts = append(g.parts, p)
	}
	g.members = slices.Clone(g.all)
	g.owners = []*member{g.all[0], g.all[0]}
	g.commit = &step{kind: shard.Commit, buildsSubtrees: true, executor: g}
	g.query = &step{kind: shard.Query, isQuery: true}
	g.finishedSteps = []*step{{kind: shard.Open}, g.commit, g.query}
	for _, s := range g.finishedSteps {
		g.beginStep(s)
	}
	g.record(0, 0, 0)
	g.record(1, 0, 0)
	return g
}

// record says which positions have made the subtree of a shard, and have answered its queries.
func (g *confirmation) record(shard, builder, answerer int) {
	made := g.parts[builder].subtree(shard)
	g.commit.computedBy[shard] = g.all[builder]
	g.commit.resultDigests[shard] = made.digest
	g.commit.checksums[shard] = made.checksum
	g.query.computedBy[shard] = g.all[answerer]
	g.query.checksums[shard] = g.parts[answerer].subtree(shard).checksum
}

func (g *confirmation) lose(rank int) {
	g.all[rank].lost = true
	g.members = slices.DeleteFunc(g.members, func(m *member) bool { return m.lost })
}

// builders lists a position for each subtree that it has built again.
func (g *confirmation) builders() (ranks []int) {
	for i, p := range g.parts {
		ranks = append(ranks, slices.Repeat([]int{i}, len(p.built))...)
	}
	return ranks
}

func TestAnotherMemberConfirmsEachInheritedSubtree(t *testing.T) {
	const builder, orphan = 1, -1
	j := twoShards(t)
	for _, c := range []struct {
		name            string
		answerer, owner int
		lost            []int
		confirmer       int // if a checksum is missing
	}{
		{"the maker has left", 2, 3, []int{builder}, 2},
		{"the maker is still a member", 2, builder, nil, 2},
		{"the coordinator has answered", 0, 3, nil, 0},
		{"the answerer has left too", 2, 3, []int{builder, 2}, 3},
		{"the answerer has left, and the maker owns the shard again", 2, builder, []int{2}, 0},
		{"the answerer has left, and the shard has no owner", 2, orphan, []int{2}, 0},
	} {
		for variant := range 16 {
			at, builderGPU, answererGPU, wrong := variant&1, variant&2 != 0, variant&4 != 0, variant&8 != 0
			g := newConfirmation(j, nil)
			g.parts[builder].gpu, g.parts[builder].wrong = builderGPU, wrong
			g.parts[c.answerer].gpu = answererGPU
			g.record(at, builder, c.answerer)
			g.owners[at] = nil
			if c.owner != orphan {
				g.owners[at] = g.all[c.owner]
			}
			for _, rank := range c.lost {
				g.lose(rank)
			}
			name := fmt.Sprintf("%s (shard %d, made by a GPU: %t, answered by a GPU: %t, wrong: %t)", c.name, at, builderGPU, answererGPU, wrong)
			if err := g.confirmTrees(); wrong != errors.Is(err, stark.ErrResult) || !wrong && err != nil {
				t.Errorf("%s: the result is %v", name, err)
			}
			var want []int
			if builderGPU || answererGPU {
				want = []int{c.confirmer}
			}
			if got := g.builders(); !slices.Equal(got, want) {
				t.Errorf("%s: the positions %v have built it again, want %v", name, got, want)
			}
		}
	}
}

func TestSubtreeThatItsBuilderHasOpenedIsNotBuiltAgain(t *testing.T) {
	g := newConfirmation(twoShards(t), nil)
	g.parts[1].gpu = true
	g.record(0, 1, 1)
	g.record(1, 2, 2)
	if err := g.confirmTrees(); err != nil || g.builders() != nil {
		t.Errorf("the positions %v have built a subtree again: %v", g.builders(), err)
	}
}

// The maker has lost its shards before FRI. The owner is then late with the queries, so the maker hedges them.
func TestSubtreeIsBuiltAgainIfItsBuilderHedgesTheQueries(t *testing.T) {
	j := twoShards(t)
	for _, folded := range []bool{false, true} {
		g := newConfirmation(j, nil)
		g.parts[1].wrong = true
		g.record(1, 1, 1)
		g.owners[1] = g.all[1]
		gather := &step{kind: shard.Gather, computedBy: []*member{g.all[0], g.all[2]}}
		if folded {
			gather.computedBy[1] = g.all[1]
		}
		g.finishedSteps = append(g.finishedSteps, gather)
		if err := g.confirmTrees(); folded != (err == nil) {
			t.Errorf("FRI has folded the maker's rows: %t, and the result is %v", folded, err)
		}
	}
}

func TestOneWrongSubtreeAmongSeveralFailsTheProof(t *testing.T) {
	j := twoShards(t)
	for variant := range 8 {
		wrongShard, secondAnswerer, laterTree := variant&1, 3*(variant>>1&1), variant&4 != 0
		g := newConfirmation(j, nil)
		g.parts[1].gpu, g.parts[2].gpu, g.parts[2].wrong = true, true, true
		g.record(wrongShard, 2, 3)
		g.record(1-wrongShard, 1, secondAnswerer)
		// A correct tree comes before or after the wrong tree.
		other := newConfirmation(j, nil)
		other.commit.tree.Folding, other.query.tree.Folding = true, true
		if laterTree {
			g.finishedSteps = slices.Concat(other.finishedSteps, g.finishedSteps)
		} else {
			g.finishedSteps = slices.Concat(g.finishedSteps, other.finishedSteps)
		}
		if err := g.confirmTrees(); !errors.Is(err, stark.ErrResult) {
			t.Errorf("variant %d: the result is %v", variant, err)
		}
	}
}

func TestConfirmerThatFailsOrHangsIsReplaced(t *testing.T) {
	j := twoShards(t)
	for name, corrupt := range map[string]func(*scripted){
		"fails": func(p *scripted) { p.err = io.ErrUnexpectedEOF },
		"hangs": func(p *scripted) { p.delay = time.Hour },
	} {
		for _, wrong := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				g := newConfirmation(j, &Clock{Now: time.Now, After: time.After})
				g.parts[1].gpu, g.parts[1].wrong = true, wrong
				g.record(1, 1, 2)
				g.owners[1] = g.all[3]
				g.all[1].inFlight = &call{} // The maker is busy too, but the confirmation does not need it.
				corrupt(g.parts[2])
				err := g.confirmTrees()
				if wrong != errors.Is(err, stark.ErrResult) || !wrong && err != nil || !slices.Equal(g.parts[3].built, []int{1}) {
					t.Errorf("the confirmer %s, wrong: %t: the owner has built %v, and the result is %v", name, wrong, g.parts[3].built, err)
				}
				if waited := time.Since(g.proofStart); waited > compareSlack || !g.all[2].lost || len(g.members) != 3 {
					t.Errorf("the confirmer %s: %d members remain after %v", name, len(g.members), waited)
				}
			})
		}
	}
}

func TestConfirmerMayTakeTwiceAsLongAsTheProof(t *testing.T) {
	j := twoShards(t)
	synctest.Test(t, func(t *testing.T) {
		g := newConfirmation(j, &Clock{Now: time.Now, After: time.After})
		g.parts[1].gpu = true
		g.record(0, 1, 2)
		g.parts[2].delay = 2 * time.Hour
		time.Sleep(time.Hour)
		if err := g.confirmTrees(); err != nil || !slices.Equal(g.builders(), []int{2}) {
			t.Errorf("the positions %v have built the subtree again: %v", g.builders(), err)
		}
	})
}

func TestProofFailsIfTheCoordinatorCannotConfirm(t *testing.T) {
	g := newConfirmation(twoShards(t), nil)
	g.parts[1].gpu = true
	g.record(0, 1, 0)
	g.parts[0].err = io.ErrUnexpectedEOF
	if err := g.confirmTrees(); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("the result is %v", err)
	}
}

// FRI checks the rows of a CPU that still owns a shard. The subtrees of any other CPU need the checksum of their owner.
func TestOwnerAnswersForACPUWithoutShards(t *testing.T) {
	const builder, owner = 1, 2
	j := twoShards(t)
	for _, c := range []struct {
		name     string
		gpu      bool
		change   func(*confirmation)
		answerer int
	}{
		{"a CPU without shards", false, func(*confirmation) {}, owner},
		{"a CPU with another shard", false, func(g *confirmation) { g.owners[0] = g.all[builder] }, builder},
		{"a CPU whose shard has no owner", false, func(g *confirmation) { g.owners[1] = nil }, builder},
		{"a GPU without shards", true, func(*confirmation) {}, builder},
		{"a busy GPU", true, func(g *confirmation) { g.all[builder].inFlight = &call{} }, owner},
		{"a lost GPU", true, func(g *confirmation) { g.lose(builder) }, owner},
	} {
		g := newConfirmation(j, nil)
		g.parts[builder].gpu = c.gpu
		g.record(1, builder, builder)
		g.owners[1] = g.all[owner]
		c.change(g)
		b := g.beginStep(g.query)
		b.overrideAssignees()
		if got := slices.Index(g.all, b.assignee(1)); got != c.answerer {
			t.Errorf("%s: position %d answers the queries, want %d", c.name, got, c.answerer)
		}
	}
}

// After a difference, every member's journal has that shard, so the journals can outvote the wrong member.
func TestCompareHasAllMembersRepeatTheFirstWrongResult(t *testing.T) {
	j := twoShards(t)
	for _, c := range []struct {
		makers [2]int
		wrong  bool    // rank 1 is faulty
		built  [][]int // by position
	}{
		{[2]int{1, 3}, false, [][]int{{1}, nil, {0}, nil}},
		{[2]int{1, 3}, true, [][]int{{1, 0}, nil, {0}, {0}}},
		{[2]int{3, 1}, true, [][]int{{0, 1}, nil, {1}, {1}}},
		{[2]int{1, 1}, true, [][]int{{0}, nil, {0, 1}, {0}}},
	} {
		g := newConfirmation(j, nil)
		g.parts[1].wrong = c.wrong
		g.record(0, c.makers[0], 0)
		g.record(1, c.makers[1], 0)
		g.finishedSteps = []*step{{}, g.commit}
		if got := g.Compare(); got != c.wrong || !slices.EqualFunc(g.parts, c.built, func(p *scripted, want []int) bool { return slices.Equal(p.built, want) }) {
			t.Errorf("%+v: the members differ: %t, and the positions %v have repeated a result", c, got, g.builders())
		}
		if len(g.state.Journal) != len(g.builders()) {
			t.Errorf("%+v: the journal has %d entries", c, len(g.state.Journal))
		}
	}
}

// A result of an earlier step says nothing about the subtree.
func TestConfirmationWaitsForAMemberThatIsStillBusy(t *testing.T) {
	g := newConfirmation(twoShards(t), nil)
	g.parts[1].gpu, g.parts[2].gpu, g.parts[2].wrong = true, true, true
	g.record(0, 1, 0)
	g.record(1, 2, 3)
	earlier := &call{member: g.all[3], barrier: g.newBarrier(g.query), shards: []int{1}, shardResults: []shardResult{g.parts[2].subtree(1)}}
	g.all[3].inFlight = earlier
	g.finishedCalls <- earlier
	if err := g.confirmTrees(); !errors.Is(err, stark.ErrResult) || !slices.Equal(g.parts[3].built, []int{1}) {
		t.Errorf("the busy member has built %v, and the result is %v", g.parts[3].built, err)
	}
}
