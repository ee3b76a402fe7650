package replica

import (
	"context"
	"fmt"
	"math"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store"
)

// Allowance is a tenant's use of this voter's disk, and its limit.
type Allowance struct {
	fsm.Space
	// Unused is the part of the space that no job or registered circuit accounts for.
	Unused     uint64
	LimitBytes uint64 // zero if no limit is set and the size of the disk is unknown
	Default    bool   // no operator has set the limit, so it follows the free space
}

// reservation is what a call in progress is about to store.
type reservation struct {
	bytes uint64 // for proofs
	files []fsm.File
}

// freeSpace is the space that new work may take.
type freeSpace struct {
	bytes uint64
	known bool
	limit string // names the voters or the quota that leave no more
	quota bool   // the limit is store.quota
}

// limitByQuota lowers the space to what the named quota leaves.
func (s *freeSpace) limitByQuota(name string, bytes uint64) {
	if bytes < s.bytes {
		*s = freeSpace{bytes: bytes, known: true, limit: name, quota: true}
	}
}

// refusal names what leaves less than the needed bytes.
func (s freeSpace) refusal(needed uint64) error {
	refusal := diskFull(s.limit, fmt.Errorf("%w: %s are requested, but only %s are neither in use nor reserved for accepted jobs",
		store.ErrDiskFull, mebibytes(needed), mebibytes(s.bytes)))
	if s.quota {
		refusal.Remedy = "ask an operator to raise store.quota, or to keep witnesses and proofs for less time"
	}
	return refusal
}

// Allowance returns what a tenant uses and may use.
//
// The default limit is a part of the space that the tenant has or that is still free. However much the other
// tenants store, some space therefore remains for a tenant that has stored little.
func (rep *Replica) Allowance(tenant string) (a Allowance) {
	space := rep.clusterFreeSpace()
	rep.withAccount(tenant, func(t *tenantLedger, s *fsm.State, account *fsm.Account) {
		a = allowanceOf(tenant, s, account.Space, t.unused(account), space)
	})
	return a
}

func allowanceOf(tenant string, s *fsm.State, used, unused fsm.Space, space freeSpace) Allowance {
	a := Allowance{Space: used, Unused: unused.Total(), LimitBytes: s.LimitsOf(tenant).StoredBytes}
	a.Witnesses += unused.Witnesses
	a.Proofs += unused.Proofs
	a.Circuits += unused.Circuits
	a.Default = a.LimitBytes == 0
	if a.Default && space.known {
		share := defaultShare
		if s.IsSoleTenant(tenant) {
			share = soleTenantShare
		}
		a.LimitBytes = max(uint64(share*float64(a.Total()+space.bytes)), 1)
	}
	return a
}

// localFreeSpace returns the bytes that new work may take, if anything is known to limit them.
func (rep *Replica) localFreeSpace() freeSpace {
	space := freeSpace{bytes: math.MaxInt64}
	if disk, err := rep.Data.Space(); err == nil && disk.TotalBytes != 0 {
		space = freeSpace{bytes: disk.FreeBytes - min(disk.KeptBytes, disk.FreeBytes), known: true, limit: "node " + rep.Name}
	}
	if u := rep.Artifacts.Usage(); u.QuotaBytes < noQuotaBytes {
		space.limitByQuota("store.quota of node "+rep.Name, uint64(max(u.QuotaBytes-u.HeldBytes-u.ReservedBytes, 0)))
	}
	space.bytes -= min(rep.reserved(), space.bytes)
	return space
}

func (rep *Replica) reserved() (bytes uint64) {
	rep.Machine.View(func(s *fsm.State) { bytes = s.ReservedBytes() })
	return bytes
}

// Admit returns an error unless there is space for that many bytes, for the proofs of all accepted jobs, and for
// another small proof. Every accepted job must be able to finish.
func (rep *Replica) Admit(bytes int64) error {
	reserved := rep.reserved()
	err := rep.Data.Admit(bytes + int64(reserved) + smallProofBytes)
	if err != nil && reserved > 0 {
		return fmt.Errorf("%w, of which %d are reserved for the proofs of accepted jobs", err, reserved)
	}
	return err
}

// AvailableBytes returns the space that new jobs may take, or 0 if nothing is known to limit it.
func (rep *Replica) AvailableBytes() uint64 {
	if space := rep.localFreeSpace(); space.known {
		return space.bytes
	}
	return 0
}

