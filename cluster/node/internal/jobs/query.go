package jobs

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/state/keys"
)

// Service implements JobService. Slots limits how many witnesses of built-in families are parsed concurrently.
// CircuitSlots is a separate limit for registered circuits, so they cannot make a consensus job wait.
type Service struct {
	Self         *self.Self
	Tasks        *lifecycle.Group
	Machine      *fsm.Machine   // nil on a worker
	Leader       *leader.Leader // nil on a worker
	Keys         *keys.Cache
	Catalog      *verify.Catalog
	Slots        *verify.FairQueue
	CircuitSlots *verify.FairQueue
	Telemetry    *telemetry.Telemetry
	Circuits     Circuits
	Commit       self.Committer
	Fetches      Fetches
	KeyService   KeyService
	Peers        *peers.Pool
	Policy       self.Policy
	Replica      Replica
	Timelines    *Timelines
	Verifier     Verifier
	View         *view.View

	predictor  jobplan.BuiltInPlanner
	lateCopies lateCopies
}

// Tenants returns the tenants that subscribe to a job, and whether the job is known.
func (js *Service) Tenants(ctx context.Context, id [32]byte) (tenants []string, known bool, err error) {
	if js.Machine == nil {
		return nil, false, fault.New(fault.CodeNoLeader, "this node is a worker and has no job records")
	}
	if id == ([32]byte{}) { // a scheduler decision that concerns no job
		return nil, false, nil
	}
	find := func() {
		js.Machine.View(func(s *fsm.State) {
			var job *fsm.Job
			if job, known = s.Job(id); known {
				for _, sub := range job.Subscriptions {
					tenants = append(tenants, sub.Tenant)
				}
			}
		})
	}
	if find(); known {
		return tenants, true, nil
	}
	// This leader or another leader may have accepted the job a moment ago.
	if err := js.Commit.CatchUp(ctx); err != nil {
		return nil, false, err
	}
	find()
	return tenants, known, nil
}

// Owns reports whether a tenant has a job, a circuit or an aggregation with an ID. It reads only this node's state.
func (js *Service) Owns(tenant string, id [32]byte) (owns bool) {
	if js.Machine == nil {
		return false
	}
	js.Machine.View(func(s *fsm.State) {
		_, hasCircuit := s.Circuit(tenant, id)
		a, isAggregation := s.Aggregation(id)
		owns = s.HasJobOf(tenant, id) || hasCircuit || isAggregation && a.Tenant == tenant
	})
	return owns
}

// find looks up a job by its ID, or by a tenant's idempotency key.
func (js *Service) find(ctx context.Context, id []byte, key, tenant string) (*fsm.Job, error) {
	if err := js.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	var job *fsm.Job
	js.Machine.View(func(s *fsm.State) {
		if len(id) > 0 {
			job, _ = s.Job(fsm.JobID(id))
		} else {
			job, _ = s.JobByIdempotencyKey(tenant, key)
		}
	})
	switch {
	case job != nil:
		return job, nil
	case len(id) > 0:
		return nil, fault.New(fault.CodeNoJob, "job %x not found", id)
	case tenant == "":
		return nil, fault.New(fault.CodeField, "tenant: required to look up a job by its idempotency key")
	}
	return nil, fault.New(fault.CodeNoJob, "tenant %s has no job with the idempotency key %q", tenant, key)
}

