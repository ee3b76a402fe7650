package capacity

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cmd/rpp-node/internal/callercost"
	"rpp-node/scheduler"
)

// Sizing says how many idle workers make one proof within a latency. If no number does, Wanted is nil.
type Sizing struct {
	Target     float64      `json:"target_ms"`
	Wanted     Devices      `json:"wanted"`
	Computed   bool         `json:"computed"` // It is always true, because the figures come from a model.
	WorkerLink float64      `json:"worker_link_bits_per_second"`
	Kinds      []KindSizing `json:"kinds"`
	Times      []Time       `json:"times"`
	Notes      []string     `json:"notes"`
	Circuit    *Circuit     `json:"circuit"`
	// Assumptions are the notes that a short answer may leave out.
	Assumptions []string `json:"-"`
	// Seeds is the number of runs from which the delays by losses come, or 0 if no kind has losses.
	Seeds int `json:"seeds,omitempty"`
}

// KindSizing is the answer for a cluster whose workers each have one device of a kind.
// Assumed is set if the time of the whole proof on one such device was not measured.
type KindSizing struct {
	Kind    string `json:"kind"`
	Assumed bool   `json:"assumed"`
	// Least is the least number of workers that meets the target. If it is 0, Obstacle says why.
	Least       int        `json:"least_workers"`
	CostPerHour float64    `json:"cost_per_hour"`
	Obstacle    Obstacle   `json:"obstacle,omitempty"`
	Points      []OneProof `json:"points"`
	// Needed is the least number of workers that have the memory for the job. If it is 0, Lack says why.
	Needed int    `json:"needed_workers"`
	Lack   string `json:"lack,omitempty"`
	// Losses is nil if the kind's workers are never taken away.
	Losses *KindLosses `json:"losses,omitempty"`
}

// OneProof predicts how an idle cluster with a given number of workers proves the job.
type OneProof struct {
	Workers int `json:"workers"`
	// Used is the number of workers that the scheduler chooses, or 0 if the job does not fit.
	Used        int    `json:"used"`
	Shards      int    `json:"shards"`
	MostShards  int    `json:"shards_per_worker"`
	MemoryBytes uint64 `json:"memory_bytes_per_worker"`
	// Frugal says that one worker begins the proof in frugal mode, and that any others join it.
	Frugal bool `json:"frugal"`
	// Latency is 0 if the job does not fit. It includes the time on the network, of which the feed is a part.
	Latency float64 `json:"latency_ms"`
	Network float64 `json:"network_ms"`
	Meets   bool    `json:"meets"`
	// Losses is nil if no worker can be taken away, or if the job does not fit. Otherwise its P95 decides Meets.
	Losses *ProofLosses `json:"losses,omitempty"`
	// Caller adds the costs of the program that asks for the proof to Latency, for each set-up. It is empty if the job
	// does not fit.
	Caller []callercost.Figures `json:"caller,omitempty"`
}

// Obstacle is the reason why no number of workers of a kind meets the target.
type Obstacle string

// The obstacles, in the order in which they are looked for. A job that no group holds has Memory in any case.
const (
	KindMax      Obstacle = "max"           // More workers than the kind's max would meet the target.
	LostWorkers  Obstacle = "losses"        // Workers that are never taken away would meet the target.
	NoSplits     Obstacle = "no_splits"     // The kind takes no part in splits.
	StaysWhole   Obstacle = "stays_whole"   // The job has no split profile, or too few cells for a split.
	SplitMax     Obstacle = "split_max"     // A group above the cluster's limit would meet the target.
	Memory       Obstacle = "memory"        // No group has enough memory for the job.
	Network      Obstacle = "network"       // Faster links would meet the target.
	RepeatedWork Obstacle = "repeated_work" // Further workers would mostly repeat the work of others.
	LargestGroup Obstacle = "largest_group" // Only a group above scheduler.ParticipantsMax might meet the target.
)

