package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// This file has the commands with which a tenant registers, renames and removes its own circuits (see Circuit), and the
// expiry of unused circuits.

// PutCircuit registers a circuit for a tenant, and evicts other circuits if a quota requires it. The circuit's blobs
// (the body of its definition, and its preprocessed values) are stored on a quorum of voters before the command is
// proposed. Registering the same blobs again changes nothing. Registering the same body with different values replaces
// the registration, unless it has live jobs. This lets a tenant correct values that do not match their commitment,
// which only a worker can detect.
type PutCircuit struct {
	Header
	Tenant string
	Name   string
	CircuitBlobs
}

// kind depends on whether the preprocessed values are stored in pieces, because the encoding then has one more field.
func (c *PutCircuit) kind() kind {
	if c.Pieces != "" {
		return kindPutPieces
	}
	return kindPutCircuit
}

func (c *PutCircuit) serialize(w *wire.Coder) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Text(&c.Name, MaxCircuitNameBytes, "name")
	c.CircuitBlobs.serialize(w)
	if c.Pieces != "" {
		c.Pieces.serialize(w)
	}
}

// AdmitCircuit returns the error with which the command would be refused in the current state, or nil. It omits the
// check of CheckSize. The leader calls it before it stores the blobs.
func (s *State) AdmitCircuit(c *PutCircuit) *fault.Error {
	_, err := c.planEvictions(s)
	return err
}

// planEvictions checks the command, and returns the circuits that must be evicted for it. It does not change the state.
func (c *PutCircuit) planEvictions(s *State) ([]*Circuit, *fault.Error) {
	if err := s.CheckCircuitsEnabled(); err != nil {
		return nil, err
	}
	if c.Tenant == "" {
		return nil, fault.New(fault.CodeField, "tenant: must not be empty")
	}
	if err := c.check(); err != nil {
		return nil, err
	}
	key := circuitKey{c.Tenant, c.Fingerprint}
	if old := s.circuits[key]; old != nil && old.CircuitBlobs == c.CircuitBlobs {
		return nil, nil // The circuit is already registered.
	}
	if err := s.checkIntakeOpen(c.Tenant); err != nil {
		return nil, err
	}
	if err := s.checkCircuitIdle(key); err != nil {
		return nil, err
	}
	return s.circuitsToEvict(key, c.QuotaBytes())
}

func (c *PutCircuit) apply(t *transition) *fault.Error {
	evicted, err := c.planEvictions(t.State)
	if err != nil {
		return err
	}
	removed := t.removeCircuits(evicted...)
	if !removed {
		return nil // The result is Partial, so the leader proposes the command again.
	}
	key := circuitKey{c.Tenant, c.Fingerprint}
	old := t.circuits[key]
	t.result.Existing = old != nil && old.CircuitBlobs == c.CircuitBlobs
	if !t.result.Existing {
		t.setCircuit(&Circuit{Tenant: c.Tenant, Name: c.Name, CircuitBlobs: c.CircuitBlobs, RegisteredMS: t.nowMS, LastUsedMS: t.nowMS, Index: t.applied})
		t.emit(Event{Kind: CircuitsChanged})
	}
	registered := *t.circuits[key]
	t.result.Circuit = &registered
	return nil
}

// RenameCircuit changes the name of a tenant's circuit.
type RenameCircuit struct {
	Header
	Tenant, Name string
	Fingerprint  Digest
}

func (*RenameCircuit) kind() kind { return kindRenameCircuit }

func (c *RenameCircuit) serialize(w *wire.Coder) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Text(&c.Name, MaxCircuitNameBytes, "name")
	w.Fixed(c.Fingerprint[:], "fingerprint")
}

func (c *RenameCircuit) apply(t *transition) *fault.Error {
	next, ok := t.Circuit(c.Tenant, c.Fingerprint)
	if !ok {
		return NoCircuitError(c.Tenant, c.Fingerprint)
	}
	if next.Name != c.Name {
		next.Name = c.Name
		stored := next
		t.setCircuit(&stored)
		t.emit(Event{Kind: CircuitsChanged})
	}
	t.result.Circuit, t.result.Existing = &next, true
	return nil
}

// DropCircuit removes a tenant's circuit that has no live (waiting or running) job, together with its finished jobs and
// their proofs. From FetchesVersion on, the tenant must have fetched those proofs.
type DropCircuit struct {
	Header
	Tenant      string
	Fingerprint Digest
}

func (*DropCircuit) kind() kind { return kindDropCircuit }

func (c *DropCircuit) serialize(w *wire.Coder) {
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Fixed(c.Fingerprint[:], "fingerprint")
}

