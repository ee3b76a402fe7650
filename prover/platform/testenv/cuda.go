package testenv

import (
	"os"
	"os/exec"
	"testing"
)

// CUDAStandIn builds the stand-in for NVIDIA's driver library, and returns its folder. A process with this
// folder in LD_LIBRARY_PATH finds a CUDA GPU, which executes PTX on the CPU. See cmd/tools/standin.
func CUDAStandIn(tb testing.TB) string {
	tb.Helper()
	if !Linux || exec.Command("cc", "-std=gnu23", "-E", "-xc", os.DevNull).Run() != nil {
		SkipMissing(tb, "the CUDA stand-in needs Linux and a C23 compiler, such as GCC 16")
	}
	dir := tb.TempDir()
	if out, err := exec.Command("go", "run", "rpp-node/cmd/tools/standin", dir).CombinedOutput(); err != nil {
		tb.Fatalf("building the CUDA stand-in: %v\n%s", err, out)
	}
	return dir
}
