package fsm

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// A registered circuit is a circuit that a tenant has uploaded, as opposed to the circuits of the built-in families.
// Its definition consists of a body and, optionally, preprocessed values. The voters store these as blobs, and the
// state has only their digests and sizes. This file has the records and their index of jobs. The commands are in
// circuitregister.go, and the quotas are enforced in circuitevict.go.

// RegisteredFamily stands in place of the family, the variant and the profile in the jobs of registered circuits.
// Unlike a built-in family, it has no Key records and no key epochs (the successive generations of a family's keys). An
// operator can stop all of those jobs by freezing this family (see FreezeFamily).
const RegisteredFamily = "registered"

// CircuitsVersion is the log version that introduces registered circuits. The log version says which commands and rules
// are in force in the Raft log.
const CircuitsVersion = 5

// IsRegistered reports whether v is the variant of a registered circuit, not of a built-in family.
func (v VariantID) IsRegistered() bool { return v.Family == RegisteredFamily }

// isRegistered is like IsRegistered, for use while a command is applied. It returns false before CircuitsVersion,
// because earlier log versions treat RegisteredFamily like any other family.
func (t *transition) isRegistered(v VariantID) bool {
	return v.IsRegistered() && t.logVersion() >= CircuitsVersion
}

// CircuitBlobs names the stored parts of a registered circuit.
type CircuitBlobs struct {
	Fingerprint  Digest // the digest of the definition's body
	BodyBytes    uint64
	ValuesDigest Digest // of the preprocessed values; zero if the circuit has none
	ValuesBytes  uint64
	// Pieces is set if the values are stored as several blobs, and has the digests of those blobs. ValuesDigest is then
	// Pieces.Digest, and names no blob.
	Pieces Pieces
	// Shards is the number of units into which a proof can be split among devices. It applies only to a job that has
	// no SplitProfile of its own. If Shards is 1, such a job is never split. If it is 0, the leader uses the FRI
	// blow-up factor of the job's STARK parameters. Shards follows from the body, and is recorded so that scheduling
	// does not need the body.
	Shards uint32
	// Needs are the features that a device must have, as a capability.Set. They follow from the body too.
	Needs uint64
}

// Blobs yields the digest and the size of the body, and then of the values or of each of their pieces.
func (b CircuitBlobs) Blobs() iter.Seq2[Digest, uint64] {
	return func(yield func(Digest, uint64) bool) {
		if !yield(b.Fingerprint, b.BodyBytes) {
			return
		}
		if b.ValuesBytes != 0 && b.Pieces == "" {
			yield(b.ValuesDigest, b.ValuesBytes)
		}
		for i := range b.Pieces.Count() {
			if !yield(b.Pieces.At(i), PieceSize(b.ValuesBytes, i)) {
				return
			}
		}
	}
}

// HasBlob reports whether d is the digest of one of the circuit's blobs.
func (b CircuitBlobs) HasBlob(d Digest) bool {
	for blob := range b.Blobs() {
		if blob == d {
			return true
		}
	}
	return false
}

// Bytes is the disk space of the circuit.
func (b CircuitBlobs) Bytes() uint64 { return b.BodyBytes + b.ValuesBytes }

// QuotaBytes returns the size with which the circuit counts against MaxTenantCircuitBytes. Values in pieces count only
// in part; see PiecesDiscount.
func (b CircuitBlobs) QuotaBytes() uint64 {
	if b.Pieces != "" {
		return b.BodyBytes + b.ValuesBytes/PiecesDiscount
	}
	return b.Bytes()
}

// serialize omits Pieces, which the commands and snapshots that have pieces encode separately.
func (b *CircuitBlobs) serialize(w *wire.Coder) {
	w.Fixed(b.Fingerprint[:], "fingerprint")
	w.U64(&b.BodyBytes, "body bytes")
	w.Fixed(b.ValuesDigest[:], "values digest")
	w.U64(&b.ValuesBytes, "values bytes")
	w.U32(&b.Shards, "shards")
	w.U64(&b.Needs, "needs")
}

