package scheduler

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// withGPUSlots is the hello of worker a. Each of its GPUs has two slots, and the first slots come first.
func withGPUSlots(uuids ...string) WorkerJoined {
	e := WorkerJoined{Worker: "a"}
	for i := range 2 * len(uuids) {
		gpu := i % len(uuids)
		e.Devices = append(e.Devices, Device{
			ID: DeviceID(fmt.Sprint("a/", i)), Kind: fmt.Sprint("cuda:", gpu), UUID: uuids[gpu], Threads: 1, MemoryBytes: 2 << 30,
		})
	}
	return e
}

func (l *live) wantQuarantined(t *testing.T, when string, want ...DeviceID) {
	t.Helper()
	var got []DeviceID
	for _, d := range l.devices {
		if d.quarantined {
			got = append(got, d.id)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s: %v are quarantined, want %v", when, got, want)
	}
}

func TestQuarantineCoversTheSlotsOfAGPUAndFollowsIt(t *testing.T) {
	f := newFleet(t, 0, nil)
	f.step(withGPUSlots("GPU-x", "GPU-y"))
	f.step(DeviceQuarantined{"a/2"})
	f.wantQuarantined(t, "by the name of a slot", "a/0", "a/2")
	f.step(DeviceLifted{"a/2"})
	f.step(DeviceQuarantined{"a/GPU-x"})
	f.step(DeviceQuarantined{"b/GPU-y"})
	f.wantQuarantined(t, "by UUID", "a/0", "a/2")
	f.step(withGPUSlots("GPU-y", "GPU-x"))
	f.wantQuarantined(t, "after the cards have changed places", "a/1", "a/3")
	f.step(DeviceLifted{"a/GPU-x"})
	f.wantQuarantined(t, "after the lift")
}

func TestNodeIsQuarantinedForTwoGPUsAndNotForTwoSlots(t *testing.T) {
	for _, uuids := range [][]string{{"GPU-x", "GPU-y"}, {"GPU-y"}} {
		f := newFleet(t, 0, nil)
		f.step(withGPUSlots("GPU-x", "GPU-y"))
		f.step(DeviceQuarantined{"a/GPU-x"})
		if f.quarantine.proposeDevice("a/2", "a", "wrong"); f.quarantine.workers["a"] || f.quarantine.countDevices("a") != 1 {
			t.Errorf("one GPU counts as %d devices", f.quarantine.countDevices("a"))
		}
		f.step(withGPUSlots(uuids...))
		if f.quarantine.proposeDevice("a/1", "a", "wrong"); !f.quarantine.workers["a"] {
			t.Errorf("with the GPUs %v, a second wrong GPU does not quarantine the node", uuids)
		}
	}
}

func TestSlotsOfAGPUDoNotSplitHedgeOrRepeatAProof(t *testing.T) {
	f := newFleet(t, 0, nil)
	f.config.RepeatEvery = 1
	f.step(withGPUSlots("GPU-x"))
	grants := f.step(cuttable(1, State, 40e6))
	wantGrants(t, grants, 1, "no idle device can help")
	wantGrants(t, grants, 1, "is a slot of the same GPU")
	for range 60 {
		f.at = f.at.Add(time.Second)
		if more := f.step(Heartbeat{Worker: "a", Devices: []DeviceState{{Device: grants[0].Device, Running: grants[0].Fence}}}); len(more) > 0 {
			t.Fatalf("a late proof is hedged: %+v", more)
		}
	}
	if more := f.step(reportOf(grants[0], Proved)); len(more) > 0 || f.jobs[JobID{1}].state != JobAssembled {
		t.Errorf("the sample is %s, and repeated by %+v", f.jobs[JobID{1}].state, more)
	}
}

func TestRatesChangeWhenAGPUIsSetAside(t *testing.T) {
	f := newFleet(t, 0, nil)
	for _, c := range []struct {
		aside         bool
		offered, want float64
	}{{false, 1e8, 1e8}, {false, 2e8, 1e8}, {true, 1e7, 1e7}, {false, 2e8, 2e8}} {
		e := withGPUSlots("GPU-x")
		e.Devices[0].SetAside, e.Devices[0].Rates = c.aside, map[string]float64{"state": c.offered}
		f.step(e)
		if got := f.View().Devices[0].Rates["state"]; got != c.want {
			t.Errorf("%+v: the rate is %v", c, got)
		}
	}
}

// A slot that looks idle cannot start a consensus job while a long job needs the whole GPU.
func TestConsensusPreemptsAJobThatFillsTheGPU(t *testing.T) {
	s := quiet()
	join := joinOf("w", 2)
	join.Devices[0].Kind, join.Devices[1].Kind, join.Devices[1].MemoryBytes = "cuda:0", "cuda:0", 50
	s.Step(start, join)
	long, urgent := jobNumber(0), jobNumber(1)
	long.Cells, long.MemoryBytes, urgent.Class = 600_000, 80, Consensus
	s.Step(start, JobAccepted{Job: long})
	s.Step(start, JobAccepted{Job: urgent})
	if v, _ := s.Job(urgent.ID); len(v.Devices) != 1 || v.Devices[0] != "w/0" || s.counters.Preemptions != 1 {
		t.Errorf("%+v", v)
	}
}
