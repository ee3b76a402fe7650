package sim

import (
	"fmt"
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	proofspec "rpp-node/prover/definition/spec"
	"rpp-node/prover/field"
)

// circuit is a tenant's own circuit. Circuits of the same number have the same blobs.
type circuit struct {
	tenant       string
	body, values []byte
	blobs        fsm.CircuitBlobs
}

// circuitsEach is how many circuits a tenant has. Each declares so many bytes that only two fit
// the tenant's quota, so that eviction is common.
const circuitsEach = 4

func newCircuit(tenant string, number int) *circuit {
	c := &circuit{tenant: tenant, body: fmt.Appendf(nil, "body %d", number), values: fmt.Appendf(nil, "values %d", number)}
	c.blobs = fsm.CircuitBlobs{
		Fingerprint: fsm.DigestOf(c.body), BodyBytes: uint64(len(c.body)),
		ValuesDigest: fsm.DigestOf(c.values), ValuesBytes: fsm.MaxTenantCircuitBytes * 2 / 5, Shards: 1 << (number % 3),
	}
	return c
}

func (c *circuit) put() *fsm.PutCircuit {
	return &fsm.PutCircuit{Tenant: c.tenant, CircuitBlobs: c.blobs}
}

// forCircuit returns a job like s, but of a registered circuit.
func (s *spec) forCircuit(c *circuit) *spec {
	next := *s
	next.circuit = c
	v := fsm.VariantID{Family: fsm.RegisteredFamily, Variant: fsm.RegisteredFamily, Profile: fsm.RegisteredFamily, Hash: "poseidon2"}
	next.statement.VariantID, next.statement.Fingerprint = v, c.blobs.Fingerprint
	next.statement.Spec = (&proofspec.Spec{
		Family: v.Family, Variant: v.Variant, Profile: v.Profile, Hash: v.Hash, Field: field.KoalaBear.Name(),
		Fingerprint: c.blobs.Fingerprint, Witness: s.witnessDigest, Tenant: c.tenant, Statement: s.id, LogHeights: []int{10},
	}).Encode()
	next.id = fsm.JobIDOf(next.statement.Spec)
	next.demand.ProvenBits, next.demand.ConjecturedBits = 65, 100
	return &next
}

// drawCircuits turns most requests into requests for registered circuits. The cluster was founded
// almost seven days ago, so the circuits of that time expire during the run unless they are used.
func (w *world) drawCircuits() {
	w.swarm.finalised = true
	w.swarm.age = fsm.CircuitLifetime - w.between(time.Second, w.swarm.healAt)
	for _, tenant := range []string{"t0", "t1", "idle"} {
		w.addOldCircuit(newCircuit(tenant, 0))
	}
	converted := map[*spec]bool{}
	for _, q := range w.requests {
		if _, drawn := converted[q.spec]; !drawn {
			converted[q.spec] = w.chance(0.7)
		}
		if !converted[q.spec] {
			continue
		}
		q.spec = q.spec.forCircuit(newCircuit(q.tenant, int(q.spec.id[0])%circuitsEach))
		if w.spec(q.spec.id) == nil {
			w.addSpec(q.spec)
		}
	}
	w.swarm.faults = append(w.swarm.faults, (*world).proposeExpire, (*world).removeCircuit, (*world).registerUnused)
}

// addOldCircuit has a circuit registered when the cluster is founded.
func (w *world) addOldCircuit(c *circuit) {
	w.swarm.oldCircuits = append(w.swarm.oldCircuits, c)
	for _, v := range w.voters {
		for _, b := range [][]byte{c.body, c.values} {
			if d := fsm.DigestOf(b); v.disk.artifacts[d] == nil {
				v.disk.artifacts[d], v.disk.order = &artifact{bytes: slices.Clone(b), synced: true}, append(v.disk.order, d)
			}
		}
	}
}

// register tries once to register a circuit. The blobs go to a quorum first.
func (w *world) register(c *circuit) {
	v := w.leading()
	if v == nil {
		return
	}
	put := c.put()
	w.net.send(w.client, v.node, func() {
		if err := v.state.AdmitCircuit(put); err != nil {
			if err.Code == fault.CodeCircuitQuota {
				w.hit(seenCircuitRefusal)
				w.freeCircuitSpace(v, c.tenant)
			}
			return
		}
		lacking := w.quorum()
		for _, o := range w.voters {
			call(v.node, o.node, storeTimeout, func(reply func(any, error)) {
				o.disk.put(c.body, w.seams.LaxStore, func(err error) {
					if err != nil {
						reply(nil, err)
						return
					}
					o.disk.put(c.values, w.seams.LaxStore, func(err error) { reply(nil, err) })
				})
			}, func(_ any, err error) {
				if err != nil {
					return
				}
				lacking--
				if lacking == 0 {
					v.order(put, func(fsm.Result, error) {})
				}
			})
		}
	})
}

