package stark_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
)

type runnerFunc func(*shard.Step) ([]shard.Result, error)

func (f runnerFunc) RunStep(s *shard.Step) ([]shard.Result, error) { return f(s) }

// Every task goes to any of three participants, twice, in any order of shards; between them
// earlier steps come again, and participants are replaced by new ones. The proof is upstream's.
func TestStepsRepeatAnywhere(t *testing.T) {
	testenv.Long(t)
	rng := rand.New(rand.NewPCG(1, 2))
	kinds := map[shard.Kind]bool{}
	for _, v := range batchVectors(t) {
		if v.key.Sys.FRI.QueryPoWBits > 8 || testing.Short() && v.name != "mixed_p2_d5_odd" && v.name != "range_kk_d4_small" {
			continue
		}
		unruly := func(j *shard.Job, own shard.Participant) shard.Runner {
			fresh := func() shard.Participant { return shard.NewParticipant(j, v.in.Traces, device.NewCPU(1), shard.Part{}) }
			parts := []shard.Participant{own, shard.NewParticipant(j, v.in.Traces, struct{ device.Device }{device.NewCPU(1)}, shard.Part{}), fresh()}
			anywhere := func(s *shard.Step, i int) shard.Result {
				r, err := parts[rng.IntN(len(parts))].Do(s, i)
				if err != nil {
					t.Fatalf("%s, %+v: %v", v.name, j.Plan, err)
				}
				return r[0]
			}
			var past []*shard.Step
			return runnerFunc(func(s *shard.Step) ([]shard.Result, error) {
				kinds[s.Kind], past = true, append(past, s)
				parts[2].Release()
				parts[2] = fresh()
				out := make([]shard.Result, j.Shards())
				for _, i := range rng.Perm(len(out)) {
					out[i] = anywhere(s, i)
					anywhere(past[rng.IntN(len(past))], i)
					if !reflect.DeepEqual(out[i], anywhere(s, i)) {
						t.Fatalf("%s, %+v: %s of shard %d has two results", v.name, j.Plan, s.Kind, i)
					}
				}
				return out, nil
			})
		}
		for log := range 4 {
			plan := shard.Plan{LogShards: log, LogCrown: rng.IntN(4), LogGather: rng.IntN(6)}
			if !bytes.Equal(prove(t, &v, stark.Options{Device: device.NewCPU(1), Plan: plan, Runner: unruly}), v.bin) {
				t.Fatalf("%s, %+v: the proof differs", v.name, plan)
			}
		}
	}
	if len(kinds) != int(shard.Grind)+1 {
		t.Errorf("only these kinds have run: %v", kinds)
	}
}

// A participant extends its reduced openings from one shard to the others. Whatever the claims are, it
// gives what one gives who has that shard alone.
func TestFalseClaimsHaveOneResult(t *testing.T) {
	b, err := circuit.BenchmarkByName("poseidon2")
	if err != nil {
		t.Fatal(err)
	}
	p, err := soundness.ProfileByName("production")
	if err != nil {
		t.Fatal(err)
	}
	c, params := b.Build(field.KoalaBear), key.Params(p)
	params.QueryPoWBits = 0
	sys, err := system.New(&c, field.KoalaBear5, merkle.Keccak, params, nil)
	if err != nil {
		t.Fatal(err)
	}
	traces, publics, err := b.Sample(field.KoalaBear, 4, 2)
	if err != nil {
		t.Fatal(err)
	}
	dev, compared := device.NewCPU(1), 0
	compare := func(j *shard.Job, s shard.Step) {
		claims := *s.Seen.Claims
		s.Kind, s.Seen.Claims = shard.Gather, &claims
		for _, off := range []field.Elem{0, 1} {
			claims.Sums = slices.Clone(claims.Sums)
			claims.Sums[0] = [][]field.E{{sys.Ext.Add(claims.Sums[0][0][0], field.E{off})}}
			all := shard.NewParticipant(j, traces, dev, shard.Part{})
			for i := range j.Shards() {
				one := shard.NewParticipant(j, traces, device.NewCPU(64), shard.Part{}) // so many do not extend
				got, err1 := all.Do(&s, i)
				want, err2 := one.Do(&s, i)
				if err := errors.Join(err1, err2); err != nil || !reflect.DeepEqual(got, want) {
					t.Errorf("%+v, claim off by %d: shard %d has two results: %v", j.Plan, off, i, err)
				}
				one.Release()
				compared++
			}
			all.Release()
		}
	}
	for log := range 3 {
		o := stark.Options{Device: dev, Plan: shard.Plan{LogShards: log}, Runner: func(j *shard.Job, own shard.Participant) shard.Runner {
			if !shard.ExtendsCodeword(j.Rounds, 4, 1) || shard.ExtendsCodeword(j.Rounds, 4, 64) {
				t.Fatal("both take the same way")
			}
			return runnerFunc(func(s *shard.Step) ([]shard.Result, error) {
				if s.Kind == shard.Reduce {
					compare(j, *s)
				}
				return shard.LocalOf(own).RunStep(s)
			})
		}}
		if _, err := stark.Prove(stark.NewKey(sys, dev), &stark.Witness{Traces: traces, Publics: publics}, o); err != nil {
			t.Fatal(err)
		}
	}
	if compared != 2*(1+2+4) {
		t.Errorf("%d shards were compared", compared)
	}
}

func TestFalseProofOfWork(t *testing.T) {
	for _, v := range batchVectors(t) {
		if v.key.Sys.FRI.QueryPoWBits < 16 {
			continue
		}
		_, err := stark.Prove(v.key, &stark.Witness{Traces: v.in.Traces, Publics: v.in.Publics}, stark.Options{
			Device: device.NewCPU(1),
			Runner: func(_ *shard.Job, own shard.Participant) shard.Runner {
				return runnerFunc(func(s *shard.Step) ([]shard.Result, error) {
					if s.Kind == shard.Grind {
						return []shard.Result{{Nonce: 1}}, nil
					}
					return own.Do(s, 0)
				})
			},
		})
		if !errors.Is(err, stark.ErrResult) {
			t.Errorf("%s: %v", v.name, err)
		}
		return
	}
	t.Error("no vector grinds")
}

func TestFrugal(t *testing.T) {
	for i, v := range batchVectors(t) {
		o := stark.Options{Device: device.NewCPU(2), Plan: shard.Plan{LogCrown: i % 6}, Frugal: true}
		if v.key.Sys.FRI.QueryPoWBits <= 8 && !bytes.Equal(prove(t, &v, o), v.bin) {
			t.Errorf("%s: the proof differs", v.name)
		}
	}
}
