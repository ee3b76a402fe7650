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

// enough is the smallest sample that is trusted on its own. A smaller sample of whole proofs is supplemented, with
// split proofs or with the proofs of similar devices.
const enough = 10

// jobKind holds everything about a job on which its proving time depends. Jobs of one job kind share a timing.
type jobKind struct {
	key   string
	cells uint64
}

func jobKindOf(j *load.Job) jobKind { return jobKind{j.Key, j.Cells} }

// parts splits the key into the family, the variant, the profile and the hash. Missing parts are empty.
func (s jobKind) parts() (p [4]string) {
	copy(p[:], strings.SplitN(s.key, "/", len(p)))
	return p
}

// splitVersion separates a variant's name from the suffix "-vN", which keys have from circuit version 2 on. The version
// is 0 if there is no suffix.
func splitVersion(variant string) (name string, version int) {
	if i := strings.LastIndex(variant, "-v"); i >= 0 {
		if n, err := strconv.Atoi(variant[i+len("-v"):]); err == nil && n > 0 {
			return variant[:i], n
		}
	}
	return variant, 0
}

// matching returns the job kind whose proofs give the time of s. That is s itself if it was recorded. Otherwise a key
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

// calibratedName returns the name of the calibrated rate for the variant of s, or "" if there is none. It chooses among
// versions as matching does.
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

// withoutVersion returns the parts of the key, without the variant's version suffix.
func (s jobKind) withoutVersion() [4]string {
	p := s.parts()
	p[1], _ = splitVersion(p[1])
	return p
}

// proofs holds the proving times of one job kind, in seconds. The time of a split proof has been converted to the time
// that one device would have needed.
type proofs struct{ whole, split []float64 }

// best returns the most reliable times. The converted times depend on the scheduler's model of a split, so they are
// included only if there are too few whole proofs.
func (p proofs) best() []float64 {
	if len(p.whole) >= enough {
		return p.whole
	}
	return slices.Concat(p.whole, p.split)
}

// delays holds the times that a job spends outside its proof: in the commit of its submission, in the messages to and
// from its worker, and in its release.
type delays struct{ commit, transit, release load.MS }

// measured holds everything that a recording shows about the speed of the devices and of the cluster around them.
type measured struct {
	devices []recorded // They are sorted by identity.
	kinds   map[string]recorded
	delays  []delays
	// downloadBytes is the mean size of the stored traces whose download the delays include.
	downloadBytes uint64
	// feedBits is the median speed of the recorded feeds in bits a second, or 0 if no feed was large enough to show it.
	feedBits float64
	last     load.Fleet       // This is the last recorded fleet that had any devices.
	untimed  map[jobKind]bool // These job kinds have a proof from which no whole time follows.
}

// recorded holds the measurements of one device, or of a pool of devices (see plus). A device whose kind has changed
// during the recording has a separate value for each kind.
type recorded struct {
	load.Device
	proofs map[jobKind]proofs
	// cellTimes maps the name of each calibrated rate to the seconds for one cell, with one value for each device.
	cellTimes  map[string][]float64
	relayTimes []float64 // Each device that has a costmodel.Host.RelayTime contributes one value.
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

// KindOf returns the name of a device's kind, which consists of its kernels and its threads. It omits the number of a
// GPU, so that all GPUs of a machine have one kind.
func KindOf(d load.Device) string {
	kernels, _, _ := strings.Cut(d.Kernels, ":")
	return fmt.Sprintf("%s-%dt", kernels, d.Threads)
}

// closeness rates how specifically a name identifies a device. It returns 3 for the device's own name, 2 for its
// worker's name, 1 for its kind, and 0 for any other name.
func closeness(name string, d load.Device) int {
	worker, _, _ := strings.Cut(d.Name, "/")
	return 1 + slices.Index([]string{folded(KindOf(d)), folded(worker), folded(d.Name)}, folded(name))
}

// identity returns the key under which a device's measurements are kept. It includes the kind, because a device that
// restarts with other kernels or threads has another speed.
func identity(d load.Device) string { return d.Name + " " + KindOf(d) }

// eachAttempt calls do for each attempt whose device appears in a recorded fleet. It passes the device as it was when
// the job ended.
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
	// A job that queued on its device has no transit time of its own, so it takes that of the previous job.
	var transit load.MS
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

// plus adds a device to a pool, and returns the pool. It changes the maps of d, so a pool must begin as the zero value,
// not as a recorded device. A pool has the memory of its smallest device.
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

// named returns the pool of all devices that match a name, which may be that of a kind, a worker or one device.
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

// fleet returns the kinds and counts of the last recorded fleet.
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
