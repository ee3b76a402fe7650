package planner

import (
	"fmt"
	"os"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/scheduler"
)

// measurement collects the results of 'capacity measure'. It writes a regular file again after every circuit, so that
// the results survive the end of the process. A stream is written once, by finish.
type measurement struct {
	file    string
	device  load.Device
	proofs  []load.Job // of users' circuits
	names   []string   // of the finished circuits
	proofMS map[string]float64
	links   map[string]busyLink // of users' circuits
}

// busyLink is the speed at which the traces of a circuit must arrive to keep the measured device busy.
type busyLink struct {
	BitsPerSecond float64 `json:"bits_per_second"`
	Reachable     bool    `json:"reachable"` // by one connection
}

func (l busyLink) advice(circuit string) string {
	text := fmt.Sprintf("On a cluster, the traces of %s must arrive at %.3g Gbit/s to keep this device busy.", circuit, l.BitsPerSecond/1e9)
	if !l.Reachable {
		text += " No connection is that fast, so this device gains most in the machine that computes the traces."
	}
	return text
}

func newMeasurement(file string) *measurement {
	return &measurement{file: file, proofMS: map[string]float64{}, links: map[string]busyLink{}}
}

// add records that a circuit is finished.
func (m *measurement) add(name string, proofMS float64) error {
	m.names = append(m.names, name)
	m.proofMS[name] = proofMS
	if m.isStream() {
		return nil
	}
	return m.write()
}

// addProofs records the proofs of a user's circuit as one job, which has an attempt for each proof.
func (m *measurement) addProofs(name string, c *capacity.Circuit, times []time.Duration) error {
	job, sum := c.Job(), 0.0
	job.AtMS = time.Now().UnixMilli()
	for _, took := range times {
		job.Attempts = append(job.Attempts, load.Attempt{Device: m.device.Name, Outcome: load.Proved, Wall: load.Millis(took), Share: 1})
		sum += float64(load.Millis(took))
	}
	m.proofs = append(m.proofs, *job)
	meanMS := sum / float64(len(times))
	bits, reachable := c.BusyLink(max(meanMS, 0.001) / 1000)
	m.links[name] = busyLink{bits, reachable}
	return m.add(name, meanMS)
}

func (m *measurement) finish() error {
	if len(m.names) == 0 || !m.isStream() {
		return nil
	}
	return m.write()
}

func (m *measurement) isStream() bool {
	_, isDescriptor := overwrite.Descriptor(m.file)
	info, err := os.Stat(m.file)
	return isDescriptor || err == nil && !info.Mode().IsRegular()
}

func (m *measurement) write() error {
	fleet := load.Fleet{AtMS: time.Now().UnixMilli(), Limits: load.LimitsOf(scheduler.DefaultConfig()), Devices: []load.Device{m.device}}
	r := &load.Recording{Fleets: []load.Fleet{fleet}, Jobs: m.proofs}
	if err := r.Settle(); err != nil {
		return err
	}
	return fileio.WriteStream(m.file, r.Write)
}