// AdmitDrop returns an error if the circuit must not be removed. The leader calls it before it proposes the command,
// because log versions before FetchesVersion do not protect unfetched proofs.
func (s *State) AdmitDrop(c *DropCircuit) *fault.Error {
	key := circuitKey{c.Tenant, c.Fingerprint}
	return cmp.Or(s.checkCircuitRemovable(key), s.checkProofsFetched(key))
}

func (s *State) checkCircuitRemovable(key circuitKey) *fault.Error {
	if s.circuits[key] == nil {
		return NoCircuitError(key.tenant, key.fingerprint)
	}
	if err := s.checkCircuitIdle(key); err != nil || s.jobsByCircuit[key].isEmpty() {
		return err
	}
	return s.checkNotFrozen(RegisteredFamily) // The proofs of frozen circuits may have to be verified again.
}

// checkProofsFetched returns an error that names the first jobs of a circuit whose proofs have not been fetched.
func (s *State) checkProofsFetched(key circuitKey) *fault.Error {
	var unfetched []string
	for id := range s.jobsByCircuit[key].finished {
		if s.jobs[id].AwaitsFetch() {
			unfetched = append(unfetched, id.String()[:16])
		}
	}
	if len(unfetched) == 0 {
		return nil
	}
	slices.Sort(unfetched)
	const shown = 10
	names := strings.Join(unfetched[:min(len(unfetched), shown)], " ")
	if more := len(unfetched) - shown; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	err := fault.New(fault.CodeCircuitInUse, "circuit %s has proofs that tenant %s has not fetched, in these jobs: %s", key.fingerprint, key.tenant, names)
	err.Remedy = "fetch each proof with 'rpp-node jobs fetch JOB -o FILE', or give the proofs up with 'rpp-node jobs delete JOB...'"
	return err
}

func (c *DropCircuit) apply(t *transition) *fault.Error {
	key := circuitKey{c.Tenant, c.Fingerprint}
	if err := t.checkCircuitRemovable(key); err != nil {
		return err
	}
	if t.logVersion() >= FetchesVersion {
		if err := t.checkProofsFetched(key); err != nil {
			return err
		}
	}
	removed := t.removeCircuits(t.circuits[key])
	if removed {
		t.emit(Event{Kind: CircuitsChanged})
	}
	return nil
}

// removeCircuits removes circuits, which must have no live job, and reports whether it has done so. It first forgets
// their finished jobs, because a voter could not verify the proofs of those jobs without the circuits. If there are
// more than maxJobsPerCommand such jobs, it forgets only the oldest, keeps the circuits, and marks the result as
// Partial.
func (t *transition) removeCircuits(circuits ...*Circuit) bool {
	keys := map[circuitKey]bool{}
	finishedCount := 0
	for _, c := range circuits {
		keys[c.key()] = true
		finishedCount += len(t.jobsByCircuit[c.key()].finished)
	}
	var oldest []*Job
	for j := range t.finishedJobs.jobs() {
		if len(oldest) == min(finishedCount, maxJobsPerCommand) {
			break
		}
		if key, ok := j.circuitKey(); ok && keys[key] {
			oldest = append(oldest, j)
		}
	}
	for _, j := range oldest {
		t.discardJob(j, j.Owner())
	}
	t.result.Partial = finishedCount > maxJobsPerCommand
	if t.result.Partial {
		return false
	}
	for key := range keys {
		t.deleteCircuit(key)
	}
	return true
}

// checkCircuitIdle returns an error if a circuit has live jobs.
func (s *State) checkCircuitIdle(key circuitKey) *fault.Error {
	if live := s.jobsByCircuit[key].live; live > 0 {
		return fault.New(fault.CodeCircuitInUse, "circuit %s of tenant %s has %d jobs that are waiting or running", key.fingerprint, key.tenant, live)
	}
	return nil
}

// markCircuitUsed records that a job of a registered circuit was submitted.
func (t *transition) markCircuitUsed(tenant string, fingerprint Digest) {
	next := *t.circuits[circuitKey{tenant, fingerprint}]
	next.LastUsedMS = max(next.LastUsedMS, t.nowMS)
	t.setCircuit(&next)
}

// expireCircuits forgets the circuits that have no jobs and were not used for CircuitLifetime.
func (t *transition) expireCircuits() {
	before := len(t.circuits)
	for key, c := range t.circuits {
		if c.LastUsedMS+CircuitLifetime.Milliseconds() <= t.nowMS && t.jobsByCircuit[key].isEmpty() {
			t.deleteCircuit(key)
		}
	}
	if n := before - len(t.circuits); n > 0 {
		t.result.Expired += n
		t.emit(Event{Kind: CircuitsChanged})
	}
}
