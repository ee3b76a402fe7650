package shard_test

import (
	"errors"
	"testing"

	"rpp-node/prover/engine/shard"
)

func TestParticipantRefusesAWrongPart(t *testing.T) {
	k, in := mixed(t)
	cosets := shard.Plan{LogShards: k.Sys.FRI.LogBlowup}
	gpu := struct{ shard.Accelerator }{}
	for name, c := range map[string]struct {
		part    shard.Part
		plan    shard.Plan
		refused bool
	}{
		"shared, with an even plan":      {shard.Part{Blocks: 1}, shard.Plan{Even: true}, false},
		"shared and frugal":              {shard.Part{Mode: shard.SharedFrugal, Blocks: 1}, cosets, false},
		"alone":                          {shard.Part{Mode: shard.Alone}, cosets, false},
		"frugal":                         {shard.Part{Mode: shard.Frugal}, cosets, false},
		"an unknown mode":                {shard.Part{Mode: shard.Frugal + 1}, cosets, true},
		"shared and frugal, no limit":    {shard.Part{Mode: shard.SharedFrugal}, cosets, true},
		"alone, with a limit":            {shard.Part{Mode: shard.Alone, Blocks: 1}, cosets, true},
		"alone, with an accelerator":     {shard.Part{Mode: shard.Alone, Accelerator: gpu}, cosets, true},
		"alone, with an even plan":       {shard.Part{Mode: shard.Alone}, shard.Plan{Even: true}, true},
		"frugal, with an accelerator":    {shard.Part{Mode: shard.Frugal, Accelerator: gpu}, cosets, true},
		"frugal, with shards too narrow": {shard.Part{Mode: shard.Frugal}, shard.Plan{LogShards: cosets.LogShards + 1}, true},
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				cause := recover()
				err, _ := cause.(error)
				if (cause != nil) != c.refused || errors.Is(err, shard.ErrPlan) != c.refused {
					t.Errorf("the constructor panics with %v, want a refusal: %v", cause, c.refused)
				}
			}()
			job := shard.NewJob(k.Sys, k.Prep, k.Programs, in.LogHeights, in.Publics, c.plan)
			shard.NewParticipant(job, in.Traces, nil, c.part).Release()
		})
	}
}