// freeCircuitSpace follows the remedy of a refused registration. The tenant fetches its proofs, and sometimes removes a
// circuit, because the run is too short to wait until failed jobs have expired.
func (w *world) freeCircuitSpace(v *voter, tenant string) {
	released, _ := v.state.Jobs(fsm.Filter{Tenant: tenant, State: fsm.Released}, 0, fsm.MaxFetched)
	fetched := &fsm.NoteFetched{}
	for _, j := range released {
		fetched.Jobs = append(fetched.Jobs, j.ID)
	}
	w.operate(fetched)
	if w.chance(0.5) {
		w.operate(&fsm.DropCircuit{Tenant: tenant, Fingerprint: pick(w, v.state.Circuits(tenant)).Fingerprint})
	}
}

// registerUnused is a tenant who registers a circuit that it may never use.
func (w *world) registerUnused() {
	w.register(newCircuit(pick(w, w.requests).tenant, w.rng.IntN(circuitsEach)))
}

// removeCircuit is a tenant who removes a circuit, whether or not it has jobs.
func (w *world) removeCircuit() {
	if v := w.leading(); v != nil {
		if list := v.state.Circuits(pick(w, w.requests).tenant); len(list) > 0 {
			c := pick(w, list)
			w.operate(&fsm.DropCircuit{Tenant: c.Tenant, Fingerprint: c.Fingerprint})
		}
	}
}

// checkCircuits checks the registrations after a command. Every job has its circuit, and a circuit
// disappears only by its own tenant's command, or after seven days without jobs.
func (o *oracle) checkCircuits(v *voter, c fsm.Command, r fsm.Result) {
	w := o.w
	jobs, _ := v.state.Jobs(fsm.Filter{Family: fsm.RegisteredFamily}, 0, len(w.requests))
	for _, j := range jobs {
		if _, ok := v.state.CircuitOf(j); !ok {
			w.violate("job %x is %s after %T, but its circuit is not registered", j.ID[:4], j.State, c)
		}
	}
	o.checkForgotten(c, r)
	for _, old := range o.circuits {
		if _, ok := v.state.Circuit(old.Tenant, old.Fingerprint); !ok && !o.mayRemove(v.state, c, old) {
			w.violate("%T removes circuit %x of %s", c, old.Fingerprint[:4], old.Tenant)
		}
	}
	o.circuits = v.state.Circuits("")
	if r.Err != nil || r.Existing {
		return
	}
	switch c.(type) {
	case *fsm.PutCircuit:
		w.hit(seenRegistration)
	case *fsm.ReleaseJob:
		if r.Job.IsRegistered() {
			w.hit(seenCircuitReleased)
		}
	}
}

// checkForgotten checks that a job goes only with its circuit, and never with an unfetched proof.
func (o *oracle) checkForgotten(c fsm.Command, r fsm.Result) {
	if note, ok := c.(*fsm.NoteFetched); ok {
		for _, id := range note.Jobs {
			o.fetched[id] = true
		}
	}
	_, evicts := c.(*fsm.PutCircuit)
	_, removes := c.(*fsm.DropCircuit)
	for _, e := range r.Events {
		if e.Kind != fsm.JobForgotten {
			continue
		}
		if !removes && !evicts || e.State == fsm.Released && !o.fetched[e.Job] {
			o.w.violate("%T forgets job %x, which is %s", c, e.Job[:4], e.State)
		}
		o.forgotten[e.Job] = true
		delete(o.first, e.Job)
		delete(o.fetched, e.Job)
	}
}

func (o *oracle) mayRemove(s *fsm.State, c fsm.Command, old fsm.Circuit) bool {
	switch c := c.(type) {
	case *fsm.PutCircuit: // the cluster's quota is never reached
		o.w.hit(seenEviction)
		return c.Tenant == old.Tenant
	case *fsm.DropCircuit:
		o.w.hit(seenCircuitRemoved)
		return c.Tenant == old.Tenant && c.Fingerprint == old.Fingerprint
	case *fsm.Expire:
		o.w.hit(seenCircuitExpired)
		live, finished := s.CircuitJobs(old.Tenant, old.Fingerprint)
		return live+finished == 0 && s.NowMS()-old.LastUsedMS >= fsm.CircuitLifetime.Milliseconds()
	}
	return false
}
