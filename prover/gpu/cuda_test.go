package gpu

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"rpp-node/prover/testenv"
)

// standInModel is the name of the card that the CUDA stand-in shows. See cmd/tools/standin.
const standInModel = "PTX stand-in"

// TestOnStandIn runs the tests of this package again, in a process in which the CUDA stand-in executes the PTX.
func TestOnStandIn(t *testing.T) {
	if d := open(t); d.Model == standInModel {
		if _, err := d.kernel(moving, "none"); err == nil || !strings.Contains(err.Error(), "500 (CUDA_ERROR_NOT_FOUND)") {
			t.Errorf("a kernel that does not exist: %v", err)
		}
		return
	} else if !d.Emulated {
		testenv.SkipToStep(t, "make gate-gpu GPU=opencl")
	}
	c := exec.Command(os.Args[0], "-test.run=^Test(OnStandIn|GPUGate)$")
	c.Env = append(os.Environ(), "LD_LIBRARY_PATH="+testenv.CUDAStandIn(t), "RPP_TEST_GPU=cuda")
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for line := range strings.Lines(string(out)) {
		if rest, ok := strings.CutPrefix(line, "gpu "); ok {
			fmt.Print("gpu ptx ", rest)
		}
	}
}
