package leaderstate

import (
	"maps"
	"slices"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/proving"
	"rpp-node/scheduler"
)

// A proof that a crew has spoiled is made whole elsewhere. Meanwhile the reference makes its steps, and
// each participant is judged by its own journal, never by another's: a conductor can't have an honest
// helper blamed. One who lies in its journal too is not found; its crew gets whole jobs for a while.

// audit is the journals of a job's participants.
type audit struct {
	journals map[scheduler.DeviceID]*internalv1.Journal
	asked    bool
}

// testify keeps a journal, and calls the reference if it is of a proof that is spoiled.
func (t *Term) testify(p *part, journal *internalv1.Journal) {
	if journal == nil || p.crew == nil || t.known[p.job] == 0 || t.sessions[p.worker].hello.Build != t.cfg.Scheduler.Build {
		return
	}
	a := t.audits[p.job]
	if a == nil {
		a = &audit{journals: map[scheduler.DeviceID]*internalv1.Journal{}}
		t.audits[p.job] = a
	}
	a.journals[p.device] = journal
	if j := t.job(p.job); j != nil && jobspec.KindOfJob(&j.Statement).Witness != jobspec.FromCaller && journal.Spoiled && p.crew.Seat == 0 && !a.asked && t.auditing < auditsMax {
		a.asked = true
		t.auditing++
		t.cfg.Log.Error("a split proof is invalid: the reference prover recomputes its steps to find the faulty participant", append(t.about(p.job), "conductor", p.device)...)
		t.do(Audit{j, a})
	}
}

// Audited takes the reference's journal, or why there is none.
func (t *Term) Audited(a Audit, reference *internalv1.Journal, err error) {
	t.auditing--
	if err != nil || len(reference.GetEntries()) >= proving.MaxEntries {
		t.cfg.Log.Warn("the reference prover's journal is incomplete, so no participant is blamed", "target", "plonky3", "job", a.Job.ID, "error", err)
		return
	}
	right := map[task]string{}
	for _, e := range reference.GetEntries() {
		right[task{string(e.Step), e.Shard}] = string(e.Result)
	}
	e := scheduler.Audited{Crew: slices.Sorted(maps.Keys(a.of.journals))}
	for _, d := range e.Crew {
		if contradicts(right, a.of.journals[d]) {
			e.False = append(e.False, d)
		}
	}
	t.step(e)
}

// task is a step for one shard.
type task struct {
	step  string
	shard uint32
}

// contradicts tells whether the first thing that is false in a journal is its writer's own. All that
// comes after it may be false through no fault of anybody's.
func contradicts(right map[task]string, j *internalv1.Journal) bool {
	for _, e := range j.Entries {
		switch result, known := right[task{string(e.Step), e.Shard}]; {
		case !known:
			return e.Conducted
		case result != string(e.Result):
			return e.Seat == 0
		}
	}
	return false
}
