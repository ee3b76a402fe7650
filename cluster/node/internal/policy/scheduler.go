package policy

import (
	"time"

	"rpp-node/cluster/config"
	"rpp-node/scheduler"
)

// SchedulerConfig returns the scheduler's part of a configuration.
func SchedulerConfig(k config.Config, build string) scheduler.Config {
	c := scheduler.DefaultConfig()
	c.Build = build
	c.Lease = time.Duration(k.Advanced.Lease)
	c.SilentAfter = min(c.SilentAfter, c.Lease)
	c.DeliveryGrace = min(c.DeliveryGrace, c.Lease)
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
	c.TimeLimitMin = min(c.TimeLimitMin, c.TimeLimitMax)
	return c
}

// Heartbeat returns the interval between a worker's heartbeats.
func Heartbeat(k config.Config) time.Duration { return time.Duration(k.Advanced.Heartbeat) }
