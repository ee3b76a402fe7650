package leaderstate

import (
	"iter"
	"maps"
	"slices"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/engine/split"
	"rpp-node/scheduler"
)

// In a split proof, a coordinator divides most of the prover's work into shards (ranges of rows), and shares them with
// its helpers. One faulty device makes the whole proof invalid, and the proof does not show which device it was. An
// audit tries to find that device, so that the scheduler can keep work away from it.
//
// The evidence is the journal in each participant's report, which has digests of the inputs and the result of each step
// and shard. The prover is deterministic, so equal inputs must give equal results. The leader checks that in two ways:
//
//   - By vote (compareJournals). The participants of an invalid proof repeat each other's steps before they report, so
//     their journals overlap, and a wrong result can be outvoted.
//   - Against a reference. The leader proves the job itself (RunAudit), and compares the journals with its own
//     (AuditDone). This also finds a fault in the work that is too small to divide among the devices. It requires a
//     small job whose witness the cluster stores.
//
// A participant is blamed only for entries of its own journal, so a coordinator cannot get an honest helper blamed. A
// participant that falsifies its journal is not found; its group then gets only unsplit jobs for a while. Only results
// from the same build of the software are compared, because the steps of two correct builds may differ.
//
// The wire messages use other words:
//
//	Crew        the group of participants; its Seat is the recipient's rank, and rank 0 is the coordinator
//	Spoiled     the proof is invalid
//	Conducted   the journal's writer coordinated the step of this entry
//	Seat        in an entry, the rank of the helper that sent the result, or 0 if the writer computed it

// audit holds the latest journal of each device that has worked on a split proof of one job.
type audit struct {
	job              fsm.JobID
	journals         map[scheduler.DeviceID]*participantJournal
	group            *internalv1.Crew // the group that made the invalid proof; nil until its coordinator reports that
	referenceStarted bool             // a RunAudit effect was emitted; there is at most one for each audit
}

// participantJournal is a journal, with what the leader knows about its writer.
type participantJournal struct {
	*internalv1.Journal
	worker  scheduler.WorkerID
	build   string
	attempt scheduler.Fence // see attemptOf
	blamed  bool            // the device has already been reported to the scheduler as faulty
}

// attemptOf identifies a group's attempt by the fence (lease ID) of its coordinator.
func attemptOf(c *internalv1.Crew) scheduler.Fence {
	if len(c.GetSeats()) == 0 {
		return scheduler.Fence{}
	}
	return fenceOf(c.Seats[0].Fence)
}

// recordJournal stores the journal from a participant's report. If a coordinator reports an invalid proof,
// recordJournal enables compareJournals, and starts the reference prover if possible.
func (t *Term) recordJournal(p *part, journal *internalv1.Journal) {
	// p is the participant's work on the job. An accept index of 0 means that the scheduler does not have the job.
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
	if j := t.replicatedJob(p.job); j != nil && journal.Spoiled && p.group.Seat == 0 {
		a.group = p.group
		t.cfg.Log.Error("a split proof is invalid: its steps are compared to find the faulty participant", append(t.proofLogAttrs(p.job), "conductor", p.device)...)
		leaderHasWitness := jobspec.KindOfJob(&j.Statement).Witness != jobspec.FromCaller
		canRunReference := build == t.cfg.Scheduler.Build && leaderHasWitness && j.Cells <= scheduler.AuditCellsMax
		if canRunReference && !a.referenceStarted && t.runningAudits < auditsMax {
			a.referenceStarted = true
			t.runningAudits++
			t.emit(RunAudit{Job: j, Group: p.group, audit: a})
		}
	}
}

// compareJournals blames the participants of an invalid proof whose results are outvoted by at least two other workers.
// Each worker has one vote for a result, however many devices it has. For example, if workers A and B have result x for
// a step and C has y, then C is blamed. If D also has y, the vote is tied and no worker is blamed.
func (t *Term) compareJournals(job fsm.JobID) {
	a := t.audits[job]
	if a == nil || a.group == nil {
		return
	}
	votes := resultVotes{}
	for _, j := range a.journals { // The order does not affect the counts.
		votes.add(j)
	}
	audited := a.blame(votes.isOutvoted)
	if len(audited.Faulty) > 0 {
		t.step(audited)
	}
}

// resultVotes lists, for each step of a shard, the workers that computed each result.
type resultVotes map[voteKey]map[string][]scheduler.WorkerID

