package steps

import (
	"strings"
	"testing"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/platform/testenv"
)

// TestOnStandIn runs the tests of this package again, in a process in which the CUDA stand-in executes the PTX.
// In that process it runs the checks that only the stand-in can make.
func TestOnStandIn(t *testing.T) {
	d := open(t)
	if d.Model == standInModel {
		if _, err := d.Kernel(moving, "none"); err == nil || !strings.Contains(err.Error(), "500 (CUDA_ERROR_NOT_FOUND)") {
			t.Errorf("a kernel that does not exist: %v", err)
		}
		t.Run("feed", feedGate)
		t.Run("launches", launchesGate)
		t.Run("overlap", testStripsOverlapKernels)
		t.Run("compute mode", testComputeMode)
		t.Run("MIG", testMIG)
		t.Run("known answers", testKnownAnswersPrecedeTheFirstProof)
		t.Run("losses", lossesGate)
		return
	}
	// Aggregates need no other kernels, and are too large for the stand-in.
	skip := "AggregateGate|RacesGate"
	if !testenv.FullSize(t) {
		skip += "|FallBack|WrongResults|TrafficAndMemory" // They are slow, and test the host's code.
	}
	rerunOnStandIn(t, d, skip, "gpu-feed")
}

// describe returns what the GPU of that name says of itself.
func describe(name string) (hardware.Info, error) {
	c, err := hardware.Open(name)
	if err != nil {
		return hardware.Info{}, err
	}
	return c.Info, c.Close()
}

// A GPU in the exclusive compute mode accepts one process, unless MPS shares it.
func testComputeMode(t *testing.T) {
	var setenv func(name, value string, overwrite int32) int32 // of the C library, which the stand-in reads
	must(t, driver.Bind("libcuda.so.1", map[string]any{"setenv": &setenv}))
	for _, c := range []struct {
		mode, mps string
		exclusive bool
	}{{"3", "0", true}, {"3", "1", false}, {"0", "0", false}} {
		setenv("COMPUTE_MODE", c.mode, 1)
		setenv("MPS", c.mps, 1)
		if i, err := describe("cuda"); err != nil || i.Exclusive != c.exclusive {
			t.Errorf("%+v: %+v, %v", c, i, err)
		}
	}
}

// NVIDIA's tools write the UUID of a MIG instance with a prefix of its own. Either prefix selects the instance.
func testMIG(t *testing.T) {
	var setenv func(name, value string, overwrite int32) int32
	must(t, driver.Bind("libcuda.so.1", map[string]any{"setenv": &setenv}))
	defer setenv("MIG", "0", 1)
	for mig, prefix := range map[string]string{"0": "GPU-", "1": "MIG-"} {
		setenv("MIG", mig, 1)
		i, err := describe("cuda")
		if err != nil || !strings.HasPrefix(i.UUID, "GPU-") || i.VendorUUID() != prefix+i.UUID[len(prefix):] {
			t.Fatalf("MIG=%s: %+v is shown as %s: %v", mig, i, i.VendorUUID(), err)
		}
		for _, selector := range []string{i.UUID, i.VendorUUID()} {
			if found, err := describe(selector); found != i {
				t.Errorf("%s selects %+v: %v", selector, found, err)
			}
		}
	}
}
