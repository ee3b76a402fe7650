//width:both

package steps

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/platform/testenv"
)

// open opens the GPU that RPP_TEST_GPU names. Compiling for OpenCL takes a minute, so that it is not sought.
func open(t *testing.T) *Device {
	t.Helper()
	name := os.Getenv("RPP_TEST_GPU")
	if name == "" {
		testenv.SkipToStep(t, "make gate-gpu")
	}
	c, err := hardware.Open(name)
	must(t, err)
	d := New(c)
	for _, f := range field.Fields {
		d.passed[f] = true // so that planted faults reach the proofs
	}
	t.Cleanup(func() {
		if d.LiveBytes > 0 {
			t.Errorf("%d bytes of buffers outlive their job", d.LiveBytes)
		}
		must(t, d.Close())
	})
	return d
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

var cpu = device.NewCPU(2)

// lowCrown leaves the processor next to nothing, even of the smallest variants.
var lowCrown = shard.Plan{LogCrown: 2, LogGather: 3}

// mutant is a driver that changes a program's text.
type mutant struct {
	driver.Driver
	program, old, new string
}

func (m mutant) Build(name, text string) (driver.Program, error) {
	if name == m.program {
		if !strings.Contains(text, m.old) {
			return 0, fmt.Errorf("%s does not contain %q", name, m.old)
		}
		text = strings.Replace(text, m.old, m.new, 1)
	}
	return m.Driver.Build(name, text)
}

// faulty is a driver that gives its launches to a function first.
type faulty struct {
	driver.Driver
	before func(k driver.Kernel, args []driver.Arg) error
}

func (f faulty) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	if err := f.before(k, args); err != nil {
		return err
	}
	return f.Driver.Launch(k, groups, columns, args)
}

// wantOnGPU checks that the GPU has done all work since it was last asked, within its Footprint.
func wantOnGPU(t *testing.T, d *Device, what any) hardware.Usage {
	t.Helper()
	u := d.Usage()
	if u.Tasks == 0 || u.Fallbacks > 0 || u.Declined != "" || u.PeakBytes > u.Predicted {
		t.Errorf("%v: %+v", what, u)
	}
	return u
}

// standInModel is the name of the GPU that the CUDA stand-in shows. See cmd/tools/standin.
const standInModel = "PTX stand-in"

// kernelsOf returns the names of the kernels in a program's PTX.
func kernelsOf(t *testing.T, p source.Program) map[string]bool {
	ptx, err := os.ReadFile(proverFolder + "gpu/internal/cuda/ptx/" + p.Name() + ".ptx")
	must(t, err)
	names := map[string]bool{}
	for _, m := range regexp.MustCompile(`\.entry (\w+)`).FindAllSubmatch(ptx, -1) {
		names[string(m[1])] = true
	}
	return names
}

// catalog is a driver that notes the programs and kernels that are asked for.
type catalog struct {
	driver.Driver
	mu       sync.Mutex
	programs map[driver.Program]string
	kernels  map[[2]string]bool // by the names of program and kernel
}

// catalogOf must precede the first use of a device.
func catalogOf(d *Device) *catalog {
	c := &catalog{Driver: d.Driver, programs: map[driver.Program]string{}, kernels: map[[2]string]bool{}}
	d.Driver = c
	return c
}

func (c *catalog) Build(name, text string) (driver.Program, error) {
	p, err := c.Driver.Build(name, text)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.programs[p] = name
	return p, err
}

func (c *catalog) Kernel(p driver.Program, name string) (driver.Kernel, error) {
	c.kernels[[2]string{c.programs[p], name}] = true
	return c.Driver.Kernel(p, name)
}

// rerunOnStandIn runs the tests of this package again, in a process in which the CUDA stand-in executes the PTX. It leaves out
// the tests whose names match skip, and prints the figures of the others, which must include the given one.
func rerunOnStandIn(t *testing.T, d *Device, skip, figure string) {
	if !d.Emulated {
		testenv.SkipToStep(t, "make gate-gpu GPU=opencl")
	}
	c := exec.Command(os.Args[0], "-test.v", "-test.skip=^Test("+skip+")$")
	c.Env = append(os.Environ(), "LD_LIBRARY_PATH="+testenv.CUDAStandIn(t), "RPP_TEST_GPU=cuda", "WIPED=1")
	out, err := c.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "\n"+figure+" ") {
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
