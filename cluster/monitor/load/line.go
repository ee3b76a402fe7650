package load

import (
	"math"
	"time"

	"rpp-node/scheduler"
)

// Line is one of three things.
type Line struct {
	Job   *Job   `json:"job,omitempty"`
	Fleet *Fleet `json:"fleet,omitempty"`
	Shed  *Shed  `json:"shed,omitempty"`
}

// AtMS is when it happened.
func (l Line) AtMS() int64 {
	switch {
	case l.Job != nil:
		return l.Job.AtMS
	case l.Fleet != nil:
		return l.Fleet.AtMS
	}
	return l.Shed.AtMS
}

// How a job ends.
const (
	Released  = "released"
	Failed    = "failed"
	Cancelled = "cancelled"
	Refused   = "refused"
)

// Job is what was asked for and, if it has an Outcome, what came of it.
type Job struct {
	AtMS        int64  `json:"at_ms"` // when it was first asked for
	Key         string `json:"key"`   // family/variant/profile/hash, registered/field/hash or aggregate/kind
	Class       string `json:"class"`
	Tenant      uint32 `json:"tenant"`
	Cells       uint64 `json:"cells"`
	MemoryBytes uint64 `json:"memory_bytes"`
	More        bool   `json:"more,omitempty"` // of its bundle were about to come
	Split       Split  `json:"split,omitzero"`
	// Label names a user's circuit for the reader of a plan. It is never stored, because a recording has no names of tenants or their circuits.
	Label string `json:"-"`

	Outcome  string    `json:"outcome,omitempty"`
	Retried  MS        `json:"retried_ms,omitempty"` // from its first refusal to its acceptance
	Latency  MS        `json:"latency_ms,omitempty"` // from its acceptance to its end
	Commit   MS        `json:"commit_ms,omitempty"`  // of that, until the scheduler had it
	Release  MS        `json:"release_ms,omitempty"` // of that, from its proof on
	Attempts []Attempt `json:"attempts,omitempty"`
}

// How an attempt ends, if it has not Failed.
const (
	Proved  = "proved"
	Helped  = "helped"
	Invalid = "invalid"
	Revoked = "revoked"
)

// ShareMin is the least Attempt.Share that a line can hold, other than 0. The greatest is 1.
const ShareMin = 0.01

// Attempt is what one device did for a job.
type Attempt struct {
	Device  string `json:"device"`
	Outcome string `json:"outcome"`
	Wall    MS     `json:"wall_ms"`
	// Share is how much of the whole proof's time that should be; 0 if nothing can be learnt from it.
	Share float64 `json:"share,omitempty"`
	// Transit is what grant and report took on their way. It is known if the device was idle.
	Transit MS `json:"transit_ms,omitempty"`
}

// FleetEvery is how often a fleet that has not changed is written again.
const FleetEvery = time.Hour

// Fleet is the devices that take work, until the next one.
type Fleet struct {
	AtMS    int64    `json:"at_ms"`
	Limits  Limits   `json:"limits"`
	Devices []Device `json:"devices"`
}

// Device is one of them.
type Device struct {
	Name        string `json:"name"`
	Kernels     string `json:"kernels"`
	Threads     int    `json:"threads"`
	MemoryBytes uint64 `json:"memory_bytes"`
	Splits      bool   `json:"splits,omitempty"`       // it takes part in them
	SharesCores bool   `json:"shares_cores,omitempty"` // with other devices
	// Rates are cells a second by family or family/variant, as its worker has calibrated them. See also WithRelayTime.
	Rates map[string]float64 `json:"rates,omitempty"`
}

// Shed counts submissions that were refused before it was known what they ask for.
type Shed struct {
	AtMS  int64  `json:"at_ms"`
	Count uint32 `json:"count"`
}

// Limits are what operators set of a scheduler.
type Limits struct {
	QueueJobs  int     `json:"queue_jobs"`
	TenantJobs int     `json:"tenant_jobs"`
	QueueWait  MS      `json:"queue_wait_ms"`
	SplitMax   int     `json:"split_max"`
	SplitCells uint64  `json:"split_cells"`
	SplitBytes float64 `json:"split_bytes_per_second"`
}

// LimitsOf takes them from a configuration.
func LimitsOf(c scheduler.Config) Limits {
	return Limits{c.JobsMax, c.TenantJobsMax, Millis(c.WaitMax), c.SplitMax, c.SplitCells, c.SplitBandwidth}
}

// Config is the default one with these limits.
func (l Limits) Config() scheduler.Config {
	c := scheduler.DefaultConfig()
	c.JobsMax, c.TenantJobsMax, c.WaitMax = l.QueueJobs, l.TenantJobs, l.QueueWait.Duration()
	c.SplitMax, c.SplitCells, c.SplitBandwidth = l.SplitMax, l.SplitCells, l.SplitBytes
	return c
}

// MS is a time in milliseconds.
type MS float64

// Millis rounds to microseconds, within what the format holds.
func Millis(d time.Duration) MS { return MS(min(max(d, 0), MaxSpan).Microseconds()) / 1000 }

// Duration is the same time.
func (m MS) Duration() time.Duration { return time.Duration(math.Round(float64(m) * 1e6)) }
