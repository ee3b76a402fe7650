package fsm

import (
	"cmp"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// The quarantine is a list of things that the cluster refuses to use: a tenant's spec (the description of a job, whose
// digest is the job's ID), a witness, a device, a node, or all new submissions of a tenant. The entry for a tenant
// expires. The other entries normally stay until an operator lifts them.
//
// The types that embed Header are commands of the Raft log. serialize writes or reads a command, and apply executes it.

// QuarantineKind is the kind of thing that an entry quarantines. Only an operator quarantines a witness, because other
// specs may use the same witness.
type QuarantineKind uint8

// The kinds.
const (
	QuarantinedSpec    QuarantineKind = iota + 1 // one tenant may not submit the spec
	QuarantinedDevice                            // the device gets no work
	QuarantinedNode                              // no device of the node gets work
	ClosedTenant                                 // the tenant may not submit jobs until UntilMS
	QuarantinedWitness                           // no job may use the witness (witness.go)
)

func (k QuarantineKind) String() string {
	switch k {
	case QuarantinedSpec:
		return "spec"
	case QuarantinedDevice:
		return "device"
	case QuarantinedNode:
		return "node"
	case ClosedTenant:
		return "tenant"
	case QuarantinedWitness:
		return "witness"
	}
	return "unknown"
}

// Quarantine is one entry of the quarantine list.
type Quarantine struct {
	Kind    QuarantineKind
	Subject string // a spec's or witness's digest or a node's ID in hexadecimal, or a device's or tenant's name
	Tenant  string // set only for QuarantinedSpec
	Node    NodeID // the quarantined node, or the node of the quarantined device
	Reason  string
	By      string // the actor that added the entry
	AtMS    int64
	UntilMS int64  // when the entry expires; set only for ClosedTenant
	Index   uint64 // the log index of the command that added the entry
}

type quarantineKey struct {
	kind    QuarantineKind
	subject string
	tenant  string
}

func (q *Quarantine) key() quarantineKey { return quarantineKey{q.Kind, q.Subject, q.Tenant} }

func compareQuarantine(a, b *Quarantine) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Tenant, b.Tenant), cmp.Compare(a.Subject, b.Subject))
}

func specKey(tenant string, id JobID) quarantineKey {
	return quarantineKey{QuarantinedSpec, id.String(), tenant}
}

func tenantKey(tenant string) quarantineKey { return quarantineKey{ClosedTenant, tenant, ""} }

// serialize writes or reads an entry of any kind except QuarantinedWitness, which has serializeWitness.
func (q *Quarantine) serialize(w *wire.Coder) {
	wire.Enum(w, &q.Kind, QuarantinedSpec, ClosedTenant, "quarantine's kind")
	w.Text(&q.Subject, maxDeviceBytes, "subject")
	w.Name(&q.Tenant, maxNameBytes, "tenant")
	w.Fixed(q.Node[:], "node")
	w.Name(&q.Reason, maxReasonBytes, "reason")
	w.Name(&q.By, maxActorBytes, "by")
	w.Millis(&q.AtMS, "at")
	w.Millis(&q.UntilMS, "until")
	w.U64(&q.Index, "index")
}

// QuarantineSpec forbids a tenant to submit a spec, and withdraws the tenant's subscriptions to (requests for) the
// spec's job. A waiting or running job ends as Quarantined if no other tenant has an active subscription to it. The
// command is refused if the job is released.
type QuarantineSpec struct {
	Header
	Tenant string
	Spec   Digest
	Reason string
}

func (*QuarantineSpec) kind() kind { return kindQuarantineSpec }

func (c *QuarantineSpec) serialize(w *wire.Coder) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Fixed(c.Spec[:], "spec")
	w.Text(&c.Reason, maxReasonBytes, "reason")
}

func (c *QuarantineSpec) apply(t *transition) *fault.Error {
	if c.Tenant == "" {
		return fault.New(fault.CodeField, "tenant: must not be empty")
	}
	id := JobID(c.Spec)
	j := t.jobs[id]
	if j != nil && j.State == Released { // Its proof has been verified and handed out.
		return fault.New(fault.CodeFinal, "job %s is already released", id)
	}
	key := specKey(c.Tenant, id)
	if t.quarantine[key] == nil {
		t.evictOldestQuarantine(c.Tenant)
	}
	if err := t.addQuarantine(&Quarantine{Kind: QuarantinedSpec, Subject: key.subject, Tenant: c.Tenant, Reason: c.Reason}); err != nil {
		return err
	}
	if j != nil {
		t.withdrawSubscriptions(j, WithdrawnByQuarantine, c.Reason, func(s Subscription) bool { return s.Tenant == c.Tenant })
		t.result.Job = t.jobs[id].clone()
	}
	return nil
}

// QuarantineDevice keeps a device from getting work.
type QuarantineDevice struct {
	Header
	Device string
	Node   NodeID
	Reason string
}

func (*QuarantineDevice) kind() kind { return kindQuarantineDevice }

func (c *QuarantineDevice) serialize(w *wire.Coder) {
	w.Text(&c.Device, maxDeviceBytes, "device")
	w.Fixed(c.Node[:], "node")
	w.Text(&c.Reason, maxReasonBytes, "reason")
}

