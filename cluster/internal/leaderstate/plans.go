package leaderstate

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/spec"
	"rpp-node/scheduler"
)

// The log records only one number for the memory of a job, which every release understands. The job's plans follow from
// its circuit and that record, and only the leader keeps them. A submission or an aggregation brings its plans. For any other job, the
// leader has them listed, and schedules the job by its record until they arrive.

// jobPlans has the plans by plansKey.
type jobPlans struct {
	cache       recentByJob[scheduler.Plans]
	waitingJobs map[fsm.JobID][]fsm.JobID // the jobs for which a ListPlans effect is under way
}

// plansKey names what the plans of a job depend on. The recorded shape stands for the statement. It returns false for a job
// that has only its record.
func plansKey(j *fsm.Job) (fsm.JobID, bool) {
	switch jobspec.KindOfJob(&j.Statement).Key {
	case jobspec.NoKey:
		return fsm.JobID{}, false
	case jobspec.DerivedKey, jobspec.CompiledKey:
		return blake3.Sum256(fmt.Append(nil, j.VariantID)), true
	}
	sp, err := spec.Decode(j.Spec)
	if err != nil {
		return fsm.JobID{}, false
	}
	return blake3.Sum256(fmt.Append(j.Fingerprint[:], sp.LogHeights, j.WitnessBytes, j.SplitProfile.BaseBytes)), true
}

// CachePlans keeps the plans of a job that is about to be admitted.
func (t *Term) CachePlans(c *fsm.SubmitJob, plans scheduler.Plans) {
	t.cachePlans(jobOfSubmission(c), plans)
}

// cachePlans keeps an equal list that it already has, so that like jobs share one list.
func (t *Term) cachePlans(j *fsm.Job, plans scheduler.Plans) {
	key, ok := plansKey(j)
	if ok && plans != nil && !reflect.DeepEqual(t.plans.cache.values[key], plans) {
		t.plans.cache.add(key, plans)
	}
}

// plansOf returns the plans of a job, or says that they are not known yet.
func (t *Term) plansOf(j *fsm.Job) (_ scheduler.Plans, pending bool) {
	key, ok := plansKey(j)
	if plans, known := t.plans.cache.values[key]; ok && known {
		return plans, false
	}
	return nil, ok && t.cfg.ListsPlans
}

// requestPlans has the plans of a job listed, unless that is already under way.
func (t *Term) requestPlans(j *fsm.Job) {
	key, _ := plansKey(j)
	if t.plans.waitingJobs[key] == nil {
		t.emit(ListPlans{j})
	}
	t.plans.waitingJobs[key] = append(t.plans.waitingJobs[key], j.ID)
}

// PlansListed takes the answer to a ListPlans effect. After an error, it asks again for the jobs that remain.
func (t *Term) PlansListed(e ListPlans, plans scheduler.Plans, err error) {
	key, _ := plansKey(e.Job)
	waiting := slices.DeleteFunc(t.plans.waitingJobs[key], func(id fsm.JobID) bool { return t.acceptIndexes[id] == 0 })
	delete(t.plans.waitingJobs, key)
	if err == nil {
		t.plans.cache.add(key, plans)
	}
	known := scheduler.PlansKnown{Plans: plans}
	for _, id := range waiting {
		switch j := t.job(id); {
		case j == nil:
		case err != nil:
			t.requestPlans(j)
		default:
			known.Jobs = append(known.Jobs, scheduler.JobID(id))
		}
	}
	if known.Jobs != nil {
		t.step(known)
	}
}

// protoPlan returns nil if a grant names no plan.
func protoPlan(n scheduler.PlanName) *internalv1.Plan {
	if n == (scheduler.PlanName{}) {
		return nil
	}
	return &internalv1.Plan{Key: n.Key, Mode: n.Mode, Implied: n.Implied}
}

func planNameOf(p *internalv1.Plan) scheduler.PlanName {
	return scheduler.PlanName{Key: p.GetKey(), Mode: p.GetMode(), Implied: p.GetImplied()}
}
