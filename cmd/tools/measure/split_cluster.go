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
	workers  []int     // process IDs
	throttle *throttle // nil at full speed
	proofs   int       // the number of proofs so far
}

// workerMemory is the limit of a device in a split. Otherwise, every device would plan with most of the machine's memory.
const workerMemory = "--memory=4GiB"

// startSplitCluster returns a cluster at full speed, whose devices are all ready.
func (o splitOptions) startSplitCluster(s *session, name, program string, workers int) (*splitCluster, error) {
	c := &splitCluster{cluster: cluster{s: s, name: name, program: program}, splitOptions: o}
	c.network = newNetwork(c.linkRate())
	s.tb.Cleanup(c.network.close)
	c.logs = filepath.Join(s.files, name)
	if err := os.MkdirAll(c.logs, 0o755); err != nil {
		return nil, err
	}
	// The devices calibrate themselves at full speed, so the scheduler also gets the link's full speed.
	c.settings = []string{fmt.Sprintf("limits.split_network_mbit = %.0f", c.linkRate()*8/1e6)}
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
		c.workers = append(c.workers, c.nodes[i+1].pid)
	}
	return c, c.awaitDevices()
}

// linkRate is in bytes per second, at full speed.
func (c *splitCluster) linkRate() float64 { return cmp.Or(c.Link, defaultLinkGbit) * 1e9 / 8 }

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
			fmt.Fprintf(c.s.log, "%s has the workers %v and the devices %v\n", c.name, c.workers, childrenOf(c.workers...))
			return nil
		}
	}
	return fmt.Errorf("the devices were not ready after %v", startLimit)
}

// slowDown lasts until the session ends.
func (c *splitCluster) slowDown() {
	c.throttle = startThrottle(c.shareOf(len(c.workers)), c.workers)
	c.s.tb.Cleanup(c.throttle.end)
	c.network.setRate(c.linkRate() * c.throttle.share)
	for _, pid := range c.workers {
		c.slowProcess(pid)
	}
}

// slowProcess slows a process other than a device, if the options ask for that.
func (c *splitCluster) slowProcess(pid int) {
	if c.throttle != nil && c.Slow != slowDevices {
		c.throttle.add(pid)
	}
}

func (c *splitCluster) devicesCPUTime() time.Duration { return totalCPUTime(childrenOf(c.workers...)) }

func (c *splitCluster) clientCommand(args ...string) *exec.Cmd {
	return c.s.command(c.program, slices.Concat(args, []string{"--as", c.dir(client)})...)
}