// Get returns a job, with its timeline if req.Timeline is set.
func (js *Service) Get(ctx context.Context, _ api.Caller, req *rppv1.GetRequest) (*rppv1.GetResponse, error) {
	job, err := js.find(ctx, req.Id, req.IdempotencyKey, req.Tenant)
	if err != nil {
		return nil, err
	}
	resp := &rppv1.GetResponse{Job: js.messageFor(ctx, job, req.Tenant)}
	resp.Job.Subscriptions = subscriptions(job, req.Tenant)
	if req.PublicValues && job.IsRegistered() && resp.Job.State == rppv1.JobState_JOB_STATE_RELEASED && resp.Job.Spec != nil {
		if resp.Job.Spec.Statement, err = js.publicValues(ctx, job, resp.Job.Spec); err != nil {
			return nil, err
		}
	}
	var line *rppv1.Timeline
	var unknown string
	if !req.Timeline && job.IsLive() {
		line = js.Leader.Leases(ctx, job.ID)
	}
	if line == nil {
		line, unknown = js.timelineOf(ctx, job)
	}
	jobplan.WorkersIn(line, unknown).SetIn(resp.Job)
	if !job.IsLive() && !js.hasLedSince(job) { // The scheduler has counted only the attempts of this term.
		resp.Job.Attempts = max(resp.Job.Attempts, jobplan.CountAttempts(line.GetSpans()))
	}
	resp.Job.NeverRan = wasWithdrawn(job.ViewFor(req.Tenant)) && line != nil && len(line.Spans) == 0 && js.hasLedSince(job)
	if req.Timeline {
		resp.Timeline = proto.CloneOf(line) // The leader may be storing the original.
		jobplan.Describe(resp.Timeline)
	}
	return resp, nil
}

// Cancel cancels a tenant's subscription to a job, or all active subscriptions if the request has no tenant.
func (js *Service) Cancel(ctx context.Context, caller api.Caller, req *rppv1.CancelRequest) (*rppv1.CancelResponse, error) {
	job, err := js.find(ctx, req.Id, req.IdempotencyKey, req.Tenant)
	if err != nil {
		return nil, err
	}
	tenants := []string{req.Tenant}
	if req.Tenant == "" { // a caller who may act for all tenants cancels for all of them
		tenants = nil
		for _, s := range job.Subscriptions {
			if s.Status == fsm.Active {
				tenants = append(tenants, s.Tenant)
			}
		}
	}
	for i, tenant := range tenants {
		c := &fsm.CancelJob{Tenant: tenant, IdempotencyKey: req.IdempotencyKey, Job: job.ID}
		note := fsm.NewAuditNote("job.cancel", job.ID.String(), "tenant", tenant)
		var result *fsm.Result
		if i < len(tenants)-1 {
			result, err = js.Commit.Step(ctx, caller, c, note)
		} else {
			result, err = js.Commit.Finish(ctx, caller, c, note, nil)
		}
		if err != nil {
			return nil, err
		}
		job = cmp.Or(result.Job, job)
	}
	return &rppv1.CancelResponse{Job: js.messageFor(ctx, job, req.Tenant)}, nil
}

// largeProofBytes is the size above which fetching the proof of a registered circuit counts as a large call.
const largeProofBytes = 1 << 20

// FetchProof returns the proof file of a released job. It fetches the file from another voter if the local copy is
// missing or corrupt, and returns only a file that this voter has verified. A confirmation gets an empty answer.
func (js *Service) FetchProof(ctx context.Context, caller api.Caller, req *rppv1.FetchProofRequest) (*rppv1.FetchProofResponse, error) {
	if len(req.ConfirmedIds) > 0 {
		js.confirmFetched(ctx, caller, req.ConfirmedIds)
		return &rppv1.FetchProofResponse{}, nil
	}
	var job *fsm.Job
	read := func() { js.Machine.View(func(s *fsm.State) { job, _ = s.Job(fsm.JobID(req.Id)) }) }
	if read(); job == nil || job.Release == nil {
		if err := js.Commit.CatchUp(ctx); err != nil {
			return nil, err
		}
		read()
	}
	switch {
	case job == nil:
		return nil, fault.New(fault.CodeNoJob, "job %x not found", req.Id)
	case job.Release == nil:
		return nil, fault.New(fault.CodeNotReleased, "job %s has no proof, because its state is %s", job.ID, job.State)
	}
	b, err := js.releasedFile(ctx, job)
	if err != nil {
		return nil, err
	}
	if !req.WillConfirm {
		js.Fetches.Served(ctx, caller, job)
	}
	return &rppv1.FetchProofResponse{ProofFile: b, Digest: job.Release.ProofDigest[:]}, nil
}

