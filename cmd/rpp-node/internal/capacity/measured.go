package capacity

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strconv"
	"strings"

	"rpp-node/cluster/monitor/load"
)

// enough proofs speak for themselves; fewer borrow from what is like them.
const enough = 10

// jobKind is what a proof's time depends on.
type jobKind struct {
	key   string
	cells uint64
}

func jobKindOf(j *load.Job) jobKind { return jobKind{j.Key, j.Cells} }

// parts are family, variant, profile and hash.
func (s jobKind) parts() (p [4]string) {
	copy(p[:], strings.SplitN(s.key, "/", len(p)))
	return p
}

// splitVersion separates a variant from the suffix that keys have from circuit version 2 on. Without one the version is 0.
func splitVersion(variant string) (name string, version int) {
	if i := strings.LastIndex(variant, "-v"); i >= 0 {
		if n, err := strconv.Atoi(variant[i+len("-v"):]); err == nil && n > 0 {
			return variant[:i], n
		}
	}
	return variant, 0
}

// matching is the shape whose proofs give the time of s. That is s itself if it was recorded. Otherwise a key
// without a version suffix matches the latest recorded version of its variant.
func (d recorded) matching(s jobKind) jobKind {
	if len(d.proofs[s].best()) > 0 {
		return s
	}
	best, latest := s, 0
	for other := range d.proofs {
		p, version := other.parts(), 0
		if p[1], version = splitVersion(p[1]); p == s.parts() && version > 0 && (version > latest || version == latest && other.cells > best.cells) {
			best, latest = other, version
		}
	}
	return best
}

// calibratedName names the rate of the variant of s, by the same rule. It is empty if there is none.
func (d recorded) calibratedName(s jobKind) (best string) {
	p := s.parts()
	own, latest := p[0]+"/"+p[1], 0
	if d.cellTime(own) > 0 {
		return own
	}
	for name := range d.cellTimes {
		if base, version := splitVersion(name); base == own && version > latest {
			best, latest = name, version
		}
	}
	return best
}

// withoutVersion is the parts of the key, without the variant's version suffix.
func (s jobKind) withoutVersion() [4]string {
	p := s.parts()
	p[1], _ = splitVersion(p[1])
	return p
}

// proofs are the seconds that proofs took, or would have taken whole.
type proofs struct{ whole, split []float64 }

// best leaves out what rests on the scheduler's model of a split, if it can.
func (p proofs) best() []float64 {
	if len(p.whole) >= enough {
		return p.whole
	}
	return slices.Concat(p.whole, p.split)
}

// delays are what a job spends around its proof.
type delays struct{ commit, transit, release load.MS }

// measured is what a recording says about speed.
type measured struct {
	devices []recorded // by name and kind
	kinds   map[string]recorded
	delays  []delays
	// downloadBytes is the mean size of the stored traces whose download the delays include.
	downloadBytes uint64
	// feedBits is the median speed of the recorded feeds in bits a second, or 0 if no feed was large enough to show it.
	feedBits float64
	last     load.Fleet       // that had devices
	untimed  map[jobKind]bool // the jobs with a proof whose duration says nothing about a whole proof
}

// recorded is a device while it was of one kind.
type recorded struct {
	load.Device
	proofs map[jobKind]proofs
	// cellTimes are the seconds for one cell by the name of a calibrated rate, from each device of a pool.
	cellTimes  map[string][]float64
	relayTimes []float64 // from each device of a pool that has one; see scheduler.Host.RelayTime
	floored    bool      // A rate was recorded as schedulerFloor.
}

func newRecorded(d load.Device) recorded {
	d, relayTime := d.CutRelayTime()
	r := recorded{Device: d, proofs: map[jobKind]proofs{}, cellTimes: map[string][]float64{}}
	if relayTime > 0 {
		r.relayTimes = []float64{relayTime}
	}
	for name, rate := range d.Rates {
		if rate == schedulerFloor {
			r.floored = true
		} else if rate > 0 {
			r.cellTimes[name] = []float64{1 / rate}
		}
	}
	return r
}

// KindOf names devices that should be alike, whichever GPU of their machine they are.
func KindOf(d load.Device) string {
	kernels, _, _ := strings.Cut(d.Kernels, ":")
	return fmt.Sprintf("%s-%dt", kernels, d.Threads)
}

// closeness says whether a name is the device's own (3), its worker's (2), its kind's (1), or none.
func closeness(name string, d load.Device) int {
	worker, _, _ := strings.Cut(d.Name, "/")
	return 1 + slices.Index([]string{folded(KindOf(d)), folded(worker), folded(d.Name)}, folded(name))
}

// identity tells a device from itself with other kernels or threads.
func identity(d load.Device) string { return d.Name + " " + KindOf(d) }

