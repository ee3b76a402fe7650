package scheduler

import (
	"testing"
	"time"
)

// gpuAndCPU is a fleet in which a/0 announces nothing, b/0 is a fast GPU with feature 1, and c/0 is a CPU with the features 1 and 2.
func gpuAndCPU(t *testing.T) *live {
	return newFleet(t, 3, func(_ *Config, e *WorkerJoined) {
		d := &e.Devices[0]
		if d.Supports, d.Rates = 3, map[string]float64{registeredFamily: 1e6}; e.Worker == "b" {
			d.Kind, d.Supports, d.Rates = "cuda:0", 1, map[string]float64{registeredFamily: 1e9}
		}
	})
}

func needing(id byte, needs uint64) JobAccepted {
	e := cuttable(id, Transaction, 1e6)
	e.Job.RateKey, e.Job.Needs = registeredFamily+"/koalabear/keccak", needs
	return e
}

func TestJobGoesOnlyToDevicesThatSupportIt(t *testing.T) {
	f := gpuAndCPU(t)
	var grants []Grant
	for id := range byte(6) {
		grants = append(grants, f.step(needing(id+1, 3))...)
	}
	for _, g := range grants {
		if g.Device != "c/0" {
			t.Errorf("%s does not support the job", g.Device)
		}
	}
	if len(grants) == 0 || f.queuedCount() == 0 {
		t.Fatalf("%d grants, and %d jobs wait", len(grants), f.queuedCount())
	}
	if next := f.step(needing(9, 1)); len(next) != 1 || next[0].Device != "b/0" {
		t.Errorf("a job that the GPU supports, behind jobs that wait for the CPU: %+v", next)
	}
}

func TestHostProvesWhatNoDeviceSupports(t *testing.T) {
	f := gpuAndCPU(t)
	f.step(DeviceQuarantined{"a/0"})
	f.step(DeviceQuarantined{"c/0"})
	grants := f.step(needing(1, 3))
	if len(grants) != 1 || grants[0].Device != "b/0" {
		t.Fatalf("grants: %+v", grants)
	}
	gpu, j := f.deviceByID["b/0"], f.jobs[JobID{1}]
	if want := clampDuration(1e9 * float64(j.Cells) / f.config.RateDefault); gpu.predictRunTime(j) != want {
		t.Errorf("the prediction is %s, want that of one thread, %s", gpu.predictRunTime(j), want)
	}
	before, report := gpu.cellTime(j.rateIndex), reportOf(grants[0], Proved)
	report.Wall, f.at = time.Second, f.at.Add(time.Second)
	if f.step(report); j.state.isUnproved() || gpu.cellTime(j.rateIndex) != before {
		t.Errorf("the job is %s, and the GPU's time for a cell went from %v to %v ns", j.state, before, gpu.cellTime(j.rateIndex))
	}
}
