package usercircuit_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/prover/definition"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/prover/usercircuit/shapetest"
)

// randomFiles returns a small random circuit over any field, which may hide.
func randomFiles(t *testing.T, random *rand.Rand) (f files, goldilocks bool) {
	hides, logBlowup := random.IntN(2) == 0, 1+random.IntN(4)
	if hides {
		f.seed = shapetest.Seed(byte(random.Uint32()))
	}
	if random.IntN(3) == 0 {
		g := shapetest.Goldilocks{
			LogRows: 6 + random.IntN(2), Width: 1 + random.IntN(20), Degree: 2, Hash: merkle.Keccak,
			FRI: fri.Params{LogBlowup: logBlowup, MaxLogArity: 1 + random.IntN(3), NumQueries: 2 + random.IntN(4), QueryPoWBits: random.IntN(8)},
		}
		if hides {
			g.Hiding = system.Hiding{RandomCodewords: 2, Salt: system.MinSalt, FoldSalt: system.MinSalt}
		}
		f.circuit, f.statement, f.traces = g.Files(t)
		return f, true
	}
	extensions := []*field.Ext{field.KoalaBear4, field.BabyBear4, field.KoalaBear5, field.BabyBear8}
	d := shapetest.Design{
		Ext: extensions[random.IntN(len(extensions))], Hash: merkle.Kind(random.IntN(4)), Hides: hides, LogBlowup: logBlowup,
		LogArity: 1 + random.IntN(3), Grinding: random.IntN(8), Queries: 2 + random.IntN(4), CapHeight: random.IntN(3),
	}
	for range 1 + random.IntN(2) {
		d.Tables = append(d.Tables, shapetest.Table{
			LogRows: 6 + random.IntN(2), Free: 2 + random.IntN(12), Derived: 1 + random.IntN(12), Terms: 1, Degree: 1 + random.IntN(6),
			Lookups: random.IntN(2) * random.IntN(4), Preprocessed: random.IntN(3) == 0, Period: random.IntN(2) << random.IntN(4),
		})
	}
	var traces bytes.Buffer
	must(0, definition.WriteTraces(&traces, d.Traces(random)))
	f.circuit, f.statement, f.traces = definition.Encode(d.System(t)), definition.EncodeStatement(d.Statement()), traces.Bytes()
	return f, false
}

// order is a job with the key that proves it.
type order struct {
	key     custom.JobKey
	spec    *spec.Spec
	witness []byte
}

func (f files) order() order {
	body, _, err := usercircuit.Split(f.circuit)
	c := must(usercircuit.Registered(must(body, err)))
	witness := slices.Concat(must(c.WitnessPieces(f.statement, f.traces, f.seed))...)
	sp, _, err := c.Prepare("tenant", witness)
	return order{f.jobKey(0), must(sp, err), witness}
}

func (f files) jobKey(kind engine.KeyKind) custom.JobKey {
	body, values, err := usercircuit.Split(f.circuit)
	return must(usercircuit.JobKey(must(body, err), engine.KeyValues{Bytes: values}, kind, cpu, func(int64) error { return nil }, nil))
}

// transientHelper is a helper that comes and goes. The steps count the results that the coordinator has taken.
type transientHelper struct {
	joinsAt, leavesAt int
	delay             time.Duration // of each of its answers
	stream            net.Conn      // the coordinator's end
	key               custom.JobKey
}

type delayed struct {
	net.Conn
	delay time.Duration
}

func (d delayed) Write(b []byte) (int, error) {
	time.Sleep(d.delay)
	return d.Conn.Write(b)
}

