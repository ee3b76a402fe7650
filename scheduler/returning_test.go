package scheduler

import (
	"slices"
	"testing"
	"time"
)

func TestWorkerReturnsWithALongAttachedProof(t *testing.T) {
	for fed, want := range map[bool][]DeviceID{false: {"a/0"}, true: {"b/0", "a/0"}} {
		f, id := newFleet(2, nil), JobID{1}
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
