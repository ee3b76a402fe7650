package scheduler

import (
	"fmt"
	"strings"
	"testing"
)

func (l *live) joinServers(servers, devicesEach int) {
	for i := range servers {
		id := WorkerID(fmt.Sprintf("w%02d", i))
		hello := helloOf(id, 64<<30)
		device := hello.Devices[0]
		hello.Devices = nil
		for k := range devicesEach {
			device.ID = DeviceID(fmt.Sprint(id, "/", k))
			hello.Devices = append(hello.Devices, device)
		}
		l.step(hello)
	}
}

// A server with 192 hardware threads has six devices by default. They share its cores and its memory bandwidth.
func TestGroupSpreadsOverIdleServers(t *testing.T) {
	const servers, devicesEach = 16, 6
	l := newLive(t, 0)
	l.joinServers(servers, devicesEach)
	l.step(lengthy(1, "acme"))
	v, _ := l.Job(JobID{1})
	participants, byServer := append(v.Devices, v.Helpers...), map[string]int{}
	for _, id := range participants {
		server, _, _ := strings.Cut(string(id), "/")
		byServer[server]++
	}
	if len(participants) < 2 || len(byServer) < len(participants) {
		t.Errorf("the group's %d devices are on %d of %d idle servers: %v", len(participants), len(byServer), servers, byServer)
	}
}

func TestOversizedJobSpreadsOverIdleServers(t *testing.T) {
	l := newLive(t, 0)
	l.joinServers(4, 6)
	e := lengthy(1, "acme")
	e.Job.MemoryBytes = 200 << 30
	e.Job.SplitProfile.BlockBytes = e.Job.MemoryBytes / uint64(e.Job.SplitProfile.Blocks)
	e.Job.DevicesMax = 4
	l.step(e)
	v, _ := l.Job(JobID{1})
	servers := map[string]bool{}
	for _, id := range append(v.Devices, v.Helpers...) {
		server, _, _ := strings.Cut(string(id), "/")
		servers[server] = true
	}
	if len(servers) != 4 {
		t.Errorf("the group %v, %v is on %d of 4 idle servers", v.Devices, v.Helpers, len(servers))
	}
}
