package replica

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// Inventory lists the artifacts that the replicated state refers to and this voter lacks. It does no I/O.
// The zero value is ready, and all methods may be called concurrently.
type Inventory struct {
	mu      sync.Mutex // guards all fields
	gaps    map[owner]*gap
	serial  uint64 // of the newest gap
	scanned bool   // the whole state has been compared with the store at least once
	stale   bool   // an artifact may have vanished from the store since then
}

// owner is the job that needs an artifact, or the digest of an artifact that belongs to no job.
type owner struct {
	job    fsm.JobID
	shared fsm.Digest
}

// need is an artifact that the state has referred to since a certain time.
type need struct {
	kind   artifact.Kind
	digest fsm.Digest
	since  time.Time
}

// gap is a need that the store does not meet.
type gap struct {
	need
	serial  uint64
	outlook outlook
	tried   time.Time // the end of the latest download that failed
}

// outlook is what the latest download has shown about a gap.
type outlook uint8

const (
	copying     outlook = iota
	unavailable         // only a voter that does not answer can have the artifact
	absent              // no voter has the artifact
)

// Shortfall counts the artifacts that a voter lacks. A key is never unavailable or lost, because every node can derive it.
type Shortfall struct {
	Missing     int // another voter may have them
	Overdue     int // those of Missing that are not new
	Unavailable int // those of Missing that only a voter that does not answer can have
	Lost        int // no voter has them
}

// Scanned reports whether the voter has looked for missing artifacts since its start.
func (inv *Inventory) Scanned() bool {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	return inv.scanned
}

// Shortfall counts all gaps.
func (inv *Inventory) Shortfall(now time.Time) Shortfall { return inv.shortfallUpTo(inv.newest(), now) }

func (inv *Inventory) newest() uint64 {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	return inv.serial
}

// shortfallUpTo leaves out the gaps after a serial number, because a busy cluster always has new artifacts.
func (inv *Inventory) shortfallUpTo(serial uint64, now time.Time) (s Shortfall) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	for _, g := range inv.gaps {
		if g.serial > serial {
			continue
		}
		if g.outlook == absent {
			if g.kind != artifact.Key {
				s.Lost++
			}
			continue
		}
		s.Missing++
		if g.outlook == unavailable && g.kind != artifact.Key {
			s.Unavailable++
		}
		if now.Sub(g.since).Abs() >= overdueAfter {
			s.Overdue++
		}
	}
	return s
}

// LostJobs returns the sorted IDs of the jobs whose artifact of that kind no voter has.
func (inv *Inventory) LostJobs(kind artifact.Kind) (jobs []fsm.JobID) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	for o, g := range inv.gaps {
		if g.outlook == absent && g.kind == kind && !o.isShared() {
			jobs = append(jobs, o.job)
		}
	}
	slices.SortFunc(jobs, func(a, b fsm.JobID) int { return bytes.Compare(a[:], b[:]) })
	return jobs
}

// isAbsent reports whether no voter had a key or the blob of a circuit at the latest attempt to fetch it.
func (inv *Inventory) isAbsent(shared fsm.Digest) bool {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	g := inv.gaps[owner{shared: shared}]
	return g != nil && g.outlook == absent
}

func (o owner) isShared() bool { return o.shared != fsm.Digest{} }

// setAll replaces all gaps.
func (inv *Inventory) setAll(unmet map[owner]need) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	maps.DeleteFunc(inv.gaps, func(o owner, g *gap) bool { return unmet[o].digest != g.digest })
	inv.add(unmet)
	inv.scanned = true
}

// setShared replaces the gaps of keys and circuits.
func (inv *Inventory) setShared(unmet map[owner]need) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	maps.DeleteFunc(inv.gaps, func(o owner, g *gap) bool { return o.isShared() && unmet[o].digest != g.digest })
	inv.add(unmet)
}

// setOne replaces the gap of one owner.
func (inv *Inventory) setOne(o owner, unmet map[owner]need) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	if g := inv.gaps[o]; g != nil && unmet[o].digest != g.digest {
		delete(inv.gaps, o)
	}
	inv.add(unmet)
}

// add keeps the gaps that are already known. The caller holds mu.
func (inv *Inventory) add(unmet map[owner]need) {
	if inv.gaps == nil {
		inv.gaps = map[owner]*gap{}
	}
	for o, n := range unmet {
		if inv.gaps[o] == nil {
			inv.serial++
			inv.gaps[o] = &gap{need: n, serial: inv.serial}
		}
	}
}

// reconsider forgets the results of all downloads, because a restore may have brought files back.
func (inv *Inventory) reconsider() {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	for _, g := range inv.gaps {
		g.outlook, g.tried = copying, time.Time{}
	}
}

// suspect asks for a new scan, unless the artifact is already known to be missing.
func (inv *Inventory) suspect(digest fsm.Digest) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	for _, g := range inv.gaps {
		if g.digest == digest {
			return
		}
	}
	inv.stale = true
}

// swapStale sets whether a new scan is needed, and returns the previous value.
func (inv *Inventory) swapStale(stale bool) (previous bool) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	previous, inv.stale = inv.stale, stale
	return previous
}

// due returns up to repairBatch gaps for which a download should begin. New gaps come first, and only a few absent
// artifacts are tried again in one batch, so that a large loss does not hold the repair up.
func (inv *Inventory) due(now time.Time) map[owner]need {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	batch := map[owner]need{}
	fill := func(limit int, wanted func(*gap) bool) {
		for o, g := range inv.gaps {
			if len(batch) >= limit {
				return
			}
			if wanted(g) {
				batch[o] = g.need
			}
		}
	}
	fill(repairBatch, func(g *gap) bool { return g.tried.IsZero() })
	fill(repairBatch, func(g *gap) bool { return g.outlook != absent && now.Sub(g.tried).Abs() >= repairPause/2 })
	fill(lostBatch, func(g *gap) bool { return now.Sub(g.tried).Abs() >= lostPause })
	return batch
}

// record notes the result of a download, and reports whether it shows for the first time that no voter has the artifact.
// Such an artifact stays absent while a voter is down, because that voter has already said that it lacks the artifact.
func (inv *Inventory) record(o owner, digest fsm.Digest, err error, now time.Time) (newlyAbsent bool) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	g := inv.gaps[o]
	if g == nil || g.digest != digest {
		return false
	}
	g.tried = now
	switch {
	case err == nil:
		delete(inv.gaps, o)
	case errors.Is(err, errAbsent):
		newlyAbsent = g.outlook != absent
		g.outlook = absent
	case !errors.Is(err, errUnavailable):
		g.outlook = copying
	case g.outlook != absent:
		g.outlook = unavailable
	}
	return newlyAbsent
}
