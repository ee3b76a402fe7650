package replica

import (
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// The replicated state accounts for the files of jobs and registered circuits. A voter also has files of which the state knows
// nothing: pieces of unfinished uploads, witnesses of failed submissions, proofs of cancelled jobs, and removed circuits. Each
// voter therefore writes a charge to its own disk before it stores a file for a tenant. The charge counts whenever the tenant's
// account does not include the file, until the file is deleted. This needs no log command, and survives elections and restarts.

// ledger has the charges of this voter, and the reservations of the calls in progress.
type ledger struct {
	loaded  sync.Once
	mu      sync.Mutex // guards tenants, and all that they refer to; it is taken before the state's lock
	tenants map[string]*tenantLedger
	dropped fsm.DropCursor // also guarded by mu
}

type tenantLedger struct {
	charges map[fsm.Digest]*charge
	// open lacks the charges that were included for their jobs when they were last examined, which are most charges of a
	// busy tenant. Only a review examines those again.
	open map[fsm.Digest]*charge
	// unsettled has the charges that the next review examines. It lacks the witnesses of live jobs, whose charges cannot
	// change until the job drops its reference.
	unsettled    map[fsm.Digest]*charge
	reservations map[*reservation]bool
}

// charge says that a file was stored for a tenant.
type charge struct {
	fsm.File
	atMS    int64
	writing bool // the file may not exist yet; the only field that changes
}

func (c *charge) record(tenant string) artifact.Charge {
	return artifact.Charge{Digest: artifact.Digest(c.Digest), Owner: tenant, Purpose: uint8(c.Kind), Job: c.Job, SizeBytes: int64(c.Bytes), AtMS: c.atMS}
}

func (l *ledger) of(tenant string) *tenantLedger {
	if l.tenants[tenant] == nil {
		l.tenants[tenant] = &tenantLedger{
			charges: map[fsm.Digest]*charge{}, open: map[fsm.Digest]*charge{}, unsettled: map[fsm.Digest]*charge{},
			reservations: map[*reservation]bool{},
		}
	}
	return l.tenants[tenant]
}

func (t *tenantLedger) add(c *charge) {
	t.charges[c.Digest] = c
	t.open[c.Digest] = c
	t.unsettled[c.Digest] = c
}

// unsettle marks the charges whose jobs have dropped their references for a review, and returns the tenants that have
// charges to review.
func (l *ledger) unsettle(state fsm.Viewer) (tenants []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var dropped []fsm.DroppedReference
	var complete bool
	state.View(func(s *fsm.State) { dropped, complete = s.DroppedSince(&l.dropped) })
	for _, d := range dropped {
		for _, sub := range d.Subscriptions {
			if t := l.tenants[sub.Tenant]; t != nil && t.charges[d.Digest] != nil {
				t.unsettled[d.Digest] = t.charges[d.Digest]
			}
		}
	}
	for name, t := range l.tenants {
		if !complete {
			maps.Copy(t.unsettled, t.charges)
		}
		if len(t.unsettled) > 0 {
			tenants = append(tenants, name)
		}
	}
	return tenants
}

// shrink frees the space of the entries that have left open and unsettled. A map keeps its largest size, and a loop over
// it takes that long.
func (t *tenantLedger) shrink() {
	t.open = maps.Collect(maps.All(t.open))
	t.unsettled = maps.Collect(maps.All(t.unsettled))
}

// loadLedger returns the ledger, which it reads from the disk on its first call.
func (rep *Replica) loadLedger() *ledger {
	l := &rep.ledger
	l.loaded.Do(func() {
		l.tenants = map[string]*tenantLedger{}
		err := rep.Artifacts.Charges(func(c artifact.Charge) {
			f := fsm.File{Kind: fsm.ArtifactKind(c.Purpose), Digest: fsm.Digest(c.Digest), Bytes: uint64(c.SizeBytes), Job: c.Job}
			l.of(c.Owner).add(&charge{File: f, atMS: c.AtMS})
		})
		if err != nil {
			rep.Logger.Error("some unused files count against no tenant's quota until they are deleted", "error", err)
		}
	})
	return l
}

// withLedger calls use with the lock of the ledger.
func (rep *Replica) withLedger(tenant string, use func(*tenantLedger)) {
	l := rep.loadLedger()
	l.mu.Lock()
	defer l.mu.Unlock()
	t := l.of(tenant)
	use(t)
	if len(t.charges)+len(t.reservations) == 0 {
		delete(l.tenants, tenant)
	}
}

// withAccount is withLedger together with the tenant's account in the replicated state.
func (rep *Replica) withAccount(tenant string, use func(*tenantLedger, *fsm.State, *fsm.Account)) {
	keepWitnesses := rep.Policy().KeepWitnesses
	rep.withLedger(tenant, func(t *tenantLedger) {
		rep.Machine.View(func(s *fsm.State) { use(t, s, s.AccountOf(tenant, rep.Now().UnixMilli(), keepWitnesses)) })
	})
}

// storeCharged charges a file to a tenant, and then calls store. A file without a tenant is not charged.
func (rep *Replica) storeCharged(tenant string, f fsm.File, store func() error) error {
	if tenant == "" {
		return store()
	}
	c := &charge{File: f, atMS: rep.Now().UnixMilli(), writing: true}
	rep.withLedger(tenant, func(t *tenantLedger) { t.add(c) })
	err := rep.DiskError(rep.Artifacts.SetCharge(c.record(tenant)))
	if err == nil {
		err = store()
	}
	rep.withLedger(tenant, func(*tenantLedger) { c.writing = false })
	if err != nil && !rep.Has(f.Digest) {
		_ = rep.dropCharge(tenant, c) // The first error explains the failure.
	}
	return err
}

// isWriting reports whether storeCharged is storing a file now.
func (rep *Replica) isWriting(digest fsm.Digest) bool {
	l := rep.loadLedger()
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, t := range l.tenants {
		if c := t.charges[digest]; c != nil && c.writing {
			return true
		}
	}
	return false
}

// dropCharge ends a charge, unless the file has been charged again.
func (rep *Replica) dropCharge(tenant string, c *charge) error {
	rep.withLedger(tenant, func(t *tenantLedger) {
		if t.charges[c.Digest] == c {
			delete(t.charges, c.Digest)
			delete(t.open, c.Digest)
			delete(t.unsettled, c.Digest)
		}
	})
	return rep.Artifacts.DeleteCharge(c.record(tenant))
}

// unused sums the charges that an account does not include.
func (t *tenantLedger) unused(account *fsm.Account) (sum fsm.Space) {
	discarded := map[fsm.Digest]bool{}
	account.DiscardedFiles(func(d fsm.Digest) {
		if t.open[d] != nil {
			discarded[d] = true
		}
	})
	for d, c := range t.open {
		switch {
		case account.IncludesForJob(c.File):
			delete(t.open, d)
		case account.Includes(c.File) || discarded[d]:
		case c.Kind == fsm.CircuitArtifact:
			sum.Circuits += c.Bytes
		case c.Kind == fsm.ProofArtifact:
			sum.Proofs += c.Bytes
		default:
			sum.Witnesses += c.Bytes
		}
	}
	return sum
}

// ReviewCharges brings the charges into line with the store and the replicated state.
func (rep *Replica) ReviewCharges() error {
	err := rep.chargeCircuits()
	var overdue []tenantCharge
	lifetime := max(artifact.DefaultPin, rep.Policy().KeepWitnesses)
	for _, tenant := range rep.loadLedger().unsettle(rep.Machine) {
		var charges []*charge
		rep.withLedger(tenant, func(t *tenantLedger) { charges = slices.Collect(maps.Values(t.unsettled)) })
		for batch := range slices.Chunk(charges, reviewBatch) {
			ended, unused := rep.examine(tenant, batch)
			for _, c := range unused {
				if !rep.Has(c.Digest) {
					ended = append(ended, c)
				} else if rep.age(c) > lifetime {
					overdue = append(overdue, tenantCharge{tenant, c})
				}
			}
			for _, c := range ended {
				err = errors.Join(err, rep.dropCharge(tenant, c))
			}
		}
		rep.withLedger(tenant, (*tenantLedger).shrink)
	}
	return errors.Join(err, rep.dropReferenced(overdue))
}

type tenantCharge struct {
	tenant string
	*charge
}

// dropReferenced ends those charges whose files the state refers to. A file that another tenant needs would never be
// deleted, so its charge ends when the file would have expired.
func (rep *Replica) dropReferenced(overdue []tenantCharge) (err error) {
	if len(overdue) == 0 {
		return nil
	}
	unreferenced := map[fsm.Digest]bool{}
	for _, c := range overdue {
		unreferenced[c.Digest] = true
	}
	rep.Machine.View(func(s *fsm.State) {
		s.References(func(_ fsm.ArtifactKind, d fsm.Digest) { delete(unreferenced, d) })
	})
	for _, c := range overdue {
		if !unreferenced[c.Digest] {
			err = errors.Join(err, rep.dropCharge(c.tenant, c.charge))
		}
	}
	return err
}

// examine reopens and returns the charges that the tenant's account does not include. It also returns the charges that are no longer
// needed: a proof without a pin is deleted together with its job.
func (rep *Replica) examine(tenant string, charges []*charge) (needless, unused []*charge) {
	rep.withAccount(tenant, func(t *tenantLedger, s *fsm.State, account *fsm.Account) {
		for _, c := range charges {
			if c.writing || t.charges[c.Digest] != c {
				continue
			}
			if !account.IncludesForJob(c.File) {
				t.open[c.Digest] = c
			} else if r, _ := s.JobReference(c.Job); c.Kind != fsm.ProofArtifact && r.Kind == fsm.WitnessArtifact {
				delete(t.open, c.Digest)
				delete(t.unsettled, c.Digest)
			}
			if !account.Includes(c.File) {
				unused = append(unused, c)
			} else if c.Kind == fsm.ProofArtifact && rep.age(c) > artifact.DefaultPin {
				needless = append(needless, c)
			}
		}
	})
	return needless, unused
}

func (rep *Replica) age(c *charge) time.Duration { return rep.Now().Sub(time.UnixMilli(c.atMS)).Abs() }

// chargeCircuits charges the blobs that have come from a repair, a restore or an earlier release, so that they still count
// after their circuit is removed.
func (rep *Replica) chargeCircuits() (err error) {
	var circuits []fsm.Circuit
	rep.Machine.View(func(s *fsm.State) { circuits = s.Circuits("") })
	for _, c := range circuits {
		files := c.Files()
		rep.withLedger(c.Tenant, func(t *tenantLedger) {
			files = slices.DeleteFunc(files, func(f fsm.File) bool { return t.charges[f.Digest] != nil })
		})
		for _, f := range files {
			if rep.Has(f.Digest) {
				err = errors.Join(err, rep.storeCharged(c.Tenant, f, func() error { return nil }))
			}
		}
	}
	return err
}
