package policy

import (
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/scheduler"
)

// SchedulerConfig returns the scheduler's part of a configuration.
func SchedulerConfig(k config.Config, build string) scheduler.Config {
	c := scheduler.DefaultConfig()
	c.Build = build
	c.Lease = stretch.Setting(time.Duration(k.Advanced.Lease), c.Lease)
	// A worker must not count as silent between two heartbeats.
	c.SilentAfter = min(max(stretch.Timeout(c.SilentAfter), 2*Heartbeat(k)), c.Lease)
	c.DeliveryGrace = min(stretch.Timeout(c.DeliveryGrace), c.Lease)
	c.JoinGrace = stretch.Timeout(c.JoinGrace)
	c.HedgeSlack = stretch.Timeout(c.HedgeSlack)
	l := k.Limits
	c.JobsMax = l.QueueJobs
	c.TenantJobsMax = l.TenantJobs
	c.WaitMax = time.Duration(l.QueueWait)
	c.SplitMax = l.SplitMax
	c.SplitCells = uint64(l.SplitCells)
	c.SplitBandwidth = float64(l.SplitMbit) * 1e6 / 8
	c.RepeatEvery = l.GPURepeat
	c.DeviceWait = time.Duration(l.WaitForWorker)
	c.TimeLimitMax = time.Duration(k.Devices.TimeLimit)
	c.CircuitTimeLimit = k.Devices.UsualCircuitTime()
	c.LongCircuits = k.Devices.CircuitTimeLimit == 0
	c.TimeLimitMin = min(stretch.Timeout(c.TimeLimitMin), c.TimeLimitMax)
	return c
}

// Heartbeat returns the interval between a worker's heartbeats.
func Heartbeat(k config.Config) time.Duration { return time.Duration(k.Advanced.Heartbeat) }
