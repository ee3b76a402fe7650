package stark_test

import (
	"bytes"
	"errors"
	"testing"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// keeper is an accelerator that computes on the CPU. It keeps the quotient, and fails at the first step of one kind.
type keeper struct {
	failsAt shard.Kind

	job     *shard.Job
	part    shard.Participant
	values  []shard.Result // of the quotient, by shard
	started map[*shard.Step]bool
	cold    int // tasks that were not started first
}

func (k *keeper) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	k.job, k.part, k.started = j, shard.NewParticipant(j, traces, device.NewCPU(1), shard.Part{}), map[*shard.Step]bool{}
	return k
}

func (k *keeper) Terminal(c *shard.Challenges, table int) (field.E, error) {
	if err := k.part.SetChallenges(c); err != nil {
		return field.E{}, err
	}
	return *k.part.Terminals()[table], nil
}

func (*keeper) FillsPermutations(*field.Field) bool { return false }

func (k *keeper) Quotient(c *shard.Challenges, table int) ([]field.E, error) {
	if err := k.part.SetChallenges(c); err != nil {
		return nil, err
	}
	return k.part.Quotient(table)
}

func (k *keeper) Start(s *shard.Step, _ []int, _ device.Device) { k.started[s] = true }

func (k *keeper) Do(s *shard.Step, at int) (shard.Result, error) {
	if !k.started[s] {
		k.cold++
	}
	if s.Kind == k.failsAt {
		return shard.Result{}, errors.New("the driver has failed")
	}
	step := *s
	if step.Seen.Chunks != nil {
		step.Seen.Chunks = k.part.Split(k.values)
	}
	results, err := k.part.Do(&step, at)
	if err != nil {
		return shard.Result{}, err
	}
	if s.Keep {
		k.values = append(k.values, results[0])
		return shard.Result{Kept: true}, nil
	}
	return results[0], nil
}

func (k *keeper) Release() { k.part.Release() }

// If an accelerator fails while it alone has the quotient, the CPU evaluates that again. The proof is upstream's.
func TestKeptQuotientIsLost(t *testing.T) {
	tried := 0
	for _, v := range batchVectors(t) {
		if v.name != "mixed_p2_d5_odd" && v.name != "range_kk_d4_small" {
			continue
		}
		for i, kind := range []shard.Kind{shard.Open, shard.Reduce, shard.Query, -1} {
			k, plan := &keeper{failsAt: kind}, shard.Plan{LogShards: i % 3, LogCrown: 3}
			if !bytes.Equal(prove(t, &v, stark.Options{Device: device.NewCPU(1), Plan: plan, Accelerator: k}), v.bin) {
				t.Errorf("%s, failure in kind %d: the proof differs", v.name, kind)
			}
			if len(k.values) != 1<<plan.LogShards || k.cold > 0 {
				t.Errorf("%s: the quotient of %d shards was kept, and %d tasks were not started", v.name, len(k.values), k.cold)
			}
			tried++
		}
	}
	if tried == 0 {
		t.Error("the vectors are missing")
	}
}