func (c *QuarantineDevice) apply(t *transition) *fault.Error {
	if c.Device == "" {
		return fault.New(fault.CodeField, "device: must not be empty")
	}
	return t.addQuarantine(&Quarantine{Kind: QuarantinedDevice, Subject: c.Device, Node: c.Node, Reason: c.Reason})
}

// gpuQuarantineVersion is the log version from which every leader understands the quarantine of a GPU by its UUID.
const gpuQuarantineVersion = 5

// DeviceSubject returns the subject under which to quarantine a device. gpuID consists of the name of the device's node
// and the UUID of its GPU, and is empty for a device without a GPU. The subject is gpuID if there is one and the log
// version guarantees that every future leader understands it. Otherwise the subject is the device's name.
func (s *State) DeviceSubject(device, gpuID string) string {
	if gpuID != "" && s.LogVersion() >= gpuQuarantineVersion {
		return gpuID
	}
	return device
}

// QuarantineNode keeps all devices of a node from getting work.
type QuarantineNode struct {
	Header
	Node   NodeID
	Reason string
}

func (*QuarantineNode) kind() kind { return kindQuarantineNode }

func (c *QuarantineNode) serialize(w *wire.Coder) {
	w.Fixed(c.Node[:], "node")
	w.Text(&c.Reason, maxReasonBytes, "reason")
}

func (c *QuarantineNode) apply(t *transition) *fault.Error {
	return t.addQuarantine(&Quarantine{Kind: QuarantinedNode, Subject: c.Node.String(), Node: c.Node, Reason: c.Reason})
}

// CloseIntake makes the cluster refuse a tenant's new submissions until UntilMS. It can extend an existing closure, but
// never shortens it.
type CloseIntake struct {
	Header
	Tenant  string
	UntilMS int64
	Reason  string
}

func (*CloseIntake) kind() kind { return kindCloseIntake }

func (c *CloseIntake) serialize(w *wire.Coder) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Millis(&c.UntilMS, "until")
	w.Text(&c.Reason, maxReasonBytes, "reason")
}

func (c *CloseIntake) apply(t *transition) *fault.Error {
	switch {
	case c.Tenant == "":
		return fault.New(fault.CodeField, "tenant: must not be empty")
	case c.UntilMS <= t.nowMS:
		return fault.New(fault.CodeField, "until: must be in the future")
	}
	if q := t.quarantine[tenantKey(c.Tenant)]; q != nil && q.UntilMS < c.UntilMS {
		delete(t.quarantine, q.key()) // addQuarantine would keep the shorter entry
	}
	return t.addQuarantine(&Quarantine{Kind: ClosedTenant, Subject: c.Tenant, Reason: c.Reason, UntilMS: c.UntilMS})
}

// LiftQuarantine removes an entry. A witness is lifted with QuarantineWitness instead.
type LiftQuarantine struct {
	Header
	Kind    QuarantineKind
	Subject string
	Tenant  string
}

func (*LiftQuarantine) kind() kind { return kindLiftQuarantine }

func (c *LiftQuarantine) serialize(w *wire.Coder) {
	wire.Enum(w, &c.Kind, QuarantinedSpec, ClosedTenant, "kind")
	w.Text(&c.Subject, maxDeviceBytes, "subject")
	w.Text(&c.Tenant, maxNameBytes, "tenant")
}

func (c *LiftQuarantine) apply(t *transition) *fault.Error {
	k := quarantineKey{c.Kind, c.Subject, c.Tenant}
	if t.quarantine[k] == nil {
		return fault.New(fault.CodeNoEntry, "%s %q is not quarantined", c.Kind, c.Subject)
	}
	delete(t.quarantine, k)
	t.emit(Event{Kind: QuarantineChanged})
	return nil
}

// evictOldestQuarantine deletes the tenant's oldest quarantined spec if the tenant has reached maxQuarantinePerTenant,
// so that one tenant cannot fill the list.
//
// Under dual control, which requires two approvers for dangerous actions, an operator's entries neither cause an
// eviction nor are evicted. Otherwise a single operator could lift an entry by adding many others.
func (t *transition) evictOldestQuarantine(tenant string) {
	// An actor is the URI in the requester's certificate, which contains the requester's role.
	exempt := func(actor string) bool {
		return len(t.dualControl.Approvers) > 0 && strings.HasPrefix(actor, "rpp://"+t.cluster+"/operator/")
	}
	if exempt(t.actor) {
		return
	}
	var oldest *Quarantine
	count := 0
	for _, q := range t.quarantine { // map order does not matter, because each entry has a different Index
		if q.Kind == QuarantinedSpec && q.Tenant == tenant && !exempt(q.By) {
			count++
			if oldest == nil || q.Index < oldest.Index {
				oldest = q
			}
		}
	}
	if count >= maxQuarantinePerTenant {
		delete(t.quarantine, oldest.key())
	}
}

// addQuarantine sets the actor, the time and the log index of q, and adds q to the list. If an entry with the same key
// exists, that entry stays unchanged.
func (t *transition) addQuarantine(q *Quarantine) *fault.Error {
	if t.quarantine[q.key()] != nil {
		return nil
	}
	if len(t.quarantine) >= maxQuarantine {
		return fault.New(fault.CodeTooBig, "the limit of %d quarantine entries is reached", maxQuarantine)
	}
	q.By, q.AtMS, q.Index = t.actor, t.nowMS, t.applied
	t.quarantine[q.key()] = q
	t.emit(Event{Kind: QuarantineChanged})
	return nil
}
