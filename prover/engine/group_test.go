package engine

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

// smallDesign returns a random circuit and scheme whose proof takes milliseconds.
func smallDesign(random *rand.Rand) shapetest.Design {
	extensions := []*field.Ext{field.KoalaBear4, field.BabyBear4, field.KoalaBear5, field.BabyBear5, field.KoalaBear8, field.BabyBear8}
	d := shapetest.Design{
		Ext: extensions[random.IntN(len(extensions))], Hash: merkle.Kind(random.IntN(4)), Hides: random.IntN(2) == 0,
		LogBlowup: []int{1, 1, 2, 2, 2, 3, 3, 4, 5, 6}[random.IntN(10)], LogArity: 1 + random.IntN(3), Grinding: random.IntN(8), Queries: 2 + random.IntN(4), CapHeight: random.IntN(3),
	}
	for range 1 + random.IntN(3) {
		t := shapetest.Table{
			LogRows: 6 + random.IntN(2), Free: 2 + random.IntN(30), Derived: 1 + random.IntN(30), Terms: 1, Degree: 1 + random.IntN(8),
			Lookups: random.IntN(2) * random.IntN(4), Preprocessed: random.IntN(3) == 0, Period: random.IntN(2) << random.IntN(4),
		}
		d.Tables = append(d.Tables, t)
	}
	return d
}

// team proves one job with a group whose members are goroutines.
type team struct {
	design shapetest.Design
	key    *stark.Key
	traces []matrix.Matrix
	plan   shard.Plan

	dims        *Dimensions
	device      device.Device     // of the coordinator of an open proof
	begin       func(stark.Stage) // of the coordinator of a closed group; may be nil
	relayed     bool
	damageRelay func([]byte) []byte // changes the bytes that the helpers read from the relay; may be nil
	members     []member            // the coordinator first
}

type member struct {
	SplitState
	Listener  *split.Listener
	maxBlocks int           // 0 for no limit
	delay     time.Duration // of each write but the first
	startsIn  time.Duration // before the first write, which answers the invitation
	lostAt    int           // the write at which its stream breaks, from 1
	expanded  func([]matrix.Matrix)
	key       *stark.Key    // if it is set, it replaces the key of the team
	device    device.Device // nil for a CPU
	gpu       shard.Accelerator
}

func newTeam(t *testing.T, d shapetest.Design, members int) *team {
	m := &team{design: d, device: device.NewCPU(1), key: stark.NewKey(d.System(t), device.NewCPU(1)), traces: d.Traces(rand.New(rand.NewPCG(1, 2))), members: make([]member, members)}
	t.Cleanup(func() {
		for i := range m.members {
			m.members[i].Release()
		}
		m.key.Release()
	})
	return m
}

// blockPlanner lets a participant hold a given number of blocks, and reserves no memory.
type blockPlanner struct {
	dims                 *Dimensions // if it is nil, no mode is ruled out
	logBlowup, maxBlocks int
}

func (p blockPlanner) choose(want Mode) Mode {
	if p.dims == nil {
		return want
	}
	return p.dims.Plans(want).Choose(int64(p.maxBlocks) << 30).Mode
}

func (p blockPlanner) blocks(logShards int) (allowed, all int) {
	if p.maxBlocks == 0 {
		return 0, 0
	}
	all = 1 << min(logShards, p.logBlowup)
	return min(p.maxBlocks, all), all
}

func (p blockPlanner) fitsAlone() bool             { return p.maxBlocks == 0 || p.dims != nil }
func (blockPlanner) admit(Mode) (StageHook, error) { return func(stark.Stage) {}, nil }
func (blockPlanner) release()                      {}

// job returns the job of a member, or of a process that proves alone if the member is nil.
func (m *team) job(of *member) *execution {
	j := &Job{Key: &Key{Key: m.key}, Policy: Tenant, Statement: m.design.Statement(), Plan: new(ProvingPlan)}
	j.Traces = GeneratedTraces(func(Mode) (*stark.Witness, error) {
		var traces []matrix.Matrix
		for _, t := range m.traces {
			traces = append(traces, matrix.Matrix{Width: t.Width, Values: slices.Clone(t.Values)})
		}
		return NewWitness(m.key.Sys, j.Statement, traces, &[mask.SeedBytes]byte{7}), nil
	})
	if of == nil {
		e := j.begin(Options{})
		e.planner = blockPlanner{}
		return e
	}
	j.Key.Key = cmp.Or(of.key, m.key)
	of.OnTraces = of.expanded
	clock := &split.Clock{Now: time.Now, After: time.After}
	e := j.begin(Options{Group: &Group{State: &StateHolder{Held: &of.SplitState}, Listener: of.Listener, Clock: clock}})
	e.planner = blockPlanner{m.dims, m.design.LogBlowup, of.maxBlocks}
	return e
}

