package hardware

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/gpu/internal/driver"
)

const someUUID = "GPU-0123abcd-0000-1111-2222-333344445555"

// listing replaces what a driver lists, until the test ends.
func listing(t *testing.T, api string, err error, list ...Info) {
	before := maps.Clone(drivers)
	t.Cleanup(func() { drivers = before })
	d := drivers[api]
	d.list = func() ([]Info, error) { return slices.Clone(list), err }
	drivers[api] = d
}

func TestSpellingsOfNames(t *testing.T) {
	for typed, want := range map[string]string{
		"CUDA": "cuda:0", "opencl: 2": "opencl:2", strings.ToUpper(someUUID): someUUID, "MIG" + someUUID[3:]: someUUID,
		someUUID[:12]: "", someUUID + "0": "", "cpu": "",
	} {
		if got := Name(typed); got != want {
			t.Errorf("%q is spelt %q, want %q", typed, got, want)
		}
	}
}

func TestListPassesOnTheErrorOfAnInstalledDriver(t *testing.T) {
	broken := errors.New("CUDA error 803")
	listing(t, "opencl", nil, Info{Integrated: true})
	for err, want := range map[error]error{broken: broken, fmt.Errorf("libcuda is %w", driver.ErrNotInstalled): nil, nil: nil} {
		listing(t, "cuda", err)
		if list, got := List(); len(list) != 1 || !errors.Is(got, want) {
			t.Errorf("CUDA says %v: %v, %v", err, list, got)
		}
	}
	listing(t, "cuda", broken)
	if _, err := Open(someUUID); !errors.Is(err, ErrAbsent) || !strings.Contains(err.Error(), broken.Error()) {
		t.Errorf("opening by UUID: %v", err)
	}
}

func TestGPUThatIsTooOldForCUDAIsLeftToOpenCL(t *testing.T) {
	recent, old := Info{NVIDIA: true, UUID: someUUID[:len(someUUID)-1] + "6"}, Info{NVIDIA: true, UUID: someUUID}
	listing(t, "opencl", nil, recent, old)
	old.Unsupported = "too old"
	listing(t, "cuda", nil, recent, old)
	if list, err := List(); err != nil || len(list) != 3 || list[2].Name != "opencl:1" {
		t.Errorf("%+v, %v", list, err)
	}
	if _, err := Open("cuda:1"); !errors.Is(err, ErrAbsent) || !strings.Contains(err.Error(), old.Unsupported) {
		t.Errorf("opening it with CUDA: %v", err)
	}
	for uuid, want := range map[string]string{recent.UUID: "cuda:0", old.UUID: "opencl:1"} {
		if i, err := find(uuid); i.Name != want {
			t.Errorf("%s is %q, want %s: %v", uuid, i.Name, want, err)
		}
	}
}

func TestNames(t *testing.T) {
	for typed, want := range map[string]string{"cuda": "cuda:0", " OpenCL : 02 ": "opencl:2", "cuda:": "", "cuda:-1": "", "cpu": "", "": ""} {
		if got := Name(typed); got != want {
			t.Errorf("%q: %q, want %q", typed, got, want)
		}
	}
}