func (b *CircuitBlobs) check() *fault.Error {
	switch {
	case b.BodyBytes == 0 || (b.ValuesBytes == 0) != (b.ValuesDigest == Digest{}):
		return fault.New(fault.CodeField, "circuit %s: the body is empty, or the size of the values does not match their digest", b.Fingerprint)
	case b.Pieces != "" && (!b.Pieces.Covers(b.ValuesBytes) || b.ValuesDigest != b.Pieces.Digest()):
		return fault.New(fault.CodeField, "circuit %s: the pieces do not match the size or the digest of the values", b.Fingerprint)
	case max(b.BodyBytes, b.ValuesBytes) > MaxPieces*PieceBytes || b.QuotaBytes() > MaxTenantCircuitBytes:
		return fault.New(fault.CodeTooBig, "circuit %s is larger than a tenant's quota of %d bytes", b.Fingerprint, MaxTenantCircuitBytes)
	}
	return nil
}

// Circuit is a tenant's registration of a circuit.
type Circuit struct {
	Tenant string
	Name   string // chosen by the tenant, and only for display
	CircuitBlobs
	RegisteredMS int64
	LastUsedMS   int64  // when the circuit was registered, or its latest job was submitted
	Index        uint64 // of the log entry that registered the circuit
}

type circuitKey struct {
	tenant      string
	fingerprint Digest
}

func (c *Circuit) key() circuitKey { return circuitKey{c.Tenant, c.Fingerprint} }

// setCircuit stores a registration, in place of any other with the same key.
func (s *State) setCircuit(c *Circuit) {
	s.circuits[c.key()] = c
	if s.circuitsByTenant[c.Tenant] == nil {
		s.circuitsByTenant[c.Tenant] = map[Digest]*Circuit{}
	}
	s.circuitsByTenant[c.Tenant][c.Fingerprint] = c
}

func (s *State) deleteCircuit(key circuitKey) {
	delete(s.circuits, key)
	delete(s.circuitsByTenant[key.tenant], key.fingerprint)
	if len(s.circuitsByTenant[key.tenant]) == 0 {
		delete(s.circuitsByTenant, key.tenant)
	}
}

func compareCircuits(a, b *Circuit) int {
	return cmp.Or(cmp.Compare(a.Tenant, b.Tenant), bytes.Compare(a.Fingerprint[:], b.Fingerprint[:]))
}

func (c *Circuit) serialize(w *wire.Coder) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Text(&c.Name, MaxCircuitNameBytes, "name")
	c.CircuitBlobs.serialize(w)
	w.Millis(&c.RegisteredMS, "registered")
	w.Millis(&c.LastUsedMS, "last used")
	w.U64(&c.Index, "index")
}

// NoCircuitError is the error for a circuit that the tenant has not registered. It does not reveal
// whether another tenant has.
func NoCircuitError(tenant string, fingerprint Digest) *fault.Error {
	return fault.New(fault.CodeNoCircuit, "tenant %s has no registered circuit %s", tenant, fingerprint)
}

// Circuit returns a tenant's registration of a circuit.
func (s *State) Circuit(tenant string, fingerprint Digest) (Circuit, bool) {
	if c := s.circuits[circuitKey{tenant, fingerprint}]; c != nil {
		return *c, true
	}
	return Circuit{}, false
}

// CircuitOf returns the registration of a job's circuit. It returns false for a job of a built-in family, and for a job
// that has failed because a backup lacked its circuit.
func (s *State) CircuitOf(j *Job) (Circuit, bool) {
	if key, ok := j.circuitKey(); ok {
		return s.Circuit(key.tenant, key.fingerprint)
	}
	return Circuit{}, false
}

// lacksCircuit reports whether a job is of a registered circuit that the state does not have.
func (s *State) lacksCircuit(j *Job) bool {
	key, ok := j.circuitKey()
	return ok && s.circuits[key] == nil
}

// Circuits lists the circuits of a tenant, or of all tenants if tenant is empty, ordered by tenant
// and fingerprint.
func (s *State) Circuits(tenant string) []Circuit {
	var found []*Circuit
	for _, c := range s.circuits {
		if tenant == "" || c.Tenant == tenant {
			found = append(found, c)
		}
	}
	slices.SortFunc(found, compareCircuits)
	list := make([]Circuit, len(found))
	for i, c := range found {
		list[i] = *c
	}
	return list
}

