package planner

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

func TestFleetForAGiantProof(t *testing.T) {
	testenv.Long(t)
	body, _ := shapetest.Giant(t)
	flags := circuitFlags{Circuit: filepath.Join(t.TempDir(), "giant.circuit"), LogRows: []int{shapetest.GiantLogRows}}
	if err := os.WriteFile(flags.Circuit, body, 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := flags.describe()
	if err != nil {
		t.Fatal(err)
	}
	fleet, err := capacity.ReadFleet([]byte(`kind = [
	{name = "server", threads = 32, memory = "192GiB", time.registered.cells_per_second = 320e6},
	{name = "one-core", threads = 1, memory = "2048GiB", time.registered.cells_per_second = 10e6},
	{name = "small", threads = 32, memory = "16GiB", time.registered.cells_per_second = 320e6},
]`))
	if err != nil {
		t.Fatal(err)
	}
	s, err := capacity.Size(capacity.Question{Rates: &load.Recording{}, Fleet: fleet, Circuit: c, WorkerLink: 10e9}, float64(time.Hour.Milliseconds()))
	if err != nil {
		t.Fatal(err)
	}
	server, oneCore, small := s.Kinds[0], s.Kinds[1], s.Kinds[2]
	if server.Least < 4 || s.Wanted["server"] != server.Least || server.Points[server.Least-1].MemoryBytes > 192<<30 {
		t.Fatalf("%+v", server)
	}
	whole := oneCore.Points[0]
	if whole.Latency < float64(100*time.Hour.Milliseconds()) || whole.MemoryBytes < 400e9 || oneCore.Least != 0 {
		t.Errorf("%+v", oneCore)
	}
	if small.Obstacle != capacity.Memory || small.Lack == "" {
		t.Errorf("%+v", small)
	}
	t.Logf("one core: %+v; servers: %+v; small workers: %s", whole, server.Points[server.Least-1], small.Lack)
}
