package leaderstate

import (
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/registered"
	"rpp-node/prover/spec"
	"rpp-node/scheduler"
)

// The log records the memory of a registered job for a device with any number of threads. What a device with fewer
// threads saves follows from the circuit, and only the leader keeps it. A submission brings that model. For a job of an
// earlier term, the leader has the model computed again, and uses the recorded memory until it arrives.

// threadModels has the models by modelKey.
type threadModels struct {
	known   recent[registered.ThreadModel]
	awaited map[fsm.JobID][]fsm.JobID // the jobs for which a ModelThreads effect is under way
}

// modelKey names what the model of a job depends on. It returns false for a job that has no model.
func modelKey(p *fsm.Statement) (fsm.JobID, bool) {
	if jobspec.KindOfJob(p).Key != jobspec.RegisteredKey {
		return fsm.JobID{}, false
	}
	sp, err := spec.Decode(p.Spec)
	if err != nil {
		return fsm.JobID{}, false
	}
	return blake3.Sum256(fmt.Append(p.Fingerprint[:], sp.LogHeights, p.WitnessBytes)), true
}

// NoteThreadModel keeps the model of a job that is about to be admitted.
func (t *Term) NoteThreadModel(p *fsm.Statement, m registered.ThreadModel) {
	if key, ok := modelKey(p); ok && m.Least != nil {
		t.threads.known.add(key, m)
	}
}

// savingsOf returns what devices save of a job's recorded memory. It is pending if the job's model is not known yet.
func (t *Term) savingsOf(j *fsm.Job) (savings scheduler.ThreadSavings, pending bool) {
	key, ok := modelKey(&j.Statement)
	if m, known := t.threads.known.of[key]; ok && known {
		return jobspec.ThreadSavings(m, j.MemoryBytes), false
	}
	return savings, ok && t.cfg.ModelsThreads
}

// modelOf returns the job's model, which is zero if it is not known yet.
func (t *Term) modelOf(j *fsm.Job) registered.ThreadModel {
	key, _ := modelKey(&j.Statement)
	return t.threads.known.of[key]
}

// requestModel has the model of a job computed, unless that is already under way.
func (t *Term) requestModel(j *fsm.Job) {
	key, _ := modelKey(&j.Statement)
	if t.threads.awaited[key] == nil {
		t.do(ModelThreads{j})
	}
	t.threads.awaited[key] = append(t.threads.awaited[key], j.ID)
}

// ThreadsModelled takes the answer to a ModelThreads effect. After an error, it asks again for the jobs that remain.
func (t *Term) ThreadsModelled(e ModelThreads, m registered.ThreadModel, err error) {
	key, _ := modelKey(&e.Job.Statement)
	waiting := slices.DeleteFunc(t.threads.awaited[key], func(id fsm.JobID) bool { return t.known[id] == 0 })
	delete(t.threads.awaited, key)
	if err == nil {
		t.threads.known.add(key, m)
	}
	var known scheduler.SavingsKnown
	for _, id := range waiting {
		switch j := t.job(id); {
		case j == nil:
		case err != nil:
			t.requestModel(j)
		default:
			known.Jobs = append(known.Jobs, scheduler.JobSavings{
				Job: scheduler.JobID(id), Savings: jobspec.ThreadSavings(m, j.MemoryBytes), AllBlocksSaving: jobspec.AllBlocksSaving(m, j.Shape),
				Frugal:   jobspec.FrugalMode(m, j.Shape),
				GPU:      jobspec.GPUMemory(m, j.MemoryBytes),
				KeyCells: m.RepeatedKeyCells,
			})
		}
	}
	if known.Jobs != nil {
		t.step(known)
	}
}
