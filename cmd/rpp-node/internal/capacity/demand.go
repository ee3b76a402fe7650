package capacity

import (
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"strconv"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/scheduler"
)

// demand is a load as runs take it.
type demand struct {
	span     time.Duration
	jobKinds []jobKind
	arrivals []arrival
	// attachedBytes has the size of the attached traces for each shape, or 0 if the jobs of the shape have none.
	attachedBytes []uint64
}

type arrival struct {
	at time.Duration
	*request
}

type request struct {
	job     scheduler.Job // without name and time
	more    bool
	jobKind int
}

func demandOf(r *load.Recording) (*demand, error) {
	if len(r.Jobs) == 0 {
		return nil, refuse("the load contains no jobs: choose a longer period")
	}
	d, numbers := &demand{span: r.Span()}, map[jobKind]int{}
	var ofFamily []load.RecordedSplitProfile // by number
	for _, j := range r.Jobs {
		s := jobKindOf(&j)
		if _, known := numbers[s]; !known {
			if len(d.jobKinds) == jobKindsMax {
				return nil, refuse("the load has more than %d different combinations of key and cell count", jobKindsMax)
			}
			numbers[s], d.jobKinds = len(d.jobKinds), append(d.jobKinds, s)
			ofFamily = append(ofFamily, familySplitProfile(s))
			d.attachedBytes = append(d.attachedBytes, 0)
		}
		d.attachedBytes[numbers[s]] = max(d.attachedBytes[numbers[s]], j.Split.AttachedBytes)
		if j.Split.Profile == (load.RecordedSplitProfile{}) {
			j.Split.Profile = ofFamily[numbers[s]]
		}
		d.arrivals = append(d.arrivals, arrival{r.Offset(j.AtMS), &request{more: j.More, jobKind: numbers[s], job: schedulerJob(&j)}})
	}
	return d, nil
}

// withoutHopeless leaves out the jobs of each shape that the cluster has never released, if hasTime finds no usable time
// for that shape or the load has too many shapes. Any tenant can have an absurd job refused, which must not end a simulation.
func withoutHopeless(r *load.Recording, hasTime func(jobKind) bool) (rest *load.Recording, omitted int) {
	keep := map[jobKind]bool{}
	for _, j := range r.Jobs {
		if j.Outcome == "" || j.Outcome == load.Released {
			keep[jobKindOf(&j)] = true
		}
	}
	kept := len(keep)
	jobs := slices.DeleteFunc(slices.Clone(r.Jobs), func(j load.Job) bool {
		s := jobKindOf(&j)
		if _, decided := keep[s]; !decided {
			keep[s] = kept < jobKindsMax && hasTime(s)
			if keep[s] {
				kept++
			}
		}
		return !keep[s]
	})
	if len(jobs) == 0 { // The caller's error then names the cause.
		return r, 0
	}
	rest = new(*r)
	rest.Jobs = jobs
	return rest, len(r.Jobs) - len(jobs)
}

func schedulerJob(j *load.Job) scheduler.Job {
	class, _ := scheduler.ClassNamed(j.Class)
	job := scheduler.Job{Tenant: strconv.Itoa(int(j.Tenant)), RateKey: j.Key, Class: class, Cells: j.Cells, MemoryBytes: j.MemoryBytes}
	j.Split.Describe(&job)
	job.Plans = familyPlans(jobKindOf(j))
	return job
}

// blocksMax keeps blocks long: the busy hour of a day stays in one piece.
const blocksMax = 24

// resampled is how the load might have come as well: blocks of it, each from anywhere in it, with
// its end joined to its beginning.
func (d *demand) resampled(random *rand.Rand) []arrival {
	n := len(d.arrivals)
	blocks := time.Duration(min(math.Ceil(math.Sqrt(float64(n))), blocksMax))
	length, out := d.span/blocks, make([]arrival, 0, n)
	for b := range blocks {
		from := time.Duration(random.Int64N(int64(d.span)))
		for i := sort.Search(n, func(i int) bool { return d.arrivals[i].at >= from }); ; i++ {
			a := d.arrivals[i%n]
			into := a.at + time.Duration(i/n)*d.span - from
			if into >= length {
				break
			}
			out = append(out, arrival{b*length + into, a.request})
		}
	}
	return out
}
