package settings

import (
	"math"
	"strconv"
	"time"

	"rpp-node/cluster/config"
)

// Keys that code outside the table refers to.
const (
	KeepProofs = "store.keep_proofs"
	ChainID    = "cluster.chain_id"
	queueJobs  = "limits.queue_jobs"
	tenantJobs = "limits.tenant_jobs"
)

// Setting describes one cluster setting. Its values are numbers: counts, nanoseconds, or the bits of a float.
type Setting struct {
	Key string
	field
	// safer reports whether a is safer than b. Two different values may both be no safer than the other.
	safer func(a, b uint64) bool
	// fixed says that a member gets the value when it joins, so that voters cannot disagree.
	fixed bool
}

// All lists the cluster settings, the most consequential first.
var All = []Setting{
	{Key: KeepProofs, safer: larger, field: duration(func(c *config.Config) *config.Duration { return &c.Store.KeepProofs })},
	{Key: queueJobs, safer: larger, field: count(func(c *config.Config) *int { return &c.Limits.QueueJobs })},
	{Key: tenantJobs, safer: larger, field: count(func(c *config.Config) *int { return &c.Limits.TenantJobs })},
	{Key: "limits.queue_wait", safer: larger, field: duration(func(c *config.Config) *config.Duration { return &c.Limits.QueueWait })},
	{Key: "limits.key_grace", safer: larger, field: duration(func(c *config.Config) *config.Duration { return &c.Limits.KeyGrace })},
	{Key: "limits.split_max", safer: larger, field: count(func(c *config.Config) *int { return &c.Limits.SplitMax })},
	{Key: "limits.split_cells", safer: neither, field: count(func(c *config.Config) *int { return &c.Limits.SplitCells })},
	{Key: "limits.split_network_mbit", safer: neither, field: count(func(c *config.Config) *int { return &c.Limits.SplitMbit })},
	{Key: "limits.gpu_repeat_every", safer: moreOften, field: count(func(c *config.Config) *int { return &c.Limits.GPURepeat })},
	{Key: "limits.wait_for_worker", safer: longerWait, field: duration(func(c *config.Config) *config.Duration { return &c.Limits.WaitForWorker })},
	{Key: "limits.pool_worker_timeout", safer: larger, field: duration(func(c *config.Config) *config.Duration { return &c.Limits.PoolTimeout })},
	{Key: "devices.time_limit", safer: larger, field: duration(func(c *config.Config) *config.Duration { return &c.Devices.TimeLimit })},
	{Key: "devices.circuit_time_limit", safer: longerCircuits, field: duration(func(c *config.Config) *config.Duration { return &c.Devices.CircuitTimeLimit })},
	{Key: "advanced.lease", safer: larger, field: duration(func(c *config.Config) *config.Duration { return &c.Advanced.Lease })},
	{Key: "advanced.heartbeat", safer: smaller, field: duration(func(c *config.Config) *config.Duration { return &c.Advanced.Heartbeat })},
	{Key: ChainID, fixed: true, field: chainID},
	{Key: "cluster.security_floor", fixed: true, field: securityFloor},
}

func larger(a, b uint64) bool  { return a > b }
func smaller(a, b uint64) bool { return a < b }
func neither(_, _ uint64) bool { return false }

// moreOften compares intervals between checks, where 0 means never.
func moreOften(a, b uint64) bool { return a != 0 && (b == 0 || a < b) }

// longerWait compares waits for a worker. The value 0 refuses new jobs, but never fails an accepted job, so it is
// neither safer nor less safe than another value.
func longerWait(a, b uint64) bool { return a > b && b != 0 }

// longerCircuits compares time limits of users' circuits. The value 0 means an hour, or more for a long proof.
func longerCircuits(a, b uint64) bool {
	if a == 0 {
		return b != 0 && time.Duration(b) <= config.Default().Devices.UsualCircuitTime()
	}
	return a > b && b != 0
}

// field gives access to a key of the configuration.
type field struct {
	get func(*config.Config) uint64
	set func(*config.Config, uint64)
	// Text formats a value as an operator would write it.
	Text func(uint64) string
	// quoted says that TOML needs quotation marks around the text.
	quoted bool
}

func duration(of func(*config.Config) *config.Duration) field {
	return field{
		get:    func(c *config.Config) uint64 { return uint64(*of(c)) },
		set:    func(c *config.Config, v uint64) { *of(c) = config.Duration(v) },
		Text:   func(v uint64) string { return time.Duration(v).String() },
		quoted: true,
	}
}

func count(of func(*config.Config) *int) field {
	return field{
		get:  func(c *config.Config) uint64 { return uint64(*of(c)) },
		set:  func(c *config.Config, v uint64) { *of(c) = int(v) },
		Text: decimal,
	}
}

func decimal(v uint64) string { return strconv.FormatUint(v, 10) }

var chainID = field{
	get:  func(c *config.Config) uint64 { return c.Cluster.ChainID },
	set:  func(c *config.Config, v uint64) { c.Cluster.ChainID = v },
	Text: decimal,
}

var securityFloor = field{
	get:  func(c *config.Config) uint64 { return math.Float64bits(c.Cluster.SecurityFloor) },
	set:  func(c *config.Config, v uint64) { c.Cluster.SecurityFloor = math.Float64frombits(v) },
	Text: func(v uint64) string { return strconv.FormatFloat(math.Float64frombits(v), 'g', -1, 64) },
}
