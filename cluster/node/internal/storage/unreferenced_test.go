package storage

import (
	"fmt"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

func TestRoundExaminesNoFileOfAWaitingJob(t *testing.T) {
	v := newVoter(t, time.Minute, time.Hour)
	v.collect()
	idle := testing.AllocsPerRun(3, func() { v.collect() })
	var witnesses []artifact.Digest
	for i := range 100 {
		witnesses = append(witnesses, v.submit(fmt.Sprint("job-", i)))
	}
	if got := testing.AllocsPerRun(3, func() { v.collect() }); got > idle+50 || len(v.collector.candidates.infos) != 0 {
		t.Errorf("a round examines %d files with %v allocations, against %v without jobs", len(v.collector.candidates.infos), got, idle)
	}
	v.now = v.now.Add(2 * artifact.DefaultPin)
	v.apply(&fsm.Expire{})
	v.collect()
	v.apply(&fsm.CancelJob{Tenant: "t", IdempotencyKey: "job-7"})
	if got := v.lifetime(witnesses[7], time.Hour); got > 2*time.Minute {
		t.Errorf("the witness of a cancelled job has stayed for %s", got)
	}
	if got := v.lifetime(witnesses[8], 5*time.Minute); got < 5*time.Minute {
		t.Errorf("the witness of a waiting job was deleted after %s", got)
	}
}