// idleCluster is a cluster whose workers are all of one kind, and which has only one job. The job never queues, so its
// latency can be computed without a simulation.
type idleCluster struct {
	model  *model
	time   timing
	job    scheduler.Job
	limits load.Limits
	delay  float64 // The delay, the target and all results are in milliseconds.
	target float64
}

// Size computes how many idle workers make one proof of q.Circuit within the target. It ignores the load. If several
// kinds meet the target, it chooses the cheapest, and among those the kind that needs the fewest workers.
func Size(q Question, targetMS float64) (*Sizing, error) {
	s := &study{Question: q}
	return s.size(targetMS, func(int, *OneProof, float64) {})
}

// size implements Size. It passes each computed answer to revise before it compares the answers, so that SizeWithLosses
// can add its delays.
func (s *study) size(targetMS float64, revise func(kind int, p *OneProof, targetMS float64)) (*Sizing, error) {
	q := &s.Question
	s.measured = measure(q.Rates)
	job := q.Circuit.Job()
	if err := s.settleKinds([]jobKind{jobKindOf(job)}); err != nil {
		return nil, err
	}
	limits := s.limits()
	out := &Sizing{Target: targetMS, Computed: true, WorkerLink: 8 * limits.SplitBytes, Circuit: q.Circuit}
	out.Assumptions = s.sizingAssumptions(jobKindOf(job))
	out.Notes = append([]string{}, slices.Concat(out.Assumptions, s.sizingWarnings(jobKindOf(job)))...)
	var chosen *KindSizing
	for i, k := range s.Fleet.Kinds {
		m := s.models[i]
		c := idleCluster{model: m, time: m.times[0], job: schedulerJob(job), limits: limits, delay: s.measured.meanDelay(), target: targetMS}
		q.Circuit.complete(&c.job)
		points := c.points()
		for n := range points {
			p := &points[n]
			revise(i, p, targetMS)
			if p.Used > 0 {
				p.Caller = q.Circuit.callerOf(m, c.time, p.Used, p.Latency)
			}
		}
		answer := c.size(&k, points)
		answer.Losses = s.lossesOf(&k)
		if answer.Least > 0 && (chosen == nil || cmp.Or(cmp.Compare(answer.CostPerHour, chosen.CostPerHour), answer.Least-chosen.Least) < 0) {
			chosen, out.Wanted = &answer, Devices{k.Name: answer.Least}
		}
		out.Kinds, out.Times = append(out.Kinds, answer), append(out.Times, c.time.shown(k.Name, jobKindOf(job), s.labels))
	}
	return out, nil
}

func (s *study) sizingAssumptions(job jobKind) []string {
	notes := s.assumptions([]jobKind{job})
	if s.WorkerLink == 0 {
		notes = append(notes, "The speed between workers is assumed: state it with --worker-link.")
	}
	if text := s.Circuit.omission(); text != "" {
		notes = append(notes, text)
	}
	return notes
}

// sizingWarnings returns the notes that even a short answer has.
func (s *study) sizingWarnings(job jobKind) []string {
	notes := append(s.linkNotes(), s.feedNotes([]jobKind{job})...)
	priced := slices.ContainsFunc(s.Fleet.Kinds, func(k Kind) bool { return k.Price > 0 })
	for i, k := range s.Fleet.Kinds {
		if s.models[i].memory == math.MaxInt64 {
			notes = append(notes, fmt.Sprintf("The memory of kind %s is not known, so the job is assumed to fit. Set memory in a file for --prices.", k.Name))
		}
		if priced && k.Price == 0 {
			notes = append(notes, fmt.Sprintf("Kind %s has no price, so it counts as free.", k.Name))
		}
	}
	return notes
}

// meanDelay returns the mean time that a job spends outside its proof, in milliseconds.
func (m *measured) meanDelay() float64 {
	var sum load.MS
	for _, d := range m.delays {
		sum += d.commit + d.transit + d.release
	}
	return ratio(float64(sum), float64(len(m.delays)))
}

