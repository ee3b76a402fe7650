package shard_test

import (
	"errors"
	"path"
	"reflect"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/interop"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/vectors"
	"rpp-node/prover/lookup"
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

// TestStepsArePure runs every step that a shard has up to the quotient on two participants:
// one that does all shards in order, one that does a single shard and has to make
// everything else again. Their results must be the same, and so must a second run.
func TestStepsArePure(t *testing.T) {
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
		Lookups: lookup.NewChallengesOf(s.Layout, field.Over[field.E](x), element(1), element(2)),
		Alpha:   element(3),
		Zeta:    element(4),
	}
	for logShards := range 4 {
		job := shard.NewJob(s, k.Prep, k.Programs, in.LogHeights, in.Publics, shard.Plan{LogShards: logShards})
		participant := func(workers int, mode shard.PartMode) shard.Participant {
			p := shard.NewParticipant(job, in.Traces, device.NewCPU(workers), shard.Part{Mode: mode})
			if err := p.SetChallenges(ch); err != nil {
				t.Fatal(err)
			}
			return p
		}
		all := participant(2, shard.Alone)
		for j := range 1 << logShards {
			alone := participant(1, shard.Shared)
			for _, step := range []shard.Step{
				{Kind: shard.Evaluate},
				{Kind: shard.Commit, Tree: shard.TreeID{Round: system.Main}},
				{Kind: shard.Commit, Tree: shard.TreeID{Round: system.Permutation}},
			} {
				step.Seen.Challenges = *ch
				var results []shard.Result
				for _, p := range []shard.Participant{all, alone, all} {
					r, err := p.Do(&step, j)
					if err != nil {
						t.Fatal(err)
					}
					results = append(results, r...)
				}
				if !reflect.DeepEqual(results[0], results[1]) || !reflect.DeepEqual(results[0], results[2]) {
					t.Errorf("2^%d shards: %s of shard %d differs", logShards, step.Kind, j)
				}
				if step.Kind == shard.Commit && len(results[0].Digests) == 0 {
					t.Errorf("2^%d shards: shard %d commits to nothing", logShards, j)
				}
			}
		}
	}
	if _, err := shard.NewParticipant(shard.NewJob(s, k.Prep, k.Programs, in.LogHeights, in.Publics, shard.Plan{}), in.Traces, device.NewCPU(1), shard.Part{}).Do(&shard.Step{Kind: 99}, 0); err == nil {
		t.Error("an unknown step ran")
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

// Claims that are false give no polynomial: a step must not extend its codeword from one coset.
func TestStepWithFalseClaims(t *testing.T) {
	k, w := wide(t)
	x, job := k.Sys.Ext, shard.NewJob(k.Sys, k.Prep, k.Programs, []int{6}, w.Publics, shard.Plan{})
	var values [][][][]field.E
	for r, round := range job.Rounds {
		values = append(values, nil)
		for _, m := range round.Mats {
			values[r] = append(values[r], [][]field.E{make([]field.E, m.Width)})
		}
	}
	claims, zeta, h := shard.NewClaimsOf(job, x.Monomial(2), values), x.Monomial(1), job.LogMax()
	p := shard.NewParticipant(job, w.Traces, device.NewCPU(1), shard.Part{Mode: shard.Alone})
	defer p.Release()
	evaluated, err := p.Do(&shard.Step{Kind: shard.Evaluate}, 0)
	if err != nil {
		t.Fatal(err)
	}
	seen := shard.Seen{Challenges: shard.Challenges{Zeta: zeta}, Chunks: p.Split(evaluated), Claims: claims}
	if _, err := p.Do(&shard.Step{Kind: shard.Reduce, Seen: seen}, 0); err != nil {
		t.Fatal(err)
	}
	want, red := make([]field.E, 1<<h), p.NewReducer(claims)
	for r, round := range job.Rounds {
		for m := range round.Mats {
			red.Take(r, m, p.Whole(round.Kind, m))
		}
	}
	red.AddTo(want, h, 0, zeta)
	if got, err := p.Do(&shard.Step{Kind: shard.Gather, Seen: seen}, 0); err != nil || !reflect.DeepEqual(got[0].Values[h], want) {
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