// voteKey identifies the results that are compared: those of one step of one shard, from one build of the software.
type voteKey struct {
	shardStep
	build string
}

// add counts the results in a journal as votes of its worker.
func (votes resultVotes) add(j *participantJournal) {
	for e := range j.ownEntries() {
		key := voteKey{shardStep{string(e.Step), e.Shard}, j.build}
		if votes[key] == nil {
			votes[key] = map[string][]scheduler.WorkerID{}
		}
		if workers := votes[key][string(e.Result)]; !slices.Contains(workers, j.worker) {
			votes[key][string(e.Result)] = append(workers, j.worker)
		}
	}
}

// isOutvoted reports whether a result in the journal has lost to a result of at least two other workers.
func (votes resultVotes) isOutvoted(j *participantJournal) bool {
	for e := range j.ownEntries() {
		results := votes[voteKey{shardStep{string(e.Step), e.Shard}, j.build}]
		ownVotes := len(results[string(e.Result)])
		for _, workers := range results { // The order does not affect the answer.
			// A worker whose devices disagree must not vote against itself.
			otherVotes := len(workers) - votesOf(workers, j.worker)
			if otherVotes >= 2 && otherVotes > ownVotes {
				return true
			}
		}
	}
	return false
}

// votesOf returns 1 if w is among workers, and otherwise 0.
func votesOf(workers []scheduler.WorkerID, w scheduler.WorkerID) int {
	if slices.Contains(workers, w) {
		return 1
	}
	return 0
}

// ownEntries yields the results that the participant computed itself. It skips the results that a coordinator received
// from helpers, which have the helper's rank in Seat.
func (j *participantJournal) ownEntries() iter.Seq[*internalv1.JournalEntry] {
	return func(yield func(*internalv1.JournalEntry) bool) {
		for _, e := range j.Entries {
			if e.Seat == 0 && !yield(e) {
				return
			}
		}
	}
}

// blame returns the event that reports the audit to the scheduler. The event lists as faulty the devices that satisfy
// isFaulty and were not blamed before, and blame marks those devices as blamed.
func (a *audit) blame(isFaulty func(*participantJournal) bool) scheduler.Audited {
	e := scheduler.Audited{Job: scheduler.JobID(a.job), Participants: slices.Sorted(maps.Keys(a.journals))}
	for _, d := range e.Participants {
		if j := a.journals[d]; !j.blamed && isFaulty(j) {
			j.blamed = true
			e.Faulty = append(e.Faulty, d)
		}
	}
	// A helper that has left sends no journal, but is a suspect like the other participants.
	for _, participant := range a.group.GetSeats() {
		if id := scheduler.DeviceID(participant.Device); a.journals[id] == nil && !slices.Contains(e.Participants, id) {
			e.Participants = append(e.Participants, id)
		}
	}
	return e
}

// AuditDone handles the result of a RunAudit effect: it blames the participants whose journals contradict the reference
// prover's journal. It ignores the job's other attempts, which may have divided the proof differently and so have other
// steps.
func (t *Term) AuditDone(a RunAudit, reference *internalv1.Journal, err error) {
	t.runningAudits--
	// A journal that has reached its maximum length may lack the later steps.
	if err != nil || len(reference.GetEntries()) >= split.MaxEntries {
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

// shardStep identifies one step of the prover, by the digest of its inputs, for one shard (a range of rows).
type shardStep struct {
	step  string
	shard uint32
}

// causedFirstMismatch reports whether the writer of a journal caused the journal's first deviation from the expected
// results. Later entries prove nothing, because a correct device gets wrong results from wrong inputs.
//
// For example, suppose that helper 1 miscomputes step 3. Its own journal shows a wrong result from the right inputs, so
// it is blamed. The coordinator's journal shows the same result, but as received from rank 1. Helper 2 first deviates
// in step 4, whose wrong inputs it was given. Neither of these two is blamed.
func causedFirstMismatch(expected map[shardStep]string, j *internalv1.Journal) bool {
	for _, e := range j.Entries {
		switch result, known := expected[shardStep{string(e.Step), e.Shard}]; {
		case !known: // The reference has no step with these inputs, and the step's coordinator chose them.
			return e.Conducted
		case result != string(e.Result): // The inputs are right, so the device that computed the result is at fault.
			return e.Seat == 0
		}
	}
	return false
}