// eachAttempt goes through the attempts of the devices that a fleet names, each with its device as it
// was when the job ended.
func eachAttempt(r *load.Recording, do func(*load.Job, load.Attempt, load.Device)) {
	type change struct {
		atMS int64
		to   load.Device
	}
	lives := map[string][]change{}
	for _, f := range r.Fleets {
		for _, d := range f.Devices {
			if l := lives[d.Name]; len(l) == 0 || KindOf(l[len(l)-1].to) != KindOf(d) {
				lives[d.Name] = append(l, change{f.AtMS, d})
			}
		}
	}
	for i := range r.Jobs {
		j := &r.Jobs[i]
		for _, a := range j.Attempts {
			if l := lives[a.Device]; len(l) > 0 {
				later := sort.Search(len(l), func(i int) bool { return l[i].atMS > j.AtMS+int64(j.Retried+j.Latency) })
				do(j, a, l[max(later-1, 0)].to)
			}
		}
	}
}

func measure(r *load.Recording) *measured {
	m := &measured{kinds: map[string]recorded{}, untimed: map[jobKind]bool{}}
	seen := map[string]recorded{}
	for _, f := range r.Fleets {
		for _, d := range f.Devices {
			seen[identity(d)], m.last = newRecorded(d), f
		}
	}
	eachAttempt(r, func(j *load.Job, a load.Attempt, d load.Device) {
		if a.Outcome == load.Proved && a.Share == 0 {
			m.untimed[jobKindOf(j)] = true
		}
		if a.Outcome != load.Proved || a.Share == 0 || a.Wall < 0.001 {
			return
		}
		own := seen[identity(d)].proofs
		p, took := own[jobKindOf(j)], a.Wall.Duration().Seconds()/a.Share
		if a.Share == 1 {
			p.whole = append(p.whole, took)
		} else {
			p.split = append(p.split, took)
		}
		own[jobKindOf(j)] = p
	})
	for _, id := range slices.Sorted(maps.Keys(seen)) {
		kind := KindOf(seen[id].Device)
		m.devices, m.kinds[kind] = append(m.devices, seen[id]), m.kinds[kind].plus(seen[id])
	}
	m.feedBits = medianFeedBits(r)
	m.measureDelays(r)
	return m
}

// measureDelays records the delays of the released jobs. It needs feedBits.
func (m *measured) measureDelays(r *load.Recording) {
	var transit load.MS // a job that queued on its device has that of the one before
	var storedBytes float64
	for _, j := range r.Jobs {
		for _, a := range j.Attempts {
			// The simulation adds each job's own feed, so a feed must not count as a delay of all jobs.
			if a.Transit > 0 && feedBitsOf(&j, a) == 0 {
				smallFeed := feed{j.Split.AttachedBytes, m.callerBits(0)}
				transit = max(a.Transit-load.MS(1000*smallFeed.seconds()), 0)
			}
		}
		if j.Outcome == load.Released {
			m.delays = append(m.delays, delays{j.Commit, transit, j.Release})
			storedBytes += float64(j.Split.StoredBytes)
		}
	}
	m.downloadBytes = uint64(storedBytes / float64(max(len(m.delays), 1)))
}

// plus pools devices, beginning with the zero one. A pool has the least memory of them.
func (d recorded) plus(other recorded) recorded {
	if d.proofs == nil {
		d = recorded{Device: other.Device, proofs: map[jobKind]proofs{}, cellTimes: map[string][]float64{}}
	}
	d.floored = d.floored || other.floored
	d.relayTimes = slices.Concat(d.relayTimes, other.relayTimes)
	for name, times := range other.cellTimes {
		d.cellTimes[name] = append(d.cellTimes[name], times...)
	}
	d.MemoryBytes, d.SharesCores = min(d.MemoryBytes, other.MemoryBytes), d.SharesCores || other.SharesCores
	for s, p := range other.proofs {
		d.proofs[s] = proofs{append(d.proofs[s].whole, p.whole...), append(d.proofs[s].split, p.split...)}
	}
	return d
}

// named pools the devices of a kind, of a worker, or one.
func (m *measured) named(name string) (pool recorded, found bool) {
	for _, d := range m.devices {
		if closeness(name, d.Device) > 0 {
			pool, found = pool.plus(d), true
		}
	}
	return pool, found
}

// kindNames lists the recorded kinds for a message.
func (m *measured) kindNames() string {
	return cmp.Or(strings.Join(slices.Sorted(maps.Keys(m.kinds)), ", "), "none")
}

// fleet is the last one that was recorded.
func (m *measured) fleet() *Fleet {
	f, counts := &Fleet{}, map[string]int{}
	for _, d := range m.last.Devices {
		counts[KindOf(d)]++
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		f.Kinds = append(f.Kinds, Kind{Name: name, Count: counts[name]})
	}
	return f
}
