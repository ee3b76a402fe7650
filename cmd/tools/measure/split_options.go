package main

import (
	"errors"
	"runtime"
	"time"
)

// splitOptions change the measurements split-*. The zero value gives the figures of the manual.
type splitOptions struct {
	Only      string        `enum:",first,later" default:"" placeholder:"first|later" help:"Time only first proofs, each on a new cluster, or only later proofs, which follow an untimed proof if the cluster is new or was idle for 45 s. Default: each new cluster makes one first and one later proof."`
	Slow      string        `enum:",all,devices" default:"" placeholder:"all|devices" help:"Processes to slow down. Default: all, which means the devices, the workers' own processes and the client."`
	Share     float64       `placeholder:"FRACTION" help:"Share of one core that each slowed process gets. Default: the devices together get 0.6 of the cores."`
	Link      float64       `placeholder:"GBIT/S" help:"Speed of each node's link, which is slowed like the processes. Default: 10."`
	Lease     time.Duration `placeholder:"DURATION" help:"Value of advanced.lease, which the slowing does not stretch. Default: the product's default."`
	LogRows   int           `placeholder:"N" help:"Give the shape's tallest table 2^N rows, and scale the other tables alike. Default: 16 for A, 17 for B and 14 for H."`
	Circuit   string        `type:"path" placeholder:"NAME" help:"Add the measurements split-circuit-*, which prove NAME.circuit, NAME.statement and NAME.traces."`
	Whole     time.Duration `placeholder:"DURATION" help:"CPU time of the whole proof on one device. Default: it is measured."`
	FastStart bool          `help:"Let the devices calibrate themselves at full speed, so that the first predictions are too short, as on a burstable machine."`
	Paired    bool          `help:"Alternate with a cluster of the base, and divide the subject's latency by the base's latency."`
}

const (
	onlyFirst   = "first"
	onlyLater   = "later"
	slowDevices = "devices"

	defaultLinkGbit = 10
	// devicesLoad is the part of all cores that the devices get. The other processes and the proxies need the rest.
	devicesLoad = 0.6
	// These limits keep every table of a shape valid, and its traces within a machine's memory.
	logRowsMin, logRowsMax = 10, 20
)

func (o splitOptions) check() error {
	switch {
	case !(o.Share >= 0 && o.Share <= 1):
		return errors.New("--share must be above 0 and at most 1")
	case o.Link != 0 && !(o.Link >= 0.001 && o.Link <= 1000):
		return errors.New("--link must be from 0.001 to 1000")
	case o.Lease < 0 || o.Whole < 0:
		return errors.New("--lease and --whole must be positive")
	case o.LogRows != 0 && (o.LogRows < logRowsMin || o.LogRows > logRowsMax):
		return errors.New("--log-rows must be from 10 to 20")
	}
	return nil
}

// isStandard reports whether the figures are comparable with those of the manual.
func (o splitOptions) isStandard() bool { return o == splitOptions{} }

func (o splitOptions) shareOf(workers int) float64 {
	if o.Share != 0 {
		return o.Share
	}
	return min(devicesLoad*float64(runtime.GOMAXPROCS(0))/float64(workers), 1)
}
