package settings

import (
	"slices"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/state/fsm"
)

// Keys that code outside the table refers to.
const (
	KeepProofs    = fsm.RetentionKey
	KeepWitnesses = "store.keep_witnesses"
	Quota         = "store.quota"
	ChainID       = "cluster.chain_id"
	SecurityFloor = "cluster.security_floor"
	MinVersion    = "cluster.min_version"

	queueJobs  = fsm.LiveJobsKey
	tenantJobs = fsm.JobsPerTenantKey
	lease      = "advanced.lease"
	heartbeat  = "advanced.heartbeat"
)

// A worker refuses a session with a longer lease or a longer interval between heartbeats.
const (
	leaseMax     = time.Hour
	heartbeatMax = 30 * time.Second
)

// Setting describes one cluster setting. Its values are numbers: counts, bytes, nanoseconds, or the bits of a float.
// The type, the default and the valid range are those of its key in config.Config.
type Setting struct {
	Key   string
	safer order
	// Max is the largest value that a cluster supports, if a file may have a larger one. It is 0 otherwise.
	Max uint64
	// partner is the key of a setting that limits this one.
	partner string
	// looser is set if a node may have its own limit (see IsOwnLimit). It reports whether a allows more than b.
	looser order
	// Founding says that a member has had the cluster's value since it joined, so no migration reads it from a file.
	Founding bool
	// Guarded says that a less safe value needs approval under dual control.
	Guarded bool
	// Elsewhere is empty if an operator can override the setting. Otherwise it says how to get another value.
	Elsewhere string
}

// All lists the cluster settings.
var All = []Setting{
	{Key: KeepProofs, safer: larger, Max: uint64(fsm.MaxRetention), Guarded: true},
	{Key: KeepWitnesses, safer: larger, looser: larger},
	{Key: Quota, safer: higherLimit, looser: higherLimit},
	{Key: queueJobs, safer: larger, partner: tenantJobs},
	{Key: tenantJobs, safer: larger, partner: queueJobs},
	{Key: "limits.queue_wait", safer: larger},
	{Key: "limits.key_grace", safer: larger},
	{Key: "limits.split_max", safer: larger},
	{Key: "limits.split_cells", safer: neither},
	{Key: "limits.split_network_mbit", safer: neither},
	{Key: "limits.gpu_repeat_every", safer: moreOften},
	{Key: "limits.wait_for_worker", safer: longerWait},
	{Key: "limits.pool_worker_timeout", safer: larger},
	{Key: "devices.time_limit", safer: larger, looser: larger},
	{Key: "devices.circuit_time_limit", safer: longerCircuits, looser: higherLimit},
	{Key: lease, safer: larger, Max: uint64(leaseMax), partner: heartbeat},
	{Key: heartbeat, safer: smaller, Max: uint64(heartbeatMax), partner: lease},
	{Key: MinVersion, safer: larger, Founding: true, Elsewhere: "use 'rpp-node cluster min-version'"},
	{Key: ChainID, safer: neither, Founding: true, Elsewhere: "create another cluster with 'rpp-node init --chain-id', because proofs are bound to their chain"},
	{Key: SecurityFloor, safer: larger, Founding: true, Guarded: true},
}

// Named returns the setting that has a key, or nil.
func Named(key string) *Setting {
	if at := slices.IndexFunc(All, func(s Setting) bool { return s.Key == key }); at >= 0 {
		return &All[at]
	}
	return nil
}

// Safer reports whether a is safer than b. Two different values may both be no safer than the other.
func (s *Setting) Safer(a, b uint64) bool { return s.safer(a, b) }

// AllowsOwnLimit reports whether a node may limit its own disk or devices more strictly than the cluster does.
func (s *Setting) AllowsOwnLimit() bool { return s.looser != nil }

// IsOwnLimit reports whether a node applies its own value to itself instead of the cluster's value. An own limit is
// stricter than the cluster's value, affects no other node, and ends once a command has set or reset the setting.
func (s *Setting) IsOwnLimit(own, cluster uint64, overridden bool) bool {
	return s.AllowsOwnLimit() && !overridden && s.looser(cluster, own)
}

// order reports whether a ranks above b.
type order func(a, b uint64) bool

func larger(a, b uint64) bool  { return a > b }
func smaller(a, b uint64) bool { return a < b }
func neither(_, _ uint64) bool { return false }

// For these two orders, 0 means no limit and never.
func higherLimit(a, b uint64) bool { return b != 0 && (a == 0 || a > b) }
func moreOften(a, b uint64) bool   { return a != 0 && (b == 0 || a < b) }

// A wait of 0 refuses new jobs, but never fails an accepted job, so it is neither safer nor less safe than another value.
func longerWait(a, b uint64) bool { return a > b && b != 0 }

// A time limit of 0 means an hour, or more for a long proof.
func longerCircuits(a, b uint64) bool {
	if a == 0 {
		return b != 0 && time.Duration(b) <= config.Default().Devices.UsualCircuitTime()
	}
	return longerWait(a, b)
}
