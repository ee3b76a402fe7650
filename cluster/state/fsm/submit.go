package fsm

import (
	"bytes"
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
	"rpp-node/prover/platform/plaintext"
)

// SubmitJob requests a proof. The job's ID is the digest of its spec, the canonical description of what to prove, so
// equal specs share one job. Each pair of tenant and idempotency key is a Subscription to that job. The effect depends
// on the state of the job:
//
//	no such job                       the job is created
//	live or released                  the subscription is added, unless it is already active
//	failed, cancelled or quarantined  the job is revived: it becomes live again
//
// A live job is waiting or running, and a released job has a proof that its tenants may fetch.
//
// The witness is stored on a quorum of voters before the command is proposed, unless the job is attached, which means
// that the submitting program sends the witness to the worker.
type SubmitJob struct {
	Header
	Tenant         string
	IdempotencyKey string
	Statement
	Demand
	Urgency

	isInnerNode bool // set only by SubmitNode, for a job whose proof the tenant does not wait for
}

// kind chooses the oldest encoding that can represent the command. kindSubmitRegistered adds the job's security level
// and Attached to kindSubmitJob. kindSubmitExtended also adds Urgency, SplitProfile and ProofBytesMax.
func (c *SubmitJob) kind() kind {
	if c.Urgency != (Urgency{}) || c.ProofBytesMax != 0 || c.SplitProfile != (StoredSplitProfile{}) {
		return kindSubmitExtended
	}
	if c.Attached || c.IsRegistered() && c.hasSecurity() {
		return kindSubmitRegistered
	}
	return kindSubmitJob
}

func (c *SubmitJob) serialize(w *wire.Coder) { c.serializeAs(w, c.kind()) }

// encodedSubmit decodes a SubmitJob in one of the later encodings. A plain SubmitJob derives its kind from its fields,
// which are empty before decoding, so it would always read the oldest encoding.
type encodedSubmit struct {
	SubmitJob
	as kind
}

func (c *encodedSubmit) kind() kind              { return c.as }
func (c *encodedSubmit) serialize(w *wire.Coder) { c.serializeAs(w, c.as) }

// serializeAs writes or reads the command in the encoding k. It fails unless k is the encoding that kind chooses, so
// that each command has exactly one encoding.
func (c *SubmitJob) serializeAs(w *wire.Coder, k kind) {
	w.Name(&c.Tenant, maxNameBytes, "tenant")
	w.Text(&c.IdempotencyKey, maxIDBytes, "idempotency key")
	c.Statement.serialize(w)
	c.Demand.serialize(w)
	// A registered circuit is user-defined. The security level and Attached are encoded only for its jobs.
	if k == kindSubmitRegistered || k == kindSubmitExtended && c.IsRegistered() {
		c.serializeSecurity(w)
		w.Bool(&c.Attached, "attached")
	}
	if k == kindSubmitExtended {
		w.U64(&c.ProofBytesMax, "proof bytes")
		c.Urgency.serialize(w)
		c.SplitProfile.serialize(w)
	}
	switch {
	case k == kindSubmitRegistered && (c.kind() != k || !c.IsRegistered()), c.Attached && !c.IsRegistered():
		w.Fail("security", "missing, or not of a registered circuit")
	case c.kind() != k:
		w.Fail("urgency, proof bytes", "missing")
	}
}

// AdmitJob returns the error with which the command would be refused at nowMS, or nil. It does not check for empty
// fields, and does not change the state. The leader calls it before it stores the witness, so that a refused job takes
// no disk space.
func (s *State) AdmitJob(c *SubmitJob, nowMS int64) *fault.Error {
	if err := s.CheckLogVersion(c); err != nil {
		return err
	}
	atTime := *s // A shallow copy is enough, because the checks only read.
	atTime.nowMS = max(s.nowMS, nowMS)
	t, id := &transition{State: &atTime}, JobIDOf(c.Spec)
	old, err := c.findJob(t, id)
	if err != nil || c.isRepeat(old) {
		return err
	}
	return c.admit(t, id, old)
}

