package gpu

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
)

// withoutBarrier has one mutant for each barrier in the kernels.
var withoutBarrier = []mutant{
	{nil, "move", "BARRIER;", ""},
	{nil, "ntt_koalabear", "round = 0;\n  BARRIER;", "round = 0;"},
	{nil, "ntt_koalabear", "forward);\n    BARRIER;", "forward);"},
	{nil, "poseidon2_koalabear", "if (level > 0) GLOBAL_BARRIER;", ""},
	{nil, "fri_koalabear5", "if (level > 0) BARRIER;", ""},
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
		// and it does not mask 4-bit integers.
		"OCLGRIND_BUILD_OPTIONS": "-cl-opt-disable",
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
	x, kernels, caught := field.KoalaBear5, 0, 0
	smallExam := func() *exam { // Oclgrind is slow.
		e := standardExam(x, merkle.Poseidon2)
		e.fri.LogBlowup, e.fri.QueryPoWBits, e.logs, e.widths = 1, 1, []int{4}, []int{source.Strip + 1}
		return e
	}
	t.Run("kernels", func(t *testing.T) {
		report := simulate(t, func(d *Device) {
			must(t, d.examine(smallExam()))
			must(t, d.checkNTT(x, nttCase{source.TileBits + 1, 1, sectorBits, true}))
			must(t, d.checkPermutations(x, 1, 2, 3))
			kernels = len(d.kernels)
		})
		if report != "" {
			t.Errorf("Oclgrind reports:\n%.4000s", report)
		}
	})
	t.Run("barriers", func(t *testing.T) {
		for _, m := range withoutBarrier {
			report := simulate(t, func(d *Device) {
				m.Driver = d.driver
				d.driver = m
				if strings.Contains(m.old, "level") { // The results may be right by chance.
					t.Log(d.examine(smallExam()))
				} else {
					t.Log(d.checkNTT(x, nttCase{8, 1, sectorBits, true}))
				}
			})
			if strings.Contains(report, "data race") {
				caught++
			} else {
				t.Errorf("%s without %q: Oclgrind reports no race: %.4000s", m.program, m.old, report)
			}
		}
	})
	fmt.Printf("gpu-races kernels=%d removed_barriers=%d/%d\n", kernels, caught, len(withoutBarrier))
}
