package scheduler

import (
	"slices"
	"testing"
	"time"
)

func TestWorkerReturnsWithALongAttachedProof(t *testing.T) {
	for fed, want := range map[bool][]DeviceID{false: {"a/0"}, true: {"b/0", "a/0"}} {
		f, id := newFleet(t, 2, nil), JobID{1}
		beat := func(g Grant) {
			f.step(Heartbeat{Worker: g.Worker, Devices: []DeviceState{{Device: g.Device, Running: g.Fence}}})
		}
		f.step(attachedJob(whole(1, State, time.Minute)))
		first := f.step(CallerSeen{id})[0]
		beat(first)
		var second []Grant
		for second == nil {
			f.at = f.at.Add(time.Second)
			second = append(f.step(Heartbeat{Worker: "b"}), f.step(CallerSeen{id})...)
		}
		if fed {
			beat(second[0])
		}
		f.step(WorkerJoined{
			Worker: "a", Devices: []Device{{ID: "a/0", Threads: 1, MemoryBytes: 2 << 30}},
			Resident: []Resident{{Job: id, Fence: first.Fence, Device: "a/0", Started: true, Fed: true}},
		})
		if v, _ := f.Job(id); !slices.Equal(v.Devices, want) {
			t.Errorf("the second attempt is fed: %v; the job is on %v, want %v", fed, v.Devices, want)
		}
	}
}

// The preemptor's lease is younger than that of the paused part, so it can be the only valid lease when the worker reconnects.
func TestNewDeviceReturnsWithAPausedPart(t *testing.T) {
	l := newLive(t, 1)
	l.config.TrustClaims = false
	l.step(whole(1, State, time.Hour))
	l.pass(time.Minute)
	l.workers["a"].mute = true
	l.pass(time.Second)
	l.step(whole(2, Consensus, time.Second))
	if len(l.grants) != 2 || !l.grants[1].Preempts {
		t.Fatalf("the consensus job has paused nothing: %+v", l.grants)
	}
	l.pass(l.config.Lease - time.Second)
	hello := l.workers["a"].hello
	for _, g := range l.grants {
		hello.Resident = append(hello.Resident, Resident{Job: g.Job, Fence: g.Fence, Device: g.Device, Started: true, Preempts: g.Preempts})
	}
	l.step(hello)
	if v := l.View(); v.Counters.Adoptions != 1 || v.Devices[0].Paused != (JobID{1}) || len(l.grants) != 2 {
		t.Errorf("the paused part is not adopted: %+v, %+v", v.Devices, v.Decisions)
	}
}