// becomesLive reports whether a submission creates or revives its job. old is the existing job, or nil.
func becomesLive(old *Job) bool { return old == nil || !old.IsLive() && old.State != Released }

func (c *SubmitJob) apply(t *transition) *fault.Error {
	switch {
	case c.Tenant == "" || c.IdempotencyKey == "":
		return fault.New(fault.CodeField, "tenant, idempotency key: must not be empty")
	case len(c.Spec) == 0:
		return fault.New(fault.CodeField, "spec: must not be empty")
	}
	id := JobIDOf(c.Spec)
	old, err := c.findJob(t, id)
	if err != nil {
		return err
	}
	// A repeated submission skips the admission checks. It finds its job even if, for example, the tenant has been
	// suspended since the first submission.
	if c.isRepeat(old) {
		// A job protects its registered circuit from eviction until its proof is fetched. The tenant wants the
		// proof again, so subscribe again, which clears Fetched.
		if old.Fetched {
			old = c.subscribeToJob(t, id, old, nil)
		}
		t.result.Job, t.result.Existing = old.clone(), true
		return nil
	}
	if err := c.admit(t, id, old); err != nil {
		return err
	}
	var families []string // the circuit families inside an imported aggregate proof; see checkCircuit
	if t.isAggregate(c.VariantID) {
		families = importedFamilies()
	}
	j := c.subscribeToJob(t, id, old, families)
	t.result.Job, t.result.Existing = j.clone(), old != nil
	t.trimOnAdmission()
	return nil
}

// findJob returns the job that has the command's spec, or nil. It returns an error if the idempotency key belongs to
// another job, or if the command's Statement differs from that of the job.
func (c *SubmitJob) findJob(t *transition, id JobID) (*Job, *fault.Error) {
	if known, ok := t.bySubscription[subscriptionKey{c.Tenant, c.IdempotencyKey}]; ok && known != id {
		return nil, fault.New(fault.CodeIdemKey, "idempotency key %q of tenant %s is already used for job %s", c.IdempotencyKey, c.Tenant, known)
	}
	old := t.jobs[id]
	if old != nil && !old.Statement.equal(&c.Statement) {
		return nil, fault.New(fault.CodeField, "spec: the fields that accompany the spec do not match those of job %s", id)
	}
	return old, nil
}

// isRepeat reports whether a live or released job already has the command's subscription.
func (c *SubmitJob) isRepeat(old *Job) bool {
	return !becomesLive(old) && old.hasActiveSubscription(c.Tenant, c.IdempotencyKey)
}

// subscribeToJob adds the subscription, and creates or revives its job if necessary. families becomes Job.Families of
// a new job.
func (c *SubmitJob) subscribeToJob(t *transition, id JobID, old *Job, families []string) *Job {
	var j Job
	switch {
	case old == nil:
		j = Job{ID: id, Statement: c.Statement, Demand: c.Demand, Families: families}
		j.Spec = bytes.Clone(c.Spec)
		t.acceptJob(&j)
		t.totals.Accepted++
	case old.IsLive(), old.State == Released:
		j = *old
	default: // The job has ended without a proof, so revive it.
		j = *old
		j.Demand = c.Demand
		j.RevivalCount++
		j.PastEndings = append(slices.Clone(old.PastEndings), PastEnding{old.State, old.Code, old.Reason, old.FinishedMS})
		if extra := len(j.PastEndings) - maxPastEndings; extra > 0 {
			j.PastEndings = j.PastEndings[extra:]
		}
		t.acceptJob(&j)
		t.totals.Revived++
	}
	if t.isRegistered(c.VariantID) { // Only the keys of built-in circuits are rotated, so this job has no epoch.
		t.markCircuitUsed(c.Tenant, c.Fingerprint)
	} else if t.logVersion() >= keyEpochsVersion && j.IsLive() && !t.isAggregate(c.VariantID) {
		// This also updates a job that was already live, because the new subscription wants it in this epoch
		// (generation) of the circuit's keys.
		j.Epoch = t.epochOf(c.VariantID, c.Fingerprint)
	}
	if !c.isRepeat(old) {
		t.countSubmission(&j, old, c.Tenant)
	}
	j.subscribe(Subscription{Tenant: c.Tenant, Key: c.IdempotencyKey, SinceMS: t.nowMS, Fetched: c.isInnerNode, Urgency: c.Urgency})
	t.replaceJob(old, &j)
	t.emit(Event{Kind: JobChanged, Job: id, State: j.State})
	return &j
}

