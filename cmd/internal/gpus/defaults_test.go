package gpus

import (
	"strings"
	"testing"

	"rpp-node/prover/gpu"
)

func TestGPUsThatAreUsedByDefault(t *testing.T) {
	integrated := gpu.Info{Name: "opencl:0", Integrated: true}
	for what, c := range map[string]struct {
		all      []gpu.Info
		complete bool
		want     string
	}{
		"an integrated GPU alone":         {[]gpu.Info{integrated, {Name: "opencl:1", Emulated: true}}, true, "opencl:0"},
		"beside a driver that has failed": {[]gpu.Info{integrated}, false, ""},
		"beside a card":                   {[]gpu.Info{{Name: "cuda:0"}, integrated}, true, "cuda:0"},
		"a card that is too old for CUDA": {[]gpu.Info{{Name: "cuda:0", PCI: "1", Unsupported: "old"}, {Name: "opencl:0", PCI: "1"}}, true, "opencl:0"},
		"a card of two platforms":         {[]gpu.Info{{Name: "opencl:0", PCI: "1", UUID: "a"}, {Name: "opencl:1", PCI: "1", UUID: "b"}}, true, "opencl:0"},
		"MIG instances":                   {[]gpu.Info{{Name: "cuda:0", PCI: "1", UUID: "a"}, {Name: "cuda:1", PCI: "1", UUID: "b"}}, true, "cuda:0 cuda:1"},
		"cards without an identity":       {[]gpu.Info{{Name: "opencl:0"}, {Name: "opencl:1"}}, true, "opencl:0 opencl:1"},
	} {
		if got := strings.Join(DefaultNames(c.all, c.complete), " "); got != c.want {
			t.Errorf("%s: %q, want %q", what, got, c.want)
		}
	}
}
