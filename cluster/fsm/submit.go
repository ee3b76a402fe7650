package fsm

import (
	"bytes"
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
	"rpp-node/prover/plaintext"
)

// SubmitJob asks for a proof. Unless the job is attached, its witness is stored on a quorum of voters
// before it is proposed. Equal specs are one job, to which every submit subscribes.
type SubmitJob struct {
	Header
	Tenant         string
	IdempotencyKey string
	Statement
	Demand
	Urgency
}

// kind chooses the oldest encoding that has room for the command. The first lacks the security of a job and
// Attached, and the second lacks the urgency, the shape and the bound on the proof's size.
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

// encodedSubmit decodes a SubmitJob of a later encoding. An empty SubmitJob would read the first.
type encodedSubmit struct {
	SubmitJob
	as kind
}

func (c *encodedSubmit) kind() kind              { return c.as }
func (c *encodedSubmit) serialize(w *wire.Coder) { c.serializeAs(w, c.as) }

func (c *SubmitJob) serializeAs(w *wire.Coder, k kind) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Text(&c.IdempotencyKey, maxIDBytes, "idempotency key")
	c.Statement.serialize(w)
	c.Demand.serialize(w)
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

// AdmitJob returns the error with which the command would be refused at that time. The leader asks before it stores
// the witness, so that a refused job takes no disk space.
func (s *State) AdmitJob(c *SubmitJob, nowMS int64) *fault.Error {
	if err := s.CheckLogVersion(c); err != nil {
		return err
	}
	atTime := *s
	atTime.nowMS = max(s.nowMS, nowMS)
	t, id := &transition{State: &atTime}, JobIDOf(c.Spec)
	old, err := c.findJob(t, id)
	if err != nil || c.isRepeat(old) {
		return err
	}
	return c.admit(t, id, old)
}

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
	// A repeated submit finds its job whatever has been closed since.
	if c.isRepeat(old) {
		if old.Fetched { // The tenant wants the proof again, so the job must protect its circuit again.
			old = c.subscribeToJob(t, id, old, nil)
		}
		t.result.Job, t.result.Existing = old.clone(), true
		return nil
	}
	if err := c.admit(t, id, old); err != nil {
		return err
	}
	var families []string
	if t.isAggregate(c.VariantID) {
		families = importedFamilies()
	}
	t.result.Job, t.result.Existing = c.subscribeToJob(t, id, old, families).clone(), old != nil
	return nil
}

// findJob returns the job that has the command's spec, or nil.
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
	return old != nil && (old.IsLive() || old.State == Released) && old.hasActiveSubscription(c.Tenant, c.IdempotencyKey)
}

// subscribeToJob adds the subscription, and creates or revives its job if necessary.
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
	default:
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
	if t.isRegistered(c.VariantID) { // a registered circuit has no epochs
		t.markCircuitUsed(c.Tenant, c.Fingerprint)
	} else if t.logVersion() >= 2 && j.IsLive() && !t.isAggregate(c.VariantID) { // also one that was under way: it is wanted in this epoch
		j.Epoch = t.epochOf(c.VariantID, c.Fingerprint)
	}
	if !c.isRepeat(old) {
		t.countSubmission(&j, old, c.Tenant)
	}
	j.subscribe(Subscription{Tenant: c.Tenant, Key: c.IdempotencyKey, SinceMS: t.nowMS, Urgency: c.Urgency})
	t.replaceJob(old, &j)
	t.emit(Event{Kind: JobChanged, Job: id, State: j.State})
	return &j
}

// countSubmission adds a job to its tenant's usage, unless the tenant already has it under another key.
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

// admit decides whether a subscription that does not exist yet may.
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
	becomesLive := old == nil || !old.IsLive() && old.State != Released
	if becomesLive && t.countByState[Accepted] >= int(t.config.LiveJobsMax) {
		return fault.New(fault.CodeQueueFull, "%d jobs are already waiting or running", t.countByState[Accepted])
	}
	countsAgainstQuota := becomesLive || old.IsLive() && !old.IsWantedBy(c.Tenant)
	if countsAgainstQuota && t.liveCountByTenant[c.Tenant] >= int(t.JobsLimit(c.Tenant)) {
		return fault.New(fault.CodeTenantQuota, "%d jobs of tenant %s are already waiting or running", t.liveCountByTenant[c.Tenant], c.Tenant)
	}
	return c.checkSubscriptions(old)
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

// checkCircuit decides whether the tenant may use the job's circuit: a family's with a current key,
// or a circuit that the tenant has registered. An import needs only that no family is frozen.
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
	if t.circuits[circuitKey{c.Tenant, c.Fingerprint}] == nil || old != nil && !old.IsKnownTo(c.Tenant) {
		return NoCircuitError(c.Tenant, c.Fingerprint)
	}
	return nil
}

// equal compares all that follows from the spec.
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

// subscriptionIndex finds a subscription's place, or -1.
func (j *Job) subscriptionIndex(tenant, key string) int {
	return slices.IndexFunc(j.Subscriptions, func(s Subscription) bool { return s.Tenant == tenant && s.Key == key })
}

func (j *Job) hasActiveSubscription(tenant, key string) bool {
	i := j.subscriptionIndex(tenant, key)
	return i >= 0 && j.Subscriptions[i].Status == Active
}

func (j *Job) subscribe(s Subscription) {
	subs := slices.Clone(j.Subscriptions)
	if i := j.subscriptionIndex(s.Tenant, s.Key); i >= 0 {
		subs[i] = s
	} else {
		subs = append(subs, s)
	}
	j.Subscriptions, j.Fetched = subs, false
}
