package replica

import (
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

func TestJudgeRemoval(t *testing.T) {
	running, dead, learner := departure{"x", true, true}, departure{"x", false, true}, departure{"x", true, false}
	complete, behind, stuck := tally{}, tally{missing: 3}, tally{missing: 1, unavailable: 1}
	for name, c := range map[string]struct {
		leaving   departure
		remaining []tally
		want      string
	}{
		"a majority is complete":             {running, []tally{complete, complete, behind}, "allow"},
		"only one voter is complete":         {running, []tally{complete, behind}, "wait"},
		"a voter gives no count":             {running, []tally{complete, {silent: true}}, "wait"},
		"a dead voter adds no copy":          {dead, []tally{complete, behind}, "allow"},
		"the others copy from each other":    {dead, []tally{behind, behind}, "wait"},
		"a dead voter has the only copy":     {dead, []tally{stuck, stuck}, "refuse"},
		"another dead voter has the copy":    {running, []tally{stuck, {silent: true}}, "refuse"},
		"a member without a vote":            {learner, []tally{complete, behind, behind}, "allow"},
		"that member may have the only copy": {learner, []tally{behind}, "wait"},
	} {
		got := "refuse"
		if err := judgeRemoval(c.leaving, c.remaining); err == nil {
			got = "allow"
		} else if fault.Of(err).RetryAfter > 0 {
			got = "wait"
		}
		if got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestInventory(t *testing.T) {
	var inv Inventory
	now := time.Unix(1000, 0)
	job, later, key := owner{job: fsm.JobID{1}}, owner{job: fsm.JobID{2}}, owner{shared: fsm.Digest{3}}
	proof := need{artifact.Proof, fsm.Digest{1}, now.Add(-time.Hour)}
	inv.setAll(map[owner]need{job: proof, key: {artifact.Key, key.shared, now}})
	counted := inv.newest()
	expect := func(when string, want Shortfall) {
		t.Helper()
		if got := inv.shortfallUpTo(counted, now); got != want {
			t.Errorf("%s: %+v, want %+v", when, got, want)
		}
	}

	inv.setOne(later, map[owner]need{later: {artifact.Witness, fsm.Digest{2}, now}})
	expect("a later job does not count", Shortfall{Missing: 2, Overdue: 1})
	inv.record(key, key.shared, errAbsent, now)
	inv.record(job, proof.digest, errUnavailable, now)
	expect("a key is never lost", Shortfall{Missing: 1, Overdue: 1, Unavailable: 1})
	inv.record(job, proof.digest, errAbsent, now)
	inv.record(job, proof.digest, errUnavailable, now)
	inv.setAll(map[owner]need{job: proof})
	expect("a loss outlasts a silent voter and a scan", Shortfall{Lost: 1})
	if len(inv.due(now.Add(repairPause))) != 0 || len(inv.due(now.Add(lostPause))) != 1 {
		t.Error("a lost file must be tried again, but rarely")
	}
	inv.reconsider()
	expect("a restore may have brought the file back", Shortfall{Missing: 1, Overdue: 1})
	inv.setOne(job, nil)
	expect("the job is deleted", Shortfall{})
}

func TestLostFilesDoNotDelayANewFile(t *testing.T) {
	var inv Inventory
	now := time.Unix(1000, 0)
	proof := need{artifact.Proof, fsm.Digest{1}, now}
	for i := range 20 * repairBatch {
		lost := owner{job: fsm.JobID{1, byte(i), byte(i >> 8)}}
		inv.setOne(lost, map[owner]need{lost: proof})
		inv.record(lost, proof.digest, errAbsent, now)
	}
	fresh := owner{job: fsm.JobID{2}}
	inv.setOne(fresh, map[owner]need{fresh: proof})
	if batch := inv.due(now.Add(time.Hour)); batch[fresh] != proof || len(batch) > lostBatch {
		t.Errorf("a batch of %d files has %v for the new job", len(batch), batch[fresh])
	}
}
