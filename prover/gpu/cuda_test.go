package gpu

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/platform/testenv"
)

// standInModel is the name of the GPU that the CUDA stand-in shows. See cmd/tools/standin.
const standInModel = "PTX stand-in"

// kernelsOf returns the names of the kernels in a program's PTX.
func kernelsOf(t *testing.T, p source.Program) map[string]bool {
	ptx, err := os.ReadFile("internal/cuda/ptx/" + p.Name() + ".ptx")
	must(t, err)
	names := map[string]bool{}
	for _, m := range regexp.MustCompile(`\.entry (\w+)`).FindAllSubmatch(ptx, -1) {
		names[string(m[1])] = true
	}
	return names
}

// TestOnStandIn runs the tests of this package again, in a process in which the CUDA stand-in executes the PTX.
// In that process it runs the checks that only the stand-in can make.
func TestOnStandIn(t *testing.T) {
	if d := open(t); d.Model == standInModel {
		if _, err := d.kernel(moving, "none"); err == nil || !strings.Contains(err.Error(), "500 (CUDA_ERROR_NOT_FOUND)") {
			t.Errorf("a kernel that does not exist: %v", err)
		}
		t.Run("feed", feedGate)
		t.Run("launches", launchesGate)
		t.Run("overlap", testStripsOverlapKernels)
		t.Run("compute mode", testComputeMode)
		t.Run("MIG", testMIG)
		t.Run("known answers", testKnownAnswersPrecedeTheFirstProof)
		t.Run("schemes", testSchemesPrepareTheirOwnKernels)
		t.Run("losses", lossesGate)
		return
	} else if !d.Emulated {
		testenv.SkipToStep(t, "make gate-gpu GPU=opencl")
	}
	// Aggregates need no other kernels, and are too large for the stand-in.
	skip := "AggregateGate|RacesGate"
	if !testenv.FullSize(t) {
		skip += "|FallBack|WrongResults|TrafficAndMemory" // They are slow, and test the host's code.
	}
	c := exec.Command(os.Args[0], "-test.v", "-test.skip=^Test("+skip+")$")
	c.Env = append(os.Environ(), "LD_LIBRARY_PATH="+testenv.CUDAStandIn(t), "RPP_TEST_GPU=cuda", "WIPED=1")
	out, err := c.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "\ngpu-feed ") {
		t.Fatalf("%v\n%s", err, out)
	}
	for line := range strings.Lines(string(out)) {
		if rest, ok := strings.CutPrefix(line, "gpu "); ok {
			fmt.Print("gpu-ptx ", rest)
		} else if strings.HasPrefix(line, "gpu-") {
			fmt.Print(line)
		}
	}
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
		if i, err := find("cuda"); err != nil || i.Exclusive != c.exclusive {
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
		i, err := find("cuda")
		if err != nil || !strings.HasPrefix(i.UUID, "GPU-") || i.VendorUUID() != prefix+i.UUID[len(prefix):] {
			t.Fatalf("MIG=%s: %+v is shown as %s: %v", mig, i, i.VendorUUID(), err)
		}
		for _, selector := range []string{i.UUID, i.VendorUUID()} {
			if found, err := find(selector); found != i {
				t.Errorf("%s selects %+v: %v", selector, found, err)
			}
		}
	}
}
