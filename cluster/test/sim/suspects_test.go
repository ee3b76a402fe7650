package sim

import (
	"testing"

	"rpp-node/prover/platform/testenv"
	"rpp-node/scheduler"
)

// TestHidingSeeds runs groups whose jobs hide, and of whose devices some compute wrongly.
func TestHidingSeeds(t *testing.T) {
	runMode(t, modeSeeds(t, 50), Seams{Groups: true, Hiding: true}, "-sim.hiding", seenFailedCheck, hitsCount)
}

func TestOracleNoticesASuspectThatProvesAgain(t *testing.T) {
	testenv.Long(t)
	for name, change := range map[string]func(*scheduler.Job){
		"a failed check makes no suspects":     func(j *scheduler.Job) { j.Hides = false },
		"the next leader forgets the suspects": func(j *scheduler.Job) { j.Suspects = nil },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(plantedSeeds / 10) {
				seams := misread(change)()
				seams.Groups, seams.Hiding = true, true
				if o := Run(seed, seams, nil); says("has corrupted a split of the hiding job")(&o) {
					t.Logf("caught by seed %d", seed)
					return
				}
			}
			t.Errorf("not caught by %d seeds", plantedSeeds/10)
		})
	}
}
