package replica

import (
	"fmt"
	"math"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/store"
	"rpp-node/store/artifact"
)

// Allowance is a tenant's use of this voter's disk, and its limit.
type Allowance struct {
	fsm.Space
	LimitBytes uint64 // zero if no limit is set and the size of the disk is unknown
	Default    bool   // no operator has set the limit, so it follows the free space
}

// arrivals counts the bytes that tenants are storing, and that the replicated state does not show yet.
type arrivals struct {
	mu       sync.Mutex
	byTenant map[string]uint64
}

// strays are the artifacts that tenants have stored recently, and to which the replicated state may not refer.
type strays struct {
	mu       sync.Mutex
	byTenant map[string]map[fsm.Digest]stray
}

type stray struct {
	bytes uint64
	since time.Time
}

// SetStray counts an artifact for a tenant, for as long as the voters keep an artifact that nothing refers to.
// The fingerprint of a circuit, or the digest of its pieces, counts only while the tenant has no such circuit.
// Zero bytes end the count.
func (rep *Replica) SetStray(tenant string, d fsm.Digest, bytes uint64) {
	all := &rep.strays
	all.mu.Lock()
	defer all.mu.Unlock()
	if bytes == 0 {
		delete(all.byTenant[tenant], d)
		return
	}
	if all.byTenant == nil {
		all.byTenant = map[string]map[fsm.Digest]stray{}
	}
	if all.byTenant[tenant] == nil {
		all.byTenant[tenant] = map[fsm.Digest]stray{}
	}
	all.byTenant[tenant][d] = stray{bytes, rep.Now()}
}

// strayBytes sums a tenant's strays, and forgets those that have expired.
func (rep *Replica) strayBytes(s *fsm.State, tenant string) (bytes uint64) {
	all, now := &rep.strays, rep.Now()
	all.mu.Lock()
	defer all.mu.Unlock()
	inPieces := sync.OnceValue(func() map[fsm.Digest]bool { return s.ValuesInPieces(tenant) })
	for d, x := range all.byTenant[tenant] {
		if now.Sub(x.since).Abs() > max(artifact.DefaultPin, rep.KeepWitnesses) {
			delete(all.byTenant[tenant], d)
		} else if _, registered := s.Circuit(tenant, d); !registered && !inPieces()[d] {
			bytes += x.bytes
		}
	}
	if len(all.byTenant[tenant]) == 0 {
		delete(all.byTenant, tenant)
	}
	return bytes
}

// Allowance returns what a tenant uses and may use.
//
// The default limit is a part of the space that the tenant has or that is still free. However much the other
// tenants store, some space therefore remains for a tenant that has stored little.
func (rep *Replica) Allowance(tenant string) (a Allowance) {
	room, known := rep.room()
	sole := false
	rep.Machine.View(func(s *fsm.State) {
		a.Space, a.LimitBytes = s.SpaceOf(tenant, rep.Now().UnixMilli(), rep.KeepWitnesses), s.LimitsOf(tenant).StoredBytes
		a.Witnesses, sole = a.Witnesses+rep.strayBytes(s, tenant), s.SoleTenant(tenant)
	})
	if a.Default = a.LimitBytes == 0; a.Default && known {
		share := defaultShare
		if sole {
			share = soleTenantShare
		}
		a.LimitBytes = max(uint64(share*float64(a.Total()+room)), 1)
	}
	return a
}

// room returns the bytes that new work may take, or false if nothing is known to limit them.
func (rep *Replica) room() (bytes uint64, known bool) {
	bytes = math.MaxInt64
	if disk, err := rep.Data.Space(); err == nil && disk.TotalBytes != 0 {
		bytes, known = disk.FreeBytes-min(disk.KeptBytes, disk.FreeBytes), true
	}
	if u := rep.Artifacts.Usage(); u.QuotaBytes < noQuotaBytes {
		bytes, known = min(bytes, uint64(max(u.QuotaBytes-u.HeldBytes-u.ReservedBytes, 0))), true
	}
	return bytes - min(rep.reserved(), bytes), known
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

// Reserve refuses bytes that would take a tenant beyond its limit. Otherwise they count for the tenant until done
// is called, which must be after the command that refers to them was applied or has failed.
func (rep *Replica) Reserve(tenant string, bytes uint64) (done func(), err error) {
	if room, known := rep.room(); known && bytes > room {
		return nil, rep.DiskError(fmt.Errorf("%w: %s are requested, but only %s are neither in use nor reserved for accepted jobs",
			store.ErrDiskFull, mebibytes(bytes), mebibytes(room)))
	}
	in := &rep.arrivals
	in.mu.Lock()
	defer in.mu.Unlock()
	if a := rep.Allowance(tenant); a.LimitBytes != 0 && a.Total()+in.byTenant[tenant]+bytes > a.LimitBytes {
		return nil, fault.New(fault.CodeStorageQuota,
			"tenant %s may store %s, and needs %s more; it has %s of witnesses, %s of proofs and %s of circuits, and %s are reserved for its jobs",
			tenant, mebibytes(a.LimitBytes), mebibytes(bytes), mebibytes(a.Witnesses), mebibytes(a.Proofs), mebibytes(a.Circuits),
			mebibytes(a.Reserved+in.byTenant[tenant])).After(30 * time.Second)
	}
	if in.byTenant == nil {
		in.byTenant = map[string]uint64{}
	}
	in.byTenant[tenant] += bytes
	return func() {
		in.mu.Lock()
		defer in.mu.Unlock()
		if in.byTenant[tenant] -= bytes; in.byTenant[tenant] == 0 {
			delete(in.byTenant, tenant)
		}
	}, nil
}

func mebibytes(bytes uint64) string { return fmt.Sprintf("%.1f MiB", float64(bytes)/(1<<20)) }