// countSubmission adds a job to its tenant's usage, unless the tenant already has it under another idempotency key. A
// revival, which changes the state, counts again. A job that is already released also counts as a delivered proof.
func (t *transition) countSubmission(j, old *Job, tenant string) {
	if old != nil && old.State == j.State && old.IsWantedBy(tenant) {
		return
	}
	used := Amounts{Jobs: 1, WitnessBytes: j.WitnessBytes}
	if j.State == Released {
		used.Proofs, used.ProofBytes = 1, j.Release.ProofBytes
	}
	t.recordUsage(tenant, used)
}

// admit returns an error if the command's subscription must not be added or reactivated. old is the existing job, or
// nil. The order of the checks must not change, because every voter must return the same refusal.
func (c *SubmitJob) admit(t *transition, id JobID, old *Job) *fault.Error {
	if err := c.checkSpecNotQuarantined(t, id); err != nil {
		return err
	}
	if err := t.checkIntakeOpen(c.Tenant); err != nil {
		return err
	}
	if err := t.checkNotFrozen(c.Family); err != nil {
		return err
	}
	if err := t.checkWitnessNotQuarantined(c.WitnessDigest); err != nil {
		return err
	}
	if err := c.checkCircuit(t, old); err != nil {
		return err
	}
	if becomesLive(old) && t.countByState[Accepted] >= int(t.config.LiveJobsMax) {
		return fault.New(fault.CodeQueueFull, "%d jobs are already waiting or running", t.countByState[Accepted])
	}
	// Joining a live job adds to the tenant's live jobs, unless the tenant already wants it. A released job adds nothing.
	countsAgainstQuota := becomesLive(old) || old.IsLive() && !old.IsWantedBy(c.Tenant)
	if countsAgainstQuota && t.liveCountByTenant[c.Tenant] >= int(t.JobsLimit(c.Tenant)) {
		return fault.New(fault.CodeTenantQuota, "%d jobs of tenant %s are already waiting or running", t.liveCountByTenant[c.Tenant], c.Tenant)
	}
	if err := c.checkSubscriptions(old); err != nil {
		return err
	}
	if becomesLive(old) || old.needsPlaceFor(c.Tenant, c.IdempotencyKey) {
		return t.checkPlace(c.Tenant)
	}
	return nil
}

// checkSpecNotQuarantined refuses a spec that is quarantined for the tenant.
func (c *SubmitJob) checkSpecNotQuarantined(t *transition, id JobID) *fault.Error {
	if q := t.quarantine[specKey(c.Tenant, id)]; q != nil {
		return fault.New(fault.CodeQuarantined, "spec %s of tenant %s: %s", id, c.Tenant, q.Reason)
	}
	return nil
}

// checkSubscriptions applies the limits on the subscriptions of one job.
func (c *SubmitJob) checkSubscriptions(old *Job) *fault.Error {
	if old == nil || old.subscriptionIndex(c.Tenant, c.IdempotencyKey) >= 0 {
		return nil
	}
	ofTenant := 0
	for _, sub := range old.Subscriptions {
		if sub.Tenant == c.Tenant {
			ofTenant++
		}
	}
	if ofTenant >= maxTenantSubscriptions || len(old.Subscriptions) >= maxSubscriptions {
		return fault.New(fault.CodeTenantQuota, "job %s already has %d subscriptions, %d of them from tenant %s", old.ID, len(old.Subscriptions), ofTenant, c.Tenant)
	}
	return nil
}

