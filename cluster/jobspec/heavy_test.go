package jobspec

import (
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
)

func TestHeavyJobsWaitForTheUpgrade(t *testing.T) {
	for name, c := range map[string]struct {
		cells, traces, quotient uint64
		refused                 bool
		blocks                  uint8
	}{
		"the former limits": {1 << 31, 16 << 30, 1 << 30, false, 16},
		"more work":         {1<<31 + 1, 1, 1, true, 16},
		"larger traces":     {1, 16<<30 + 1, 1, true, 16},
		"a larger quotient": {1, 1, 1<<30 + 1, false, 1},
	} {
		job := &fsm.SubmitJob{
			Statement: fsm.Statement{VariantID: fsm.VariantID{Family: fsm.RegisteredFamily}, WitnessBytes: c.traces},
			Demand:    fsm.Demand{Cells: c.cells, SplitProfile: fsm.StoredSplitProfile{Blocks: 16, WireBytes: c.quotient}},
		}
		if err := FitVersion(job, fsm.HeavyVersion); err != nil || job.SplitProfile.Blocks != 16 {
			t.Errorf("%s, after the upgrade: %d blocks, %v", name, job.SplitProfile.Blocks, err)
		}
		if err := FitVersion(job, fsm.HeavyVersion-1); fault.Is(err, fault.CodeNotFinalised) != c.refused || job.SplitProfile.Blocks != c.blocks {
			t.Errorf("%s, before the upgrade: %d blocks, %v", name, job.SplitProfile.Blocks, err)
		}
	}
}