// proveWith proves in an open group, in virtual time. It returns the coordinator's journal too.
func (o order) proveWith(t *testing.T, plan shard.Plan, helpers []transientHelper) (proof []byte, journal []split.Entry, err error) {
	synctest.Test(t, func(*testing.T) {
		var helping sync.WaitGroup
		defer helping.Wait()
		options := func(g *engine.Group) engine.Options {
			g.State, g.Clock = new(engine.StateHolder), &split.Clock{Now: time.Now, After: time.After}
			return engine.Options{Device: device.NewCPU(1), Plan: plan, Group: g}
		}
		joins, steps, members := make(chan split.Joiner, len(helpers)), 0, 1
		listener := &split.Listener{Joins: joins, OnResult: func() {
			for i := range helpers {
				g := &helpers[i]
				if steps == g.joinsAt {
					here, there := net.Pipe()
					g.stream, members = here, members+1
					joins <- split.Joiner{Rank: 1 + i, Stream: here, Shares: slices.Repeat([]int{1 << plan.LogShards / members}, 1+len(helpers))}
					helping.Go(func() {
						own := options(new(engine.Group))
						defer own.Group.State.Release()
						_ = g.key.Help(delayed{there, g.delay}, o.spec, registered.Witness{Bytes: slices.Clone(o.witness)}, own) // It may be sent away.
					})
				}
				if steps == g.leavesAt {
					_, members = g.stream.Close(), members-1
				}
			}
			steps++
			time.Sleep(100 * time.Millisecond)
		}}
		own := options(&engine.Group{Listener: listener})
		defer own.Group.State.Release()
		var made *engine.Made
		if made, err = o.key.Make(o.spec, registered.Witness{Bytes: slices.Clone(o.witness)}, own); err == nil {
			proof = made.File.Proof
		}
		journal, _ = own.Group.State.Progress()
		for _, g := range helpers {
			if g.stream != nil {
				err = errors.Join(err, g.stream.Close())
			}
		}
	})
	return proof, journal, err
}

func TestHelpersThatJoinAndLeaveGiveTheWholeProof(t *testing.T) {
	testenv.Long(t)
	seeds := 30
	if testenv.InGate() { // gate-shards
		seeds = 300
	}
	helped := map[[2]bool]int{} // by whether the proof is over Goldilocks, and whether it hides
	joinedAt := map[string]bool{}
	for seed := range seeds {
		random := rand.New(rand.NewPCG(uint64(seed), 2))
		f, goldilocks := randomFiles(t, random)
		o := f.order()
		plan := shard.Plan{LogShards: 2 + random.IntN(4), LogCrown: random.IntN(7), LogGather: random.IntN(9), Even: random.IntN(4) > 0}
		helpers := make([]transientHelper, 1+random.IntN(6))
		for i := range helpers {
			g := &helpers[i]
			g.joinsAt, g.delay = random.IntN(1<<plan.LogShards+12), time.Duration(random.IntN(2)*random.IntN(50)*random.IntN(50))*time.Millisecond
			g.leavesAt = g.joinsAt + 1 + random.IntN(60)*(1+10*random.IntN(2))
		}
		whole := must(o.key.Make(o.spec, registered.Witness{Bytes: slices.Clone(o.witness)}, engine.Options{Device: cpu, Plan: shard.DefaultPlan()}))
		// The scheduler chooses the kind of key for each member.
		kinds := []engine.KeyKind{engine.KeyOrdinary, engine.KeyDivided}
		o.key.Release()
		o.key = f.jobKey(kinds[random.IntN(len(kinds))])
		for i := range helpers {
			helpers[i].key = f.jobKey(kinds[random.IntN(len(kinds))])
		}
		proof, journal, err := o.proveWith(t, plan, helpers)
		if err != nil || !bytes.Equal(proof, whole.File.Proof) {
			t.Fatalf("seed %d: with %+v and %+v, the proof differs from the whole proof (%v)", seed, plan, helpers, err)
		}
		seen := map[int]bool{0: true}
		for _, e := range journal {
			if !seen[e.By] {
				seen[e.By], joinedAt[e.Name] = true, true
			}
		}
		helped[[2]bool{goldilocks, f.seed != nil}] += len(seen) - 1
		o.key.Release()
		for _, g := range helpers {
			g.key.Release()
		}
	}
	for kind, helpers := range helped {
		if helpers == 0 {
			t.Errorf("no helper has contributed to a proof with Goldilocks and hiding %v", kind)
		}
	}
	if len(helped) < 4 || testenv.InGate() && !(joinedAt["commit-trace"] && joinedAt["evaluate"] && joinedAt["open"] && joinedAt["grind"]) {
		t.Errorf("the helpers by kind of proof are %v, and their first results were of the steps %v", helped, joinedAt)
	}
	fmt.Printf("random-joins seeds=%d\n", seeds)
}