func (m *team) options(of *member) stark.Options {
	return stark.Options{Device: cmp.Or[device.Device](of.device, device.NewCPU(1)), Plan: m.plan, Accelerator: of.gpu}
}

func (m *team) whole(t *testing.T) []byte {
	proof, err := m.job(nil).prove(stark.Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan()})
	if err != nil {
		t.Fatalf("%v: %v", m.design, err)
	}
	return proof
}

// faulty is a helper's end of its stream.
type faulty struct {
	net.Conn
	*member
	writes int
}

func (f *faulty) Write(b []byte) (int, error) {
	if f.writes++; f.writes == f.lostAt {
		f.Close()
		return 0, io.ErrClosedPipe
	}
	if f.writes == 1 {
		time.Sleep(f.startsIn)
	} else {
		time.Sleep(f.delay)
	}
	return f.Conn.Write(b)
}

// broadcast is the coordinator's end of a relay. The helpers can read it once it is closed.
type broadcast struct {
	bytes.Buffer
	once   sync.Once
	closed chan struct{}
}

func (b *broadcast) Close() error {
	b.once.Do(func() { close(b.closed) })
	return nil
}

// broadcastCopy is a helper's end.
type broadcastCopy struct {
	*broadcast
	at     int64
	damage func([]byte) []byte
}

func (c *broadcastCopy) Read(b []byte) (int, error) {
	<-c.closed
	stream := c.Bytes()
	if c.damage != nil {
		time.Sleep(time.Millisecond) // The helper extends the chunks that it has.
		stream = c.damage(bytes.Clone(stream))
	}
	n, err := bytes.NewReader(stream).ReadAt(b, c.at)
	c.at += int64(n)
	return n, err
}

// split proves in virtual time, with the members from the given place on.
func (m *team) split(t *testing.T, first int, stop func() error) (proof []byte, err error) {
	synctest.Test(t, func(*testing.T) {
		var helping sync.WaitGroup
		defer helping.Wait()
		job := m.job(&m.members[first])
		relay := &broadcast{closed: make(chan struct{})}
		defer relay.Close()
		if m.relayed {
			job.group.Relay = &split.Peer{Stream: relay}
		}
		for i := first + 1; i < len(m.members); i++ {
			here, there := net.Pipe()
			defer here.Close()
			job.group.Helpers = append(job.group.Helpers, &split.Peer{Stream: here})
			helping.Go(func() {
				helper := m.job(&m.members[i])
				helper.group.Relay = &split.Peer{Stream: &broadcastCopy{broadcast: relay, damage: m.damageRelay}}
				_ = helper.help(&faulty{Conn: there, member: &m.members[i]}, m.options(&m.members[i]))
			})
		}
		o := m.options(&m.members[first])
		o.Device = cmp.Or[device.Device](m.members[first].device, device.NewCPU(1+first))
		o.Stop, o.Begin = stop, m.begin
		proof, err = job.prove(o)
	})
	return proof, err
}