// confirmFetched marks proofs as fetched by the caller's tenant. Like a download, it needs no leader.
func (js *Service) confirmFetched(ctx context.Context, caller api.Caller, ids [][]byte) {
	for _, id := range ids {
		var job *fsm.Job
		js.Machine.View(func(s *fsm.State) { job, _ = s.Job(fsm.JobID(id)) })
		if job != nil {
			js.Fetches.Served(ctx, caller, job)
		}
	}
}

// releasedFile reads and verifies the proof file of a released job.
func (js *Service) releasedFile(ctx context.Context, job *fsm.Job) ([]byte, error) {
	if jobspec.KindOfJob(&job.Statement).Untrusted && job.Release.ProofBytes > largeProofBytes {
		if err := api.AdmitLargeAnswer(ctx); err != nil {
			return nil, err
		}
	}
	if err := api.ReserveAnswer(ctx, int64(job.Release.ProofBytes)); err != nil {
		return nil, err
	}
	b, err := js.Replica.Proof(ctx, job.Release.ProofDigest)
	if err != nil {
		return nil, replica.ArtifactError(err)
	}
	if err := js.Verifier.CheckReleased(ctx, job, b); err != nil {
		return nil, err
	}
	return b, nil
}

// Watch sends the job's state, and then every change, until the job ends or this node loses leadership.
func (js *Service) Watch(ctx context.Context, caller api.Caller, req *rppv1.WatchRequest, send func(*rppv1.WatchResponse) error) error {
	events := js.Machine.SubscribeJob(fsm.JobID(req.Id))
	defer events.Close()
	scheduled, stop := js.Leader.Watch(fsm.JobID(req.Id))
	defer stop()
	leading, done := js.Leader.While(ctx)
	defer done()
	var job *fsm.Job
	js.Machine.View(func(s *fsm.State) { job, _ = s.Job(fsm.JobID(req.Id)) })
	if job == nil || !job.ViewFor(caller.Tenant).IsLive() {
		// A job that is unfinished here may have ended under another leader. In that case this node is no longer
		// the leader, and the stream ends. Every other answer needs a linearizable read.
		var err error
		if job, err = js.find(ctx, req.Id, "", ""); err != nil {
			return err
		}
	}
	var last *rppv1.Job
	var sentAt time.Time
	for sequence := uint64(1); ; {
		m := js.messageFor(ctx, job, caller.Tenant)
		if now := js.Self.Now(); last == nil || worthSending(m, last, now.Sub(sentAt)) {
			last, sentAt = m, now
			if err := send(&rppv1.WatchResponse{Job: m, Sequence: sequence}); err != nil {
				return err
			}
			sequence++
		}
		if api.Final(m.State) {
			return nil
		}
		if ctx.Err() == nil && leading.Err() != nil { // a follower lacks the scheduler's information
			return fault.New(fault.CodeNoLeader, "this node is no longer the leader; watch the job again")
		}
		var progressDue <-chan time.Time // A waiting job has no progress, so only an event wakes its stream.
		if m.State != rppv1.JobState(fsm.Accepted) {
			progressDue = js.Tasks.Next(watchPause)
		}
		select {
		case <-leading.Done():
			if ctx.Err() != nil {
				return ctx.Err()
			}
		case <-js.Tasks.Context().Done():
			return fault.New(fault.CodeStarting, "the node is shutting down")
		case <-progressDue:
		case <-scheduled:
		case <-events.C:
		}
		found := true
		js.Machine.View(func(s *fsm.State) {
			if next, ok := s.Job(job.ID); ok {
				job = next
			} else {
				found = false
			}
		})
		if !found {
			return fault.New(fault.CodeNoJob, "job %s has expired or has been removed", job.ID)
		}
	}
}

// worthSending reports whether a stream sends the job again, given its last message and that message's age.
func worthSending(m, last *rppv1.Job, age time.Duration) bool {
	return m.State != last.State || m.Device != last.Device || m.Decision != last.Decision || m.Attempts != last.Attempts || m.Revived != last.Revived ||
		m.Feed.GetSequence() != last.Feed.GetSequence() || // A stream ends with the term of the fence.
		age >= progressPause && !proto.Equal(m.Progress, last.Progress)
}