// CircuitJobs counts a tenant's jobs of a circuit that are live (waiting or running), and those that have finished and
// are still retained.
func (s *State) CircuitJobs(tenant string, fingerprint Digest) (live, finished int) {
	n := s.jobsByCircuit[circuitKey{tenant, fingerprint}]
	return n.live, len(n.finished)
}

// circuitJobs indexes the jobs of one circuit.
type circuitJobs struct {
	live     int
	finished map[JobID]bool
}

func (n circuitJobs) isEmpty() bool { return n.live+len(n.finished) == 0 }

func (n circuitJobs) equal(other circuitJobs) bool {
	return n.live == other.live && maps.Equal(n.finished, other.finished)
}

// Owner returns the tenant that has registered the job's circuit, which is the tenant of all of the
// job's subscriptions (the submissions that share the job). It is empty for a built-in family.
func (j *Job) Owner() string {
	if !j.IsRegistered() || len(j.Subscriptions) == 0 {
		return ""
	}
	return j.Subscriptions[0].Tenant
}

// circuitKey returns the key of the registration that a job uses, or false for a job of a built-in family.
func (j *Job) circuitKey() (circuitKey, bool) {
	return circuitKey{j.Owner(), j.Fingerprint}, j.Owner() != ""
}

// countForCircuit adds a job to the index of its circuit's jobs if delta is 1, and removes it if delta is -1.
func (s *State) countForCircuit(j *Job, delta int) {
	key, ok := j.circuitKey()
	if !ok {
		return
	}
	n := s.jobsByCircuit[key]
	switch {
	case j.IsLive():
		n.live += delta
	case delta < 0:
		delete(n.finished, j.ID)
	case n.finished == nil:
		n.finished = map[JobID]bool{j.ID: true}
	default:
		n.finished[j.ID] = true
	}
	s.jobsByCircuit[key] = n
	if n.isEmpty() {
		delete(s.jobsByCircuit, key)
	}
}

// checkCircuits checks the invariants of the policy, the registrations and the quotas.
func (s *State) checkCircuits() error {
	if err := s.CircuitPolicy().check(); err != nil {
		return fmt.Errorf("policy of circuits: %w", err)
	}
	if len(s.circuits) > MaxCircuits {
		return fmt.Errorf("%d circuits", len(s.circuits))
	}
	for _, c := range s.circuits {
		isOutOfOrder := c.LastUsedMS < c.RegisteredMS || c.Index > s.applied
		if c.Tenant == "" || c.check() != nil || isOutOfOrder {
			return fmt.Errorf("circuit %s: %+v", c.Fingerprint, *c)
		}
	}
	for tenant, usage := range s.circuitUsageByTenant() {
		if usage.exceedsQuota() {
			return fmt.Errorf("tenant %s: %d circuits of %d bytes", tenant, usage.count, usage.bytes)
		}
	}
	return nil
}

// checkCircuitJobs checks the invariants of the jobs of registered circuits. A snapshot does not have to pass this
// check to be read, because before CircuitsVersion a faulty leader can get a job accepted under any family name,
// including RegisteredFamily.
func (s *State) checkCircuitJobs() error {
	for j := range s.allJobs.jobs() {
		key, ok := j.circuitKey()
		switch {
		case !ok:
		case (j.IsLive() || j.State == Released) && s.lacksCircuit(j): // A released job has a verified proof.
			return fmt.Errorf("job %s is %s, but its circuit is not registered", j.ID, j.State)
		case j.Fetched && j.State != Released:
			return fmt.Errorf("job %s is %s, but its proof was fetched", j.ID, j.State)
		case j.Epoch != 0:
			return fmt.Errorf("job %s of a registered circuit has key epoch %d", j.ID, j.Epoch)
		case slices.ContainsFunc(j.Subscriptions, func(sub Subscription) bool { return sub.Tenant != key.tenant }):
			return fmt.Errorf("job %s of a registered circuit has several tenants", j.ID)
		}
	}
	return nil
}