// Each seed has its own circuit, scheme, number of participants, memory limits and delays, and loses one participant.
func TestRandomSplitsGiveTheWholeProof(t *testing.T) {
	seeds := 30
	if testenv.InGate() { // gate-shards
		seeds = 300
	}
	moves := map[split.Move]int{}
	for seed := range seeds {
		random := rand.New(rand.NewPCG(uint64(seed), 1))
		m := newTeam(t, smallDesign(random), 2+random.IntN(15))
		m.plan = shard.Plan{LogCrown: random.IntN(9), LogGather: random.IntN(9), Even: random.IntN(4) > 0}
		for m.plan.LogShards = 1 + random.IntN(MaxLogShards); 1<<m.plan.LogShards < len(m.members); {
			m.plan.LogShards++
		}
		blocks := 1 << min(m.plan.LogShards, m.design.LogBlowup)
		m.relayed = seed%2 == 0
		if seed%3 != 0 {
			m.divideKey(t)
		}
		if seed%3 == 2 {
			m.mixKeys(seed)
		}
		for i := range m.members {
			m.members[i].delay = time.Duration(random.IntN(2)*random.IntN(40)*random.IntN(40)) * time.Millisecond
			m.members[i].maxBlocks = random.IntN(2) * (1 + blocks/len(m.members))
		}
		var got []byte
		var err error
		if lost := random.IntN(len(m.members)); lost > 0 {
			m.members[lost].lostAt = 1 + random.IntN(12)
			got, err = m.split(t, 0, nil)
		} else {
			steps, errLost := random.IntN(20), errors.New("the coordinator is lost")
			got, err = m.split(t, 0, func() error {
				if steps--; steps < 0 {
					return errLost
				}
				return nil
			})
			if err == errLost {
				got, err = m.split(t, 1, nil)
			}
		}
		if err != nil || !bytes.Equal(got, m.whole(t)) {
			t.Fatalf("seed %d: %v with %d participants and %+v: the proof differs from the whole proof (%v)", seed, m.design, len(m.members), m.plan, err)
		}
		for _, e := range m.members[0].Journal {
			moves[e.Moved]++
		}
	}
	if moves[split.Stolen] == 0 || moves[split.Hedged] == 0 || moves[split.Inherited] == 0 {
		t.Errorf("shards have not moved in every way: %v", moves)
	}
	fmt.Printf("random-splits seeds=%d stolen=%d hedged=%d inherited=%d\n", seeds, moves[split.Stolen], moves[split.Hedged], moves[split.Inherited])
}

// A helper extends the chunks while they arrive. It must not keep rows of chunks that turn out to be wrong, because it would
// then give wrong results after a takeover, and be blamed for them.
func TestDamagedRelayLeavesNoRowsBehind(t *testing.T) {
	const headerBytes, chunkBytes, digestBytes = 8, 4 * 4 << 8, 32
	design := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 2, LogArity: 1, Queries: 4,
		Tables: []shapetest.Table{{LogRows: 8, Free: 4, Derived: 4, Terms: 1, Degree: 3}},
	}
	for name, damage := range map[string]func([]byte) []byte{
		"a flipped bit": func(b []byte) []byte {
			b[len(b)-digestBytes-4] ^= 1
			return b
		},
		"an early end": func(b []byte) []byte { return b[:len(b)-1] },
		"a wrong chunk with its own digest": func(b []byte) []byte {
			chunk := b[headerBytes:][:chunkBytes]
			clear(chunk)
			digest := blake3.Sum256(chunk)
			copy(b[headerBytes+chunkBytes:], digest[:])
			return b
		},
	} {
		m := newTeam(t, design, 3)
		m.plan, m.relayed, m.damageRelay = shard.Plan{LogShards: 2, LogCrown: 3, Even: true}, true, damage
		if got, err := m.split(t, 0, nil); err != nil || !bytes.Equal(got, m.whole(t)) {
			t.Errorf("%s: the coordinator does not finish the proof alone (%v)", name, err)
		}
		m.damageRelay = nil
		if got, err := m.split(t, 1, nil); err != nil || !bytes.Equal(got, m.whole(t)) {
			t.Errorf("%s: the helpers do not give the whole proof afterwards (%v)", name, err)
		}
	}
}

var hidingDesign = shapetest.Design{
	Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 3, LogArity: 1, Queries: 4, Hides: true,
	Tables: []shapetest.Table{{LogRows: 6, Free: 4, Derived: 4, Terms: 1, Degree: 3, Lookups: 1}},
}