// checkIntakeOpen refuses new work from a tenant that is suspended, or whose submissions are blocked for a time by
// CloseIntake.
func (s *State) checkIntakeOpen(tenant string) *fault.Error {
	if v := s.Tenant(tenant); v.Suspended {
		return fault.New(fault.CodeSuspended, "an operator has suspended tenant %s: %s", tenant, plaintext.Screen(v.Reason, maxReasonBytes))
	}
	if q := s.quarantine[tenantKey(tenant)]; q != nil && q.UntilMS > s.nowMS {
		wait := time.Duration(q.UntilMS-s.nowMS) * time.Millisecond
		return fault.New(fault.CodeIntakeClosed, "tenant %s: %s", tenant, q.Reason).After(wait)
	}
	return nil
}

// checkCircuit returns an error unless the tenant may use the job's circuit. There are three cases:
//   - The job imports an aggregate proof, which combines other proofs. Its contents are unknown, so it is refused while
//     an operator has frozen any family (group of built-in circuits) that it may contain. A job for a node of an
//     aggregation's tree is refused, because only SubmitNode may create it.
//   - The circuit is built in. If the state has keys for it, the job must name a key that is current, or is in its
//     grace period after a rotation.
//   - The circuit is user-defined. The tenant must have registered it.
func (c *SubmitJob) checkCircuit(t *transition, old *Job) *fault.Error {
	if t.isAggregate(c.VariantID) {
		if c.IsNode() || old != nil && old.IsNode() {
			return fault.New(fault.CodeField, "family: only an aggregation can submit a node")
		}
		return t.checkLeavesNotFrozen(importedFamilies())
	}
	if !t.isRegistered(c.VariantID) {
		return t.checkKeyCurrent(c.VariantID, c.Fingerprint)
	}
	if err := t.CheckCircuitsEnabled(); err != nil {
		return err
	}
	// The spec names the tenant, so only a faulty leader proposes another tenant's job.
	ofAnotherTenant := old != nil && !old.IsKnownTo(c.Tenant)
	if t.circuits[circuitKey{c.Tenant, c.Fingerprint}] == nil || ofAnotherTenant {
		return NoCircuitError(c.Tenant, c.Fingerprint)
	}
	return nil
}

// equal reports whether two statements have the same spec, and agree on the fields that are derived from the spec.
func (p *Statement) equal(q *Statement) bool {
	return bytes.Equal(p.Spec, q.Spec) && p.VariantID == q.VariantID &&
		p.Fingerprint == q.Fingerprint && p.WitnessDigest == q.WitnessDigest && p.Attached == q.Attached
}

// acceptJob makes a job live.
func (t *transition) acceptJob(j *Job) {
	j.State = Accepted
	j.AcceptedMS, j.AcceptIndex = t.nowMS, t.applied
	j.FinishedMS, j.FinishIndex = 0, 0
	j.Code, j.Reason, j.Violation = "", "", nil
}

// subscriptionIndex returns the index of a subscription in j.Subscriptions, or -1.
func (j *Job) subscriptionIndex(tenant, key string) int {
	return slices.IndexFunc(j.Subscriptions, func(s Subscription) bool { return s.Tenant == tenant && s.Key == key })
}

func (j *Job) hasActiveSubscription(tenant, key string) bool {
	i := j.subscriptionIndex(tenant, key)
	return i >= 0 && j.Subscriptions[i].Status == Active
}

// subscribe adds or replaces a subscription, and clears Fetched. It copies the list, which j shares with the job's
// previous record.
func (j *Job) subscribe(s Subscription) {
	subs := slices.Clone(j.Subscriptions)
	if i := j.subscriptionIndex(s.Tenant, s.Key); i >= 0 {
		subs[i] = s
	} else {
		subs = append(subs, s)
	}
	j.Subscriptions, j.Fetched = subs, false
}
