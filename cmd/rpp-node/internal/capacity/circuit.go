package capacity

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cluster/state/keys"
	"rpp-node/cmd/rpp-node/internal/callercost"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
)

// Circuit describes the jobs of a user's own circuit.
type Circuit struct {
	// Label is the circuit's name for a reader, as in load.Job.
	Label string `json:"-"`
	// Key has the form registered/FIELD/HASH, so different circuits can have the same key.
	Key         string `json:"key"`
	LogHeights  []int  `json:"log_heights"`
	Cells       uint64 `json:"cells"`
	MemoryBytes uint64 `json:"memory_bytes"`
	// FrugalBytes is the least memory in which one device makes the proof.
	FrugalBytes uint64 `json:"frugal_memory_bytes"`
	// Plans lists the ways to prove a job, as a leader would give them to its scheduler.
	Plans costmodel.Plans `json:"-"`
	Hides bool            `json:"-"`
	// SplitProfile is zero if the jobs are never split.
	SplitProfile    load.RecordedSplitProfile `json:"shape,omitzero"`
	TraceBytes      int64                     `json:"trace_bytes"`
	ProvenBits      float64                   `json:"proven_bits"`
	ConjecturedBits float64                   `json:"conjectured_bits"`
	SecurityWarning string                    `json:"security_warning,omitempty"`
	JobsPerSecond   float64                   `json:"jobs_per_second"`
	Attached        bool                      `json:"attached"`
	// Link is the speed of the connection from a caller to a worker, or 0 if the question states none.
	Link float64 `json:"link_bits_per_second"`
	// Feed is the time for which a device waits for the traces of one job.
	Feed float64 `json:"feed_ms"`
	// Caller is nil unless the costs of the program that submits the jobs are wanted.
	Caller *callercost.Circuit `json:"-"`

	// feedBits is the speed at which a caller's traces reach a worker, in bits per second.
	feedBits float64
}

// AddTo adds jobs to a load at random moments, at a rate such as "40/m". Without a load, it returns a new load that
// lasts for the span.
func (c *Circuit) AddTo(r *load.Recording, rate string, span time.Duration, seed uint64) (_ *load.Recording, err error) {
	if c.JobsPerSecond, err = rateOf(folded(rate)); err != nil {
		return nil, refuse("--rate: %s: expected a rate such as 40/m or 0.5/s, with a decimal point for fractions", plaintext.Quote(rate))
	}
	if r == nil {
		if r, err = emptyLoad(span); err != nil {
			return nil, err
		}
	}
	sum := *r // r may also be the source of the proving times, which must not get these jobs
	sum.Jobs = append([]load.Job(nil), r.Jobs...)
	if err := scatter(&sum, *c.Job(), rate, c.JobsPerSecond, rand.New(rand.NewPCG(seed, 1))); err != nil {
		return nil, err
	}
	return &sum, sum.Settle()
}

// Job returns one job of the circuit, in the form in which a recording stores jobs.
func (c *Circuit) Job() *load.Job {
	j := &load.Job{Key: c.Key, Class: keys.ClassOf(spec.Registered).String(), Cells: c.Cells, MemoryBytes: c.MemoryBytes, Split: load.Split{Profile: c.SplitProfile}}
	if c.Attached {
		j.Split.AttachedBytes = uint64(c.TraceBytes)
	} else {
		j.Split.StoredBytes = uint64(c.TraceBytes)
	}
	return j
}

// complete adds to a job what a leader derives from its circuit.
func (c *Circuit) complete(j *scheduler.Job) {
	j.Plans, j.Hides = c.Plans, c.Hides
}

// completeAll calls complete for the circuit's jobs in a load, which it recognises by their key and their size.
func (c *Circuit) completeAll(d *demand) {
	for _, a := range d.arrivals {
		if j := &a.job; j.RateKey == c.Key && j.Cells == c.Cells && j.MemoryBytes == c.MemoryBytes {
			c.complete(j)
		}
	}
}

// settleFeed records the stated link, and the speed that a feed reaches on it.
func (c *Circuit) settleFeed(statedLink, feedBits float64) {
	c.Link, c.feedBits = statedLink, feedBits
	if c.Attached {
		c.Feed = c.sendingMS()
	}
}

// sendingMS is the time in which the traces cross the caller's link.
func (c *Circuit) sendingMS() float64 { return 1000 * c.traceBits() / c.feedBits }

func (c *Circuit) traceBits() float64 { return 8 * float64(c.TraceBytes) }

// callerOf predicts what a job costs its caller, whose machine is assumed to have the CPU of a device of this model.
func (c *Circuit) callerOf(m *model, t timing, workers int, latencyMS float64) []callercost.Figures {
	if c.Caller == nil {
		return nil
	}
	machine := callercost.Machine{Threads: m.threads, ProofMS: 1000 * t.mean}
	if scheduler.IsGPU(m.kernels) { // Its time says nothing about the CPU.
		machine.ProofMS = 0
	}
	if !c.Attached && latencyMS > 0 { // The latency begins after the upload of stored traces.
		latencyMS += c.sendingMS()
	}
	link := 8 * m.host(c.Cells, t.mean).Rate(c.feedBits/8)
	return c.Caller.OnCluster(machine, callercost.Cluster{Workers: workers, LatencyMS: latencyMS, LinkBits: link})
}

// note says what the simulation assumes about the traces.
func (c *Circuit) note() string {
	traffic := c.traceBits() * c.JobsPerSecond
	text := strings.TrimSpace(fmt.Sprintf("The callers together send %.3g Mbit/s of traces on average. %s", traffic/1e6, c.omission()))
	if traffic > cmp.Or(feedShare*c.Link, c.feedBits) {
		text += " One link cannot carry that much, so the result holds only if the jobs come from several machines."
	}
	return text
}

// omission says which transfer of the traces the latency leaves out, if any.
func (c *Circuit) omission() string {
	if c.Attached {
		return ""
	}
	return "The voters store the traces before a job is accepted, so the latency excludes the upload."
}

// labels holds the known names of users' circuits. Circuits with the same key and cell count have the same job kind, so
// a job kind can have several names.
type labels map[jobKind][]string

// labelsOf collects the names in recordings, which may be nil.
func labelsOf(recordings ...*load.Recording) labels {
	l := labels{}
	for _, r := range recordings {
		if r == nil {
			continue
		}
		for i := range r.Jobs {
			j := &r.Jobs[i]
			if s := jobKindOf(j); j.Label != "" && len(l[s]) < keysListed && !slices.Contains(l[s], j.Label) {
				l[s] = append(l[s], j.Label)
			}
		}
	}
	return l
}

// knownLabels collects the names in the question's recordings. The question's own circuit keeps the name that the user
// gave it, even if a recording has other names for the same job kind.
func (q *Question) knownLabels() labels {
	l := labelsOf(q.Load, q.Rates)
	if c := q.Circuit; c != nil {
		l[jobKindOf(c.Job())] = []string{c.Label}
	}
	return l
}

func (l labels) of(s jobKind) string { return cmp.Or(listed(l[s]), s.describe()) }

// describe names a job without a label. The key of a user's circuit does not determine the size, as a built-in variant does.
func (s jobKind) describe() string {
	if p := s.parts(); p[0] == spec.Registered {
		return fmt.Sprintf("a circuit of %d cells (%s, %s)", s.cells, p[1], p[2])
	}
	return s.key
}
