package gpu

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/testenv"
)

// withoutBarrier has one mutant for each barrier in the kernels.
var withoutBarrier = []mutant{
	{nil, "move", "BARRIER;", ""},
	{nil, "ntt_koalabear", "round = 0;\n  BARRIER;", "round = 0;"},
	{nil, "ntt_koalabear", "forward);\n    BARRIER;", "forward);"},
}

// useOclgrind makes Oclgrind the only OpenCL platform. Oclgrind is a simulator that reports data races,
// accesses outside a buffer, and barriers that only some items reach. It must be chosen before the process
// first uses OpenCL.
func useOclgrind(t *testing.T) {
	libraries, err := filepath.Glob("/usr/lib/oclgrind/liboclgrind-rt-icd.so")
	must(t, err)
	if len(libraries) == 0 {
		testenv.SkipMissing(t, "oclgrind")
	}
	vendors := t.TempDir()
	must(t, os.WriteFile(filepath.Join(vendors, "oclgrind.icd"), []byte(libraries[0]+"\n"), 0o644))
	for name, value := range map[string]string{
		"OCL_ICD_VENDORS": vendors, "RPP_TEST_GPU": "opencl",
		"OCLGRIND_DATA_RACES": "1", "OCLGRIND_UNIFORM_WRITES": "1", "OCLGRIND_MAX_ERRORS": "3",
		// Oclgrind 21.10 executes optimised code wrongly: it lacks rotations, and does not mask 4-bit integers.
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

func TestRacesGate(t *testing.T) {
	if os.Getenv("RPP_TEST_RACES") == "" {
		testenv.SkipToStep(t, "make gate-gpu-races")
	}
	useOclgrind(t)
	kernels, caught := 0, 0
	report := simulate(t, func(d *Device) {
		x := field.KoalaBear5
		for _, hash := range hashes {
			must(t, d.examine(standardExam(x, hash)))
		}
		must(t, largeNTT.compare(d, x))
		must(t, nttCase{source.TileBits + 5, 0, sectorBits, true}.compare(d, x))
		kernels = len(d.kernels)
	})
	if report != "" {
		t.Errorf("Oclgrind reports:\n%s", report)
	}
	for _, m := range withoutBarrier {
		report := simulate(t, func(d *Device) {
			m.Driver = d.driver
			d.driver = m
			t.Log(nttCase{9, 1, sectorBits, true}.compare(d, field.KoalaBear5)) // the result may be right by chance
		})
		if strings.Contains(report, "data race") {
			caught++
		} else {
			t.Errorf("%s without %q: Oclgrind reports no race: %q", m.program, m.old, report)
		}
	}
	fmt.Printf("gpu-races kernels=%d report_bytes=%d removed_barriers=%d/%d\n", kernels, len(report), caught, len(withoutBarrier))
}
