package leaderstate

import (
	"iter"
	"maps"
	"slices"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/proving"
	"rpp-node/scheduler"
)

// The participants of a spoiled proof repeat each other's results before they report. Each participant is judged by its own
// journal, never by another's: a conductor can't have an honest helper blamed. A result is false if two other workers agree on
// another result. If the voters have the witness and the job is light, the reference makes the steps too, which also finds
// a fault in the crown. A participant that lies in its journal is not found; its crew gets whole jobs for a while.
//
// The steps of two builds may differ although both are correct. Only results of one build are therefore compared, and the
// reference judges only workers of the leader's build.

// audit is the journals of a job's participants.
type audit struct {
	job              fsm.JobID
	journals         map[scheduler.DeviceID]*participantJournal
	group            *internalv1.Crew // that has spoiled the proof; nil until then
	referenceStarted bool             // the reference was called
}

type participantJournal struct {
	*internalv1.Journal
	worker  scheduler.WorkerID
	build   string
	attempt scheduler.Fence // that of its conductor
	blamed  bool
}

func attemptOf(c *internalv1.Crew) scheduler.Fence {
	if len(c.GetSeats()) == 0 {
		return scheduler.Fence{}
	}
	return fenceOf(c.Seats[0].Fence)
}

// recordJournal keeps a journal, and looks for the wrong participant if the proof is spoiled.
func (t *Term) recordJournal(p *part, journal *internalv1.Journal) {
	if journal == nil || p.group == nil || t.acceptIndexes[p.job] == 0 {
		return
	}
	build := t.sessions[p.worker].hello.Build
	a := t.audits[p.job]
	if a == nil {
		a = &audit{job: p.job, journals: map[scheduler.DeviceID]*participantJournal{}}
		t.audits[p.job] = a
	}
	a.journals[p.device] = &participantJournal{Journal: journal, worker: p.worker, build: build, attempt: attemptOf(p.group)}
	if j := t.job(p.job); j != nil && journal.Spoiled && p.group.Seat == 0 {
		a.group = p.group
		t.cfg.Log.Error("a split proof is invalid: its steps are compared to find the faulty participant", append(t.proofLogAttrs(p.job), "conductor", p.device)...)
		repeatable := build == t.cfg.Scheduler.Build && jobspec.KindOfJob(&j.Statement).Witness != jobspec.FromCaller && j.Cells <= scheduler.AuditCellsMax
		if repeatable && !a.referenceStarted && t.runningAudits < auditsMax {
			a.referenceStarted = true
			t.runningAudits++
			t.emit(RunAudit{Job: j, Group: p.group, audit: a})
		}
	}
}

// compareJournals blames the participants of a job's spoiled proof whose results are outvoted.
func (t *Term) compareJournals(job fsm.JobID) {
	a := t.audits[job]
	if a == nil || a.group == nil {
		return
	}
	type voteKey struct {
		shardStep
		build string
	}
	votes := map[voteKey]map[string][]scheduler.WorkerID{} // by result
	for _, j := range a.journals {                         // any order
		for e := range j.ownEntries() {
			key := voteKey{shardStep{string(e.Step), e.Shard}, j.build}
			if votes[key] == nil {
				votes[key] = map[string][]scheduler.WorkerID{}
			}
			if voters := votes[key][string(e.Result)]; !slices.Contains(voters, j.worker) {
				votes[key][string(e.Result)] = append(voters, j.worker)
			}
		}
	}
	outvoted := func(j *participantJournal) bool {
		for e := range j.ownEntries() {
			results := votes[voteKey{shardStep{string(e.Step), e.Shard}, j.build}]
			for _, voters := range results { // any order
				if others := len(voters) - votesOf(voters, j.worker); others >= 2 && others > len(results[string(e.Result)]) {
					return true
				}
			}
		}
		return false
	}
	if e := a.blame(outvoted); len(e.Faulty) > 0 {
		t.step(e)
	}
}

func votesOf(workers []scheduler.WorkerID, w scheduler.WorkerID) int {
	if slices.Contains(workers, w) {
		return 1
	}
	return 0
}

// ownEntries lists the results that a participant has computed itself.
func (j *participantJournal) ownEntries() iter.Seq[*internalv1.JournalEntry] {
	return func(yield func(*internalv1.JournalEntry) bool) {
		for _, e := range j.Entries {
			if e.Seat == 0 && !yield(e) {
				return
			}
		}
	}
}

// blame names the wrong participants that have not been named before.
func (a *audit) blame(isFaulty func(*participantJournal) bool) scheduler.Audited {
	e := scheduler.Audited{Job: scheduler.JobID(a.job), Participants: slices.Sorted(maps.Keys(a.journals))}
	for _, d := range e.Participants {
		if j := a.journals[d]; !j.blamed && isFaulty(j) {
			j.blamed, e.Faulty = true, append(e.Faulty, d)
		}
	}
	for _, participant := range a.group.GetSeats() { // A helper that has left sends no journal, but is suspected like the others.
		if id := scheduler.DeviceID(participant.Device); a.journals[id] == nil && !slices.Contains(e.Participants, id) {
			e.Participants = append(e.Participants, id)
		}
	}
	return e
}

// AuditDone takes the reference's journal, or why there is none. It says nothing about the job's other attempts, which
// may have divided the proof differently, and then have other steps.
func (t *Term) AuditDone(a RunAudit, reference *internalv1.Journal, err error) {
	t.runningAudits--
	if err != nil || len(reference.GetEntries()) >= proving.MaxEntries {
		t.cfg.Log.Warn("the reference prover's journal is incomplete, so no participant is blamed", "target", "plonky3", "job", a.Job.ID, "error", err)
		return
	}
	expected := map[shardStep]string{}
	for _, e := range reference.GetEntries() {
		expected[shardStep{string(e.Step), e.Shard}] = string(e.Result)
	}
	t.step(a.audit.blame(func(j *participantJournal) bool {
		return j.build == t.cfg.Scheduler.Build && j.attempt == attemptOf(a.Group) && causedFirstMismatch(expected, j.Journal)
	}))
}

// shardStep is a step for one shard.
type shardStep struct {
	step  string
	shard uint32
}

// causedFirstMismatch tells whether the first thing that is false in a journal is its writer's own. All that
// comes after it may be false through no fault of anybody's.
func causedFirstMismatch(expected map[shardStep]string, j *internalv1.Journal) bool {
	for _, e := range j.Entries {
		switch result, known := expected[shardStep{string(e.Step), e.Shard}]; {
		case !known:
			return e.Conducted
		case result != string(e.Result):
			return e.Seat == 0
		}
	}
	return false
}
