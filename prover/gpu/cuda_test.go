package gpu

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/testenv"
)

// hostDialect makes C of the kernels.
const hostDialect = `typedef unsigned uint; typedef unsigned long ulong; uint place[2];
#define __kernel
#define __global
#define __constant const
#define get_global_id(d) place[d]
#define atomic_min(p, v) (*(p) = least(*(p), v))
`

// The CUDA driver's calls, against testdata/libcuda.c. No PTX is executed.
func TestCUDACalls(t *testing.T) {
	d := open(t)
	if d.Model == "stand-in" {
		if !d.ECC || d.MemoryBytes != 5<<30 {
			t.Errorf("%+v", d.Info)
		}
		fuzz(t, d, 12)
		if _, err := d.kernel(moving, "none"); err == nil || !strings.Contains(err.Error(), "1 (STAND_IN)") {
			t.Errorf("a kernel that there is not: %v", err)
		}
		return
	} else if !d.Emulated {
		testenv.SkipToStep(t, "make gate-gpu GPU=opencl")
	}
	dir := t.TempDir()
	run := func(input string, command ...string) {
		c := exec.Command(command[0], command[1:]...)
		c.Stdin, c.Env = strings.NewReader(input), append(os.Environ(), "LD_LIBRARY_PATH="+dir, "RPP_TEST_GPU=cuda")
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
	}
	run("", "cc", "-std=gnu11", "-shared", "-fPIC", "-o", dir+"/libcuda.so.1", "testdata/libcuda.c")
	for _, p := range source.Programs() {
		run(hostDialect+p.Text(), "cc", "-O1", "-shared", "-fPIC", "-o", fmt.Sprintf("%s/%x.so", dir, blake3.Sum256([]byte(p.Text()))), "-xc", "-")
	}
	run("", os.Args[0], "-test.run=^TestCUDACalls$")
}
