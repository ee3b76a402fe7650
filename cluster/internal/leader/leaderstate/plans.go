package leaderstate

import (
	"encoding/binary"
	"reflect"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/definition/spec"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
)

// A job can often be proved in several ways, for example quickly with all rows in memory, or slowly with less memory by
// recomputing rows. Each way, with the memory that it needs, is a plan, and the scheduler chooses one that suits the
// device. The Raft log has no plans. It records a single number for the job's memory, which every software version
// understands. The leader derives the plans from the job's circuit and record, and this file caches them.
//
// A newly submitted job arrives with its plans. A job that an earlier leader accepted may miss the cache. A Term does
// not compute plans itself, but asks its owner, the code that performs its effects:
//
//  1. plansOf finds no plans, so the scheduler gets the job with PlansPending, and uses the recorded memory for now.
//  2. requestPlans emits the effect ListPlans.
//  3. The owner computes the plans and calls PlansListed, which caches them and passes them to the scheduler.
//
// Similar jobs share this work (plansKey). For example, 1,000 inherited jobs of one variant of a built-in circuit need
// only one ListPlans.

// jobPlans caches plans. The keys of both maps come from plansKey; they are not job IDs, despite their type.
type jobPlans struct {
	cache       recentByJob[costmodel.Plans]
	waitingJobs map[fsm.JobID][]fsm.JobID // the jobs that wait for each unanswered ListPlans effect
}

// plansKey returns a job's cache key, a digest of everything that its plans depend on. The second result is false if no
// plans can be derived for the job.
func plansKey(j *fsm.Job) (fsm.JobID, bool) {
	switch jobspec.KindOfJob(&j.Statement).Key { // the source of the proving key
	case jobspec.NoKey: // The job only verifies its input.
		return fsm.JobID{}, false
	case jobspec.DerivedKey, jobspec.CompiledKey: // a built-in circuit or an aggregation program
		// The variant alone determines the plans.
		return blake3.Sum256([]byte(j.VariantID.String())), true
	}
	// The circuit is one that a tenant has registered. Its jobs share plans if they have the same sizes.
	sp, err := spec.Decode(j.Spec)
	if err != nil {
		return fsm.JobID{}, false
	}
	sizes := append(make([]byte, 0, 128), j.Fingerprint[:]...)
	sizes = binary.AppendUvarint(sizes, j.WitnessBytes)
	sizes = binary.AppendUvarint(sizes, j.SplitProfile.BaseBytes)
	for _, height := range sp.LogHeights {
		sizes = binary.AppendUvarint(sizes, uint64(height))
	}
	return blake3.Sum256(sizes), true
}

// CachePlans caches the plans of a job that is about to be admitted.
func (t *Term) CachePlans(c *fsm.SubmitJob, plans costmodel.Plans) {
	t.cachePlans(jobOfSubmission(c), plans)
}

// cachePlans caches a job's plans. It does not replace an equal list, so that similar jobs share one slice.
func (t *Term) cachePlans(j *fsm.Job, plans costmodel.Plans) {
	key, ok := plansKey(j)
	if ok && plans != nil && !reflect.DeepEqual(t.plans.cache.values[key], plans) {
		t.plans.cache.add(key, plans)
	}
}

// plansOf returns the cached plans of a job. pending is true if they are missing and a ListPlans effect can supply
// them.
func (t *Term) plansOf(j *fsm.Job) (_ costmodel.Plans, pending bool) {
	key, ok := plansKey(j)
	if plans, known := t.plans.cache.values[key]; ok && known {
		return plans, false
	}
	return nil, ok && t.cfg.ListsPlans
}

// requestPlans adds a job to those that wait for its plans. Only the first job with a given key emits ListPlans.
func (t *Term) requestPlans(j *fsm.Job) {
	key, _ := plansKey(j)
	if t.plans.waitingJobs[key] == nil {
		t.emit(ListPlans{j})
	}
	t.plans.waitingJobs[key] = append(t.plans.waitingJobs[key], j.ID)
}

// PlansListed handles the result of a ListPlans effect, and passes the plans to the scheduler. After an error, it
// requests the plans again if any waiting job is still active.
func (t *Term) PlansListed(e ListPlans, plans costmodel.Plans, err error) {
	key, _ := plansKey(e.Job)
	// A job that is no longer active has no accept index.
	waiting := slices.DeleteFunc(t.plans.waitingJobs[key], func(id fsm.JobID) bool { return t.acceptIndexes[id] == 0 })
	delete(t.plans.waitingJobs, key)
	if err == nil {
		t.plans.cache.add(key, plans)
	}
	known := scheduler.PlansKnown{Plans: plans}
	for _, id := range waiting {
		if err == nil {
			known.Jobs = append(known.Jobs, scheduler.JobID(id))
		} else if j := t.replicatedJob(id); j != nil {
			t.requestPlans(j)
		}
	}
	if known.Jobs != nil {
		t.step(known)
	}
}

// protoPlan converts a plan's name for a grant, the message that assigns work to a device. The zero name gives nil.
func protoPlan(n costmodel.PlanName) *internalv1.Plan {
	if n == (costmodel.PlanName{}) {
		return nil
	}
	return &internalv1.Plan{Key: n.Key, Mode: n.Mode}
}

func planNameOf(p *internalv1.Plan) costmodel.PlanName {
	return costmodel.PlanName{Key: p.GetKey(), Mode: p.GetMode()}
}
