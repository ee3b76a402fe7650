package main

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"
)

// A splitCluster is one voter and some one-thread workers, whose connections pass through a network. The voter is never slowed.
type splitCluster struct {
	cluster
	splitOptions
	workers  []int   // process IDs
	share    float64 // of a core, for each slowed process
	throttle *throttle
	idle     idleLoads // of the slowed workers and their devices
	proofs   int       // the number of proofs so far
	ended    time.Time // of the last proof
}

// fullSpeed is a share that no process of a one-thread worker reaches.
const fullSpeed = 100

// workerMemory is the limit of a device in a split. Otherwise, every device would plan with most of the machine's memory.
const workerMemory = "--memory=4GiB"

// startSplitCluster returns a cluster whose processes get a share of a core, and whose devices are all ready.
func (o splitOptions) startSplitCluster(s *session, name, program string, workers int, share float64) (*splitCluster, error) {
	c := &splitCluster{cluster: cluster{s: s, name: name, program: program}, splitOptions: o, share: share}
	// A device calibrates itself when it starts. The scheduler gets the speed that the links have at that time.
	startShare := share
	if o.FastStart {
		startShare = fullSpeed
	}
	c.network, c.throttle = newNetwork(c.linkRate(startShare)), startThrottle(startShare)
	s.tb.Cleanup(c.network.close)
	s.tb.Cleanup(c.throttle.end)
	// If the throttle had to wait for a core, a device could calibrate itself at full speed, and would seem too fast for any helper.
	c.wrapper = []string{"nice", "-n", "12"}
	c.logs = filepath.Join(s.files, name)
	if err := os.MkdirAll(c.logs, 0o755); err != nil {
		return nil, err
	}
	c.settings = []string{fmt.Sprintf("limits.split_network_mbit = %.0f", max(c.linkRate(startShare)*8/1e6, 1))}
	if o.Lease != 0 {
		c.settings = append(c.settings, fmt.Sprintf("advanced.lease = '%v'", o.Lease))
	}
	if err := c.addNode(founder, "voter"); err != nil {
		return nil, err
	}
	if err := c.admitClient(); err != nil {
		return nil, err
	}
	var flags []string
	if workers > 1 {
		flags = []string{workerMemory}
	}
	for i := range workers {
		if err := c.launch(fmt.Sprint("w", i), "worker", flags...); err != nil {
			return nil, err
		}
		pid := c.nodes[i+1].pid
		c.workers = append(c.workers, pid)
		c.throttle.addParent(pid)
		c.slowProcess(pid) // The worker's own process measures the cost of a transfer when it starts.
		// Devices that compete for the cores would seem to have different speeds.
		if startShare == fullSpeed || i == workers-1 {
			if err := c.awaitDevices(); err != nil {
				return nil, err
			}
		}
	}
	fmt.Fprintf(s.log, "%s has the workers %v and the devices %v\n", name, c.workers, childrenOf(c.workers...))
	c.setShare(share)
	if share >= 1 {
		return c, nil
	}
	return c, c.atFullSpeed(c.exemptIdleLoad)
}

// exemptIdleLoad keeps the timers of the workers and of their devices from using up the shares.
func (c *splitCluster) exemptIdleLoad() (err error) {
	devices := childrenOf(c.workers...)
	if c.idle, err = measureIdleLoads(slices.Concat(c.workers, devices), processCPUTime, time.Sleep); err != nil {
		return err
	}
	c.throttle.setIdle(c.idle)
	fmt.Fprintf(c.s.log, "while idle, the workers of %s use %.4f cores, and the devices %.4f\n", c.name, c.idle.total(c.workers), c.idle.total(devices))
	return nil
}

// linkRate is in bytes per second.
func (c *splitCluster) linkRate(share float64) float64 {
	return cmp.Or(c.Link, defaultLinkGbit) * 1e9 / 8 * min(share, 1)
}

// awaitDevices waits until the leader knows the device of every worker.
func (c *splitCluster) awaitDevices() error {
	for _, n := range c.nodes {
		if err := n.awaitReady(); err != nil {
			return err
		}
	}
	for deadline := time.Now().Add(startLimit); time.Now().Before(deadline); time.Sleep(200 * time.Millisecond) {
		var status struct {
			Capacity struct{ Workers []struct{ Devices int } }
		}
		if _, err := c.s.runJSON(&status, c.program, "status", "--data", c.dir(founder)); err != nil {
			return err
		}
		devices := 0
		for _, w := range status.Capacity.Workers {
			devices += w.Devices
		}
		if devices == len(c.workers) {
			return nil
		}
	}
	return fmt.Errorf("the devices were not ready after %v", startLimit)
}

func (c *splitCluster) setShare(share float64) {
	c.throttle.setShare(share)
	c.network.setRate(c.linkRate(share))
}

// atFullSpeed does some work that is not timed.
func (c *splitCluster) atFullSpeed(work func() error) error {
	c.setShare(fullSpeed)
	defer c.setShare(c.share)
	return work()
}

// slowProcess slows a process other than a device, if the options ask for that.
func (c *splitCluster) slowProcess(pid int) {
	if c.Slow != slowDevices {
		c.throttle.add(pid)
	}
}

func (c *splitCluster) devicesCPUTime() time.Duration { return totalCPUTime(childrenOf(c.workers...)) }

func (c *splitCluster) clientCommand(args ...string) *exec.Cmd {
	return c.s.command(c.program, slices.Concat(args, []string{"--as", c.dir(client)})...)
}
