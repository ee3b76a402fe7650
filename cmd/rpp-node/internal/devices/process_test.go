package devices

import (
	"testing"

	"rpp-node/cluster/config"
)

func TestDefaultsUseTheWholeMachine(t *testing.T) {
	large := machine{192, 600 << 30}
	unset := config.Devices{Count: -1}
	for name, c := range map[string]struct {
		machine
		configured config.Devices
		gpuCount   int
		want       Share
	}{
		"192 cores":          {large, unset, 0, Share{Count: 6, Threads: 32, Memory: 100 << 30}},
		"48 cores":           {machine{48, 64 << 30}, unset, 0, Share{Count: 2, Threads: 24, Memory: 32 << 30}},
		"32 cores":           {machine{32, 64 << 30}, unset, 0, Share{Count: 1, Threads: 32, Memory: 64 << 30}},
		"little memory":      {machine{192, 3 << 30}, unset, 0, Share{Count: 1, Threads: 192, Memory: 3 << 30}},
		"configured memory":  {large, config.Devices{Count: -1, Memory: 250 << 30}, 0, Share{Count: 2, Threads: 96, Memory: 250 << 30}},
		"configured threads": {large, config.Devices{Count: -1, Threads: 8}, 0, Share{Count: 1, Threads: 8, Memory: 600 << 30}},
		"configured count":   {large, config.Devices{Count: 1}, 0, Share{Count: 1, Threads: 192, Memory: 600 << 30}},
		"GPUs":               {large, unset, 2, Share{Threads: 96, Memory: 300 << 30}},
	} {
		if got := c.shares(c.configured, true, c.gpuCount); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
	if got := large.shares(unset, false, 0); got.Count != 0 {
		t.Errorf("a voter has %d devices", got.Count)
	}
}
