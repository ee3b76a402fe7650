package shard_test

import (
	"errors"
	"path"
	"reflect"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/vectors"
	"rpp-node/prover/interop"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

func TestPlan(t *testing.T) {
	for _, p := range []shard.Plan{{LogShards: -1}, {LogShards: shard.MaxLogShards + 1}, {LogCrown: -1}, {LogGather: -1}} {
		if err := p.Validate(); !errors.Is(err, shard.ErrPlan) {
			t.Errorf("%+v: %v", p, err)
		}
	}
	if err := shard.DefaultPlan().Validate(); err != nil {
		t.Error(err)
	}
	for _, c := range []struct {
		plan shard.Plan
		cap  int
		want int
	}{{shard.Plan{LogShards: 3}, 0, 3}, {shard.Plan{LogShards: 3}, 5, 5}, {shard.Plan{LogShards: 1, LogCrown: 12}, 2, 12}} {
		if got := c.plan.CrownLog(c.cap); got != c.want {
			t.Errorf("%+v, cap %d: crown of 2^%d, want 2^%d", c.plan, c.cap, got, c.want)
		}
	}
}

// TestTasksArePure runs every task that a shard has up to the openings on two participants:
// one that does all shards in order, one that does a single shard and has to make
// everything else again. Their results must be the same, and so must a second run.
func TestTasksArePure(t *testing.T) {
	k, in := mixed(t)
	s := k.Sys
	x := s.Ext
	element := func(seed uint64) (e field.E) {
		for i := range x.D {
			e[i] = x.Base.FromUint(seed*1000003 + uint64(i)*7919)
		}
		return e
	}
	ch := &shard.Challenges{
		Lookups: s.Layout.NewChallenges(x, element(1), element(2)),
		Alpha:   element(3),
		Zeta:    element(4),
	}
	for logShards := range 4 {
		job := shard.NewJob(s, k.Prep, k.Programs, in.LogHeights, in.Publics, shard.Plan{LogShards: logShards})
		participant := func(workers int) *shard.Participant {
			p := shard.NewParticipant(job, in.Traces, device.NewCPU(workers), shard.Part{Alone: workers > 1})
			if err := p.SetChallenges(ch); err != nil {
				t.Fatal(err)
			}
			return p
		}
		all := participant(2)
		for j := range 1 << logShards {
			alone := participant(1)
			for _, task := range []shard.Task{
				{Kind: shard.Evaluate, Shard: j},
				{Kind: shard.Commit, Shard: j, Round: system.Main},
				{Kind: shard.Commit, Shard: j, Round: system.Permutation},
				{Kind: shard.Open, Shard: j},
			} {
				var results []shard.Result
				for _, p := range []*shard.Participant{all, alone, all} {
					r, err := p.Run(&task)
					if err != nil {
						t.Fatal(err)
					}
					results = append(results, r)
				}
				if !reflect.DeepEqual(results[0], results[1]) || !reflect.DeepEqual(results[0], results[2]) {
					t.Errorf("2^%d shards: %s of shard %d differs", logShards, task.Kind, j)
				}
				if task.Kind == shard.Commit && len(results[0].Digests) == 0 {
					t.Errorf("2^%d shards: shard %d commits to nothing", logShards, j)
				}
			}
		}
	}
	if _, err := shard.NewParticipant(shard.NewJob(s, k.Prep, k.Programs, in.LogHeights, in.Publics, shard.Plan{}), in.Traces, device.NewCPU(1), shard.Part{}).Run(&shard.Task{Kind: 99}); err == nil {
		t.Error("an unknown task ran")
	}
}

func mixed(t *testing.T) (*stark.Key, *interop.Instance) {
	t.Helper()
	const circuit = "batch2/mixed_p2_d5_odd.circuit.json"
	s, err := interop.DecodeCircuit(vectors.Bytes(t, circuit), func(name string) ([]byte, error) {
		return vectors.Bytes(t, path.Join(path.Dir(circuit), name)), nil
	})
	if err != nil {
		t.Fatal(err)
	}
	in, err := interop.DecodeInstance(vectors.Bytes(t, "batch2/instances/mixed2.instance.json"), s)
	if err != nil {
		t.Fatal(err)
	}
	return stark.NewKey(s, device.NewCPU(1)), in
}

// byTasks runs the low-degree test as tasks beside its steps, and wants the same results.
type byTasks struct {
	t            *testing.T
	job          *shard.Job
	steps, tasks *shard.Local
}

func (b *byTasks) RunStep(s *shard.Step) ([]shard.Result, error) {
	want, err := b.steps.RunStep(s)
	if err != nil || s.Kind < shard.Reduce || s.Kind == shard.Grind || s.Tree.Round == system.Quotient {
		return want, err
	}
	if err := b.tasks.SetChallenges(&s.Seen.Challenges); err != nil {
		return nil, err
	}
	tasks := make([]shard.Task, len(want))
	for i := range tasks {
		tasks[i] = shard.Task{Kind: s.Kind, Shard: i, Claims: s.Seen.Claims, Tree: s.Tree, Rows: s.Rows, Nodes: s.Nodes}
		switch round := len(s.Seen.Betas); s.Kind {
		case shard.Reduce:
			// What an earlier reduction has left does not count.
			if _, err := b.tasks.Run([]shard.Task{tasks[i], {Kind: shard.CommitFold, Shard: i, LogArity: 1}}); err != nil {
				return nil, err
			}
			tasks[i].Addends = b.quotientsPart(s, i)
		case shard.CommitFold:
			tasks[i].LogArity = b.job.Arities[round]
		case shard.Fold:
			tasks[i].LogArity, tasks[i].Beta = b.job.Arities[round-1], s.Seen.Betas[round-1]
		}
	}
	got, err := b.tasks.Run(tasks)
	if !reflect.DeepEqual(got, want) {
		b.t.Errorf("%s differs", s.Kind)
	}
	return got, err
}

func (b *byTasks) quotientsPart(s *shard.Step, i int) map[int][]field.E {
	const round = 1 // the quotient's
	own, words := b.steps.Conductor(), map[int][]field.E{}
	red := own.NewReducer(s.Seen.Claims)
	for m := range b.job.Rounds[round].Mats {
		red.Take(round, m, own.Whole(system.Quotient, m))
	}
	for _, h := range b.job.CutHeights() {
		word, n := make([]field.E, 1<<h), 1<<h/b.job.Shards()
		red.AddTo(word, h, 0, s.Seen.Zeta)
		words[h] = word[i*n:][:n]
	}
	return words
}

// A coordinator that is written against Executor gets the results of the steps.
func TestTasksAreSteps(t *testing.T) {
	k, in := mixed(t)
	tasksAreSteps(t, k, &stark.Witness{Traces: in.Traces, Publics: in.Publics}, 2)
}

// The same where steps extend the reduced openings of one shard to the other.
func TestTasksOfWideTraces(t *testing.T) {
	k, w := wide(t)
	tasksAreSteps(t, k, w, 1)
}

// Claims that are false give no polynomial: a task must not extend its codeword from one coset.
func TestTaskWithFalseClaims(t *testing.T) {
	k, w := wide(t)
	x, job := k.Sys.Ext, shard.NewJob(k.Sys, k.Prep, k.Programs, []int{6}, w.Publics, shard.Plan{})
	var values [][][][]field.E
	for r, round := range job.Rounds {
		values = append(values, nil)
		for _, m := range round.Mats {
			values[r] = append(values[r], [][]field.E{make([]field.E, m.Width)})
		}
	}
	claims, zeta, h := shard.NewClaims(job, x.Monomial(2), values), x.Monomial(1), job.LogMax()
	p := shard.NewParticipant(job, w.Traces, device.NewCPU(1), shard.Part{Alone: true})
	defer p.Release()
	if err := p.SetChallenges(&shard.Challenges{Zeta: zeta}); err != nil {
		t.Fatal(err)
	}
	if _, err := p.Run(&shard.Task{Kind: shard.Reduce, Claims: claims}); err != nil {
		t.Fatal(err)
	}
	want, red := make([]field.E, 1<<h), p.NewReducer(claims)
	red.Take(0, 0, p.Whole(system.Main, 0))
	red.AddTo(want, h, 0, zeta)
	if got, err := p.Run(&shard.Task{Kind: shard.Gather}); err != nil || !reflect.DeepEqual(got.Values[h], want) {
		t.Errorf("not the reduction of every row: %v", err)
	}
}

func wide(t *testing.T) (*stark.Key, *stark.Witness) {
	t.Helper()
	b, err := circuit.BenchmarkByName("poseidon2")
	if err != nil {
		t.Fatal(err)
	}
	k, _ := mixed(t)
	c := b.Build(field.KoalaBear)
	s, err := system.New(&c, k.Sys.Ext, k.Sys.Hash, k.Sys.FRI, nil)
	if err != nil {
		t.Fatal(err)
	}
	traces, publics, err := b.Sample(field.KoalaBear, 6, 2)
	if err != nil {
		t.Fatal(err)
	}
	return stark.NewKey(s, device.NewCPU(1)), &stark.Witness{Traces: traces, Publics: publics}
}

func tasksAreSteps(t *testing.T, k *stark.Key, w *stark.Witness, participants int) {
	dev, b := device.NewCPU(1), &byTasks{t: t}
	_, err := stark.Prove(k, w, stark.Options{
		Device: dev, Plan: shard.Plan{LogShards: 1},
		Runner: func(j *shard.Job, own *shard.Participant) shard.Runner {
			b.job, b.steps, b.tasks = j, shard.LocalOf(own), shard.NewLocal(j, w.Traces, dev, participants, false)
			return b
		},
	})
	if err != nil || b.tasks.Ran()[shard.Fold] == 0 {
		t.Errorf("%v after the tasks %v", err, b.tasks.Ran())
	}
}
