//width:both

package steps

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
)

// withoutBarrier returns one mutant for each barrier in the kernels of a scheme.
func withoutBarrier(x *field.Ext, hash program) []mutant {
	return []mutant{
		{nil, moving.Name(), "BARRIER;", ""},
		{nil, nttModule.over(x.Base).Name(), "round = 0;\n  BARRIER;", "round = 0;"},
		{nil, nttModule.over(x.Base).Name(), "forward);\n    BARRIER;", "forward);"},
		{nil, hash.Name(), "if (level > 0) GLOBAL_BARRIER;", ""},
		{nil, friModule.overExt(x).Name(), "if (level > 0) BARRIER;", ""},
	}
}

// useOclgrind makes Oclgrind the only OpenCL platform. Oclgrind is a simulator that reports data races,
// accesses outside a buffer, and barriers that only some items reach. It must be chosen before the process
// first uses OpenCL.
func useOclgrind(t *testing.T) {
	const library = "/usr/lib/oclgrind/liboclgrind-rt-icd.so" // in Debian's package
	if _, err := os.Stat(library); err != nil {
		testenv.SkipMissing(t, "oclgrind")
	}
	vendors := t.TempDir()
	must(t, os.WriteFile(filepath.Join(vendors, "oclgrind.icd"), []byte(library+"\n"), 0o644))
	for name, value := range map[string]string{
		"OCL_ICD_VENDORS": vendors, "RPP_TEST_GPU": "opencl",
		"OCLGRIND_DATA_RACES": "1", "OCLGRIND_UNIFORM_WRITES": "1",
		"OCLGRIND_MAX_ERRORS": "1000000000", // this limit is for the whole process, and would hide later reports
		// Oclgrind 21.10 cannot execute the optimised kernels: it lacks rotations and saturating subtraction,
		// and it does not mask 4-bit integers. It also lacks the intrinsic that inlining a struct's return leaves.
		"OCLGRIND_BUILD_OPTIONS": "-cl-opt-disable -Dalways_inline=noinline",
	} {
		t.Setenv(name, value)
	}
}

// simulate opens a device of Oclgrind, calls use, and returns what Oclgrind has reported.
func simulate(t *testing.T, use func(d *Device)) string {
	log := filepath.Join(t.TempDir(), "log")
	t.Setenv("OCLGRIND_LOG", log)
	d := open(t)
	if !strings.Contains(d.Model, "Oclgrind") {
		t.Fatalf("the device is %s, not Oclgrind", d.Model)
	}
	use(d)
	report, err := os.ReadFile(log)
	must(t, err)
	return string(report)
}

// The kernels run without a report, and Oclgrind notices the removal of each barrier. The exam uses one hash
// function, because the hash kernels share their memory accesses (tree.cl).
func TestRacesGate(t *testing.T) {
	if os.Getenv("RPP_TEST_RACES") == "" {
		testenv.SkipToStep(t, "make gate-gpu-races")
	}
	useOclgrind(t)
	x, kernels, caught := extensionsOf(field.Fields[0])[1], 0, 0
	_, nodes := treeHashers(&system.System{Ext: x, Hash: suites[0]}, false)
	mutants := withoutBarrier(x, nodes.program)
	smallExam := func() *exam { // Oclgrind is slow.
		e := standardExam(x, suites[0])
		e.fri.LogBlowup, e.fri.QueryPoWBits, e.logs, e.widths = 1, 1, []int{4}, []int{gpusize.Strip + 1}
		return e
	}
	t.Run("kernels", func(t *testing.T) {
		report := simulate(t, func(d *Device) {
			seen := catalogOf(d)
			must(t, d.examine(smallExam()))
			must(t, d.checkNTT(x.Base, nttCase{tileBits + 1, 1, sectorBits, true}))
			must(t, d.checkPermutations(x.Base, 1, 2, 3))
			kernels = len(seen.kernels)
		})
		if report != "" {
			t.Errorf("Oclgrind reports:\n%.4000s", report)
		}
	})
	t.Run("barriers", func(t *testing.T) {
		for _, m := range mutants {
			report := simulate(t, func(d *Device) {
				m.Driver = d.Driver
				d.Driver = m
				if strings.Contains(m.old, "level") { // The results may be right by chance.
					t.Log(d.examine(smallExam()))
				} else {
					t.Log(d.checkNTT(x.Base, nttCase{8, 1, sectorBits, true}))
				}
			})
			if strings.Contains(report, "data race") {
				caught++
			} else {
				t.Errorf("%s without %q: Oclgrind reports no race: %.4000s", m.program, m.old, report)
			}
		}
	})
	fmt.Printf("gpu-races kernels=%d removed_barriers=%d/%d\n", kernels, caught, len(mutants))
}
