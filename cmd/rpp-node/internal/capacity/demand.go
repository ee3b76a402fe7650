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

// demand is a load that has been converted into the scheduler's jobs. All runs share it, so no run may change it.
//
// The number of a job kind is its index in jobKinds. The times of a model have the same order.
type demand struct {
	span     time.Duration
	jobKinds []jobKind
	arrivals []arrival
	// attachedBytes holds the size of the largest attached traces of each job kind, or 0 if its jobs have none.
	attachedBytes []uint64
}

type arrival struct {
	at time.Duration
	*request
}

type request struct {
	job     scheduler.Job // Each run fills in the ID and the time of acceptance.
	more    bool
	jobKind int
}

func demandOf(r *load.Recording) (*demand, error) {
	if len(r.Jobs) == 0 {
		return nil, refuse("the load contains no jobs: choose a longer period")
	}
	d, numbers := &demand{span: r.Span()}, map[jobKind]int{}
	var ofFamily []load.RecordedSplitProfile // It has one entry for each job kind.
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

// withoutHopeless removes the jobs of each job kind that the cluster has never released, if hasTime finds no usable
// time for it or the load has too many job kinds. Any tenant can submit an absurd job, and the refusal of that job must
// not make the recording impossible to simulate.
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

// blocksMax limits the number of blocks in a resampled load. The blocks of a day are then an hour long, so they
// preserve the bursts of a busy hour.
const blocksMax = 24

// resampled returns another sequence of arrivals that the same callers could have produced. It is a circular block
// bootstrap: each block is copied from a random position of the load, whose end wraps around to its beginning. Copying
// blocks instead of single jobs keeps the bursts that cause queues.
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