func (c idleCluster) size(k *Kind, points []OneProof) KindSizing {
	need := c.model.need(c.limits, c.job)
	out := KindSizing{Kind: k.Name, Assumed: c.time.assumed(), Points: points, Needed: need.Workers, Lack: need.Reason}
	switch least := leastOf(out.Points); {
	case least == 0 && leastOf(c.points()) > 0:
		out.Obstacle = LostWorkers
	case least == 0:
		out.Obstacle = c.obstacle(need)
	case least > k.most():
		out.Obstacle = KindMax
	default:
		out.Least, out.CostPerHour = least, k.cost(least)
	}
	return out
}

func (c idleCluster) points() (list []OneProof) {
	for n := range scheduler.ParticipantsMax {
		list = append(list, c.with(n+1))
	}
	return list
}

// leastOf returns the least number of workers that meets the target, or 0 if no number does.
func leastOf(points []OneProof) int {
	return 1 + slices.IndexFunc(points, func(p OneProof) bool { return p.Meets })
}

// wholeMS returns the 95th percentile of the time that one device needs for the whole proof.
func (c idleCluster) wholeMS() float64 { return 1000 * c.time.draw(0.95, 0) }

// config returns the scheduler's configuration for a cluster whose devices all have this model.
func (m *model) config(limits load.Limits) scheduler.Config {
	config := limits.Config()
	if !m.splits {
		config.SplitMax = 1
	}
	return config
}

// need asks the scheduler how many devices of this model the job needs, so that the planner and a real cluster agree.
func (m *model) need(limits load.Limits, job scheduler.Job) scheduler.Need {
	n := scheduler.NeedOn(m.config(limits), job, m.offer("", nil))
	if !m.splits && n.Obstacles == scheduler.SplitMax {
		n.Obstacles, n.Reason = scheduler.NoSplits, "the job fits no single device, and this kind takes no part in splits"
	}
	return n
}

func (c idleCluster) with(workers int) OneProof {
	f, fits := scheduler.ForecastOn(c.model.config(c.limits), c.job, c.model.offer("", []jobKind{{c.job.RateKey, c.job.Cells}}), c.model.relayTime, workers)
	p := OneProof{Workers: workers, Used: f.Devices, Shards: f.Shards, MostShards: f.MostShards, MemoryBytes: f.MemoryBytes, Frugal: f.Frugal}
	if fits {
		relayRate := c.model.host(c.job.Cells, c.time.mean).RelayRate(c.limits.SplitBytes)
		fed := f.Devices
		if f.Frugal { // The other devices join later.
			fed = 1
		}
		p.Network = 1000 * (f.Wire.Seconds() + c.time.feedTo(fed, &c.job, relayRate))
		p.Latency = c.delay + p.Network + f.Computing*c.wholeMS()
		p.Meets = p.Latency <= c.target
	}
	return p
}

// obstacle finds the reason why no number of workers meets the target. It lifts one restriction after another, and
// blames the restriction whose removal lets the cluster meet the target.
func (c idleCluster) obstacle(need scheduler.Need) Obstacle {
	const instantLink = 1e15 // At this many bytes per second, a transfer takes no time.
	h := c.job.SplitProfile
	switch {
	case need.Obstacles == scheduler.TooLittleMemory:
		return Memory
	case !c.model.splits:
		return NoSplits
	case !h.Valid() || c.job.Cells < c.limits.SplitCells && need.Devices == 1:
		return StaysWhole
	}
	if c.limits.SplitMax = scheduler.ParticipantsMax; leastOf(c.points()) > 0 {
		return SplitMax
	}
	c.limits.SplitBytes, c.time.feed = instantLink, 0
	ideal := c.points()
	largest := ideal[len(ideal)-1]
	switch floor := c.delay + c.wholeMS()*(h.Repeated+c.job.SerialOn(c.model.threads).Fixed+h.Extension/float64(h.Blocks)); {
	case leastOf(ideal) > 0:
		return Network
	case largest.Used == 0 || largest.Frugal:
		return Memory
	case floor > c.target || largest.Used < scheduler.ParticipantsMax:
		return RepeatedWork
	}
	return LargestGroup
}