// CheckSpace returns an error if the disk or store.quota leaves no space even for a small job.
func (rep *Replica) CheckSpace() error {
	if err := rep.Admit(0); err != nil {
		return err
	}
	if space := rep.localFreeSpace(); space.bytes < smallProofBytes {
		return fmt.Errorf("%w: only %s of store.quota are neither in use nor reserved for accepted jobs", store.ErrDiskFull, mebibytes(space.bytes))
	}
	return nil
}

// Reserve refuses files, and further bytes for proofs, that would take a tenant beyond its limit. A file that already
// counts for the tenant needs no space. The reservation counts until done is called, which must be after the files were
// stored and the command that refers to them was applied, or after a failure.
func (rep *Replica) Reserve(tenant string, bytes uint64, files ...fsm.File) (done func(), err error) {
	r := &reservation{bytes, files}
	space, shared := rep.localFreeSpace(), rep.clusterFreeSpace()
	if shared.bytes <= space.bytes { // A majority of the voters must store the files too.
		space = shared
	}
	rep.withAccount(tenant, func(t *tenantLedger, s *fsm.State, account *fsm.Account) {
		a := allowanceOf(tenant, s, account.Space, t.unused(account), shared)
		arriving, needed := t.growth(account, r)
		if space.known && needed > space.bytes {
			err = space.refusal(needed)
			return
		}
		a.Reserved += arriving
		if err = a.check(tenant, needed); err == nil {
			t.reservations[r] = true
		}
	})
	if err != nil {
		return nil, err
	}
	return func() { rep.withLedger(tenant, func(t *tenantLedger) { delete(t.reservations, r) }) }, nil
}

// growth returns the bytes that the reservations in progress will add to a tenant's allowance, and the bytes that
// another reservation would add after them.
func (t *tenantLedger) growth(account *fsm.Account, next *reservation) (arriving, needed uint64) {
	seen := map[fsm.Digest]uint64{} // The tenant may have declared a wrong size, so the largest size counts.
	added := func(r *reservation) uint64 {
		bytes := r.bytes
		for _, f := range r.files {
			if f.Bytes > seen[f.Digest] && t.open[f.Digest] == nil && !account.Includes(f) {
				bytes += f.Bytes - seen[f.Digest]
				seen[f.Digest] = f.Bytes
			}
		}
		return bytes
	}
	for r := range t.reservations {
		arriving += added(r)
	}
	return arriving, added(next)
}

// check refuses further bytes beyond the limit.
func (a Allowance) check(tenant string, needed uint64) error {
	if needed == 0 || a.LimitBytes == 0 || a.Total()+needed <= a.LimitBytes {
		return nil
	}
	var unused string
	if a.Unused > 0 {
		unused = "; " + mebibytes(a.Unused) + " of its files belong to no job or registered circuit, and count until they expire"
	}
	return fault.New(fault.CodeStorageQuota,
		"tenant %s may store %s, and needs %s more; it has %s of witnesses, %s of proofs and %s of circuits, and %s are reserved for its jobs%s",
		tenant, mebibytes(a.LimitBytes), mebibytes(needed), mebibytes(a.Witnesses), mebibytes(a.Proofs), mebibytes(a.Circuits),
		mebibytes(a.Reserved), unused).After(30 * time.Second)
}

// checkSent is a follower's check of files that the leader has admitted. A new leader does not know the unused files that
// only other voters have, so a voter with such files applies the tenant's limit itself. It refuses only from a current state.
func (rep *Replica) checkSent(ctx context.Context, tenant string, files ...fsm.File) error {
	check := func() (err error) {
		space := rep.clusterFreeSpace()
		rep.withAccount(tenant, func(t *tenantLedger, s *fsm.State, account *fsm.Account) {
			if a := allowanceOf(tenant, s, account.Space, t.unused(account), space); a.Unused > 0 {
				_, needed := t.growth(account, &reservation{files: files})
				err = a.check(tenant, needed)
			}
		})
		return err
	}
	if tenant == "" || check() == nil {
		return nil
	}
	if err := rep.CatchUp(ctx); err != nil {
		return err
	}
	return check()
}

// mebibytes formats a size. It counts the bytes of a size that would be rounded to zero.
func mebibytes(bytes uint64) string {
	if bytes > 0 && bytes < 1<<16 {
		return fmt.Sprintf("%d bytes", bytes)
	}
	return fmt.Sprintf("%.1f MiB", float64(bytes)/(1<<20))
}