// An even plan gives every shard the same number of quotient values, and shares long proofs of work before folds.
func TestEvenPlanSharesQuotientAndGrinding(t *testing.T) {
	d := hidingDesign
	d.FoldGrinding, d.LogArity = 16, 3
	m := newTeam(t, d, 8)
	m.plan = shard.Plan{LogCrown: 3, LogGather: 3}
	got, err := m.split(t, 0, nil)
	if err != nil || !bytes.Equal(got, m.whole(t)) {
		t.Fatalf("the proof differs from the whole proof (%v)", err)
	}
	for i := range m.members {
		s := &m.members[i].SplitState
		if n, want := s.Job.Evaluates(0, i), 1<<s.Job.LogQuotient(0)/8; n != want {
			t.Errorf("shard %d has %d values of the quotient, want %d", i, n, want)
		}
		if !slices.ContainsFunc(s.Journal, func(e split.Entry) bool { return e.Name == shard.Grind.String() }) {
			t.Errorf("participant %d has not ground", i)
		}
	}
}

func TestTooManyLostHelpersEndTheProof(t *testing.T) {
	for lost, want := range map[int]error{4: nil, 5: split.ErrTooFew} {
		m := newTeam(t, hidingDesign, 8)
		m.plan = shard.Plan{LogCrown: 3, LogGather: 3}
		for i := range m.members {
			if m.members[i].maxBlocks = 1; i >= len(m.members)-lost {
				m.members[i].lostAt = 4
			}
		}
		if _, err := m.split(t, 0, nil); !errors.Is(err, want) {
			t.Errorf("%d of 8 are lost: %v, want %v", lost, err, want)
		}
	}
}

// The coordinator gives out the shards of unreachable helpers before it knows how much memory the others have.
func TestHelpersThatAnswerLateAreNotOverloaded(t *testing.T) {
	for lost, want := range map[int]error{4: nil, 5: split.ErrTooFew} {
		m := newTeam(t, hidingDesign, 8)
		m.plan = shard.Plan{LogCrown: 3, LogGather: 3}
		for i := range m.members {
			if m.members[i].maxBlocks, m.members[i].startsIn = 1, time.Duration(i)*time.Millisecond; i >= len(m.members)-lost {
				m.members[i].lostAt = 1
			}
		}
		if _, err := m.split(t, 0, nil); !errors.Is(err, want) {
			t.Errorf("%d of 8 are lost: %v, want %v", lost, err, want)
		}
	}
}

// After an invalid proof, two other journals contradict the wrong participant's journal, and no other journal.
func TestJournalsShowWhichParticipantIsWrong(t *testing.T) {
	for wrong := range 4 {
		m := newTeam(t, hidingDesign, 4)
		m.plan = shard.Plan{LogCrown: 3, LogGather: 3}
		m.members[wrong].expanded = func(traces []matrix.Matrix) { traces[0].Row(3)[0]++ }
		if _, err := m.split(t, 0, nil); !errors.Is(err, ErrFault) {
			t.Fatalf("participant %d is wrong: %v", wrong, err)
		}
		voters := map[string]map[split.Digest][]int{} // by step and shard, and by result
		for i := range m.members {
			for _, e := range m.members[i].Journal {
				task := fmt.Sprint(e.Step, e.Shard)
				if voters[task] == nil {
					voters[task] = map[split.Digest][]int{}
				}
				if e.By == 0 {
					voters[task][e.Result] = append(voters[task][e.Result], i)
				}
			}
		}
		var outvoted []int
		for _, results := range voters {
			for _, alone := range results {
				for _, others := range results {
					if len(alone) == 1 && len(others) > 1 {
						outvoted = append(outvoted, alone[0])
					}
				}
			}
		}
		if !slices.Equal(outvoted, []int{wrong}) {
			t.Errorf("participant %d is wrong, but the journals outvote %v", wrong, outvoted)
		}
	}
}

// With one query, most wrong subtrees are never opened, so the verifier would accept the proof.
func TestHidingProofNeedsTheTreesOfALostHelper(t *testing.T) {
	d := hidingDesign
	d.Queries = 1
	for wrong := 1; wrong < 8; wrong++ {
		m := newTeam(t, d, 8)
		m.plan = shard.Plan{LogCrown: 3, LogGather: 3}
		m.members[wrong].expanded, m.members[wrong].lostAt = func(traces []matrix.Matrix) { traces[0].Row(3)[0]++ }, 3
		if proof, err := m.split(t, 0, nil); proof != nil || !errors.Is(err, ErrFault) {
			t.Errorf("helper %d has committed to a wrong row and is lost: %v", wrong, err)
		}
	}
}
