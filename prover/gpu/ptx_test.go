package gpu

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	goldilocks "rpp-node/prover/gpu/internal/goldilocks/steps"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/gpu/internal/steps"
)

// eachPTX calls a function with the PTX of every program, and fails if there is any other PTX.
func eachPTX(t *testing.T, check func(p source.Program, ptx string)) {
	const folder = "internal/cuda/ptx/"
	names := map[string]bool{}
	for _, p := range slices.Concat(steps.Programs(), goldilocks.Programs()) {
		ptx, err := os.ReadFile(folder + p.Name() + ".ptx")
		must(t, err)
		names[p.Name()] = true
		check(p, string(ptx))
	}
	if files, err := os.ReadDir(folder); len(files) != len(names) {
		t.Errorf("%d programs have %d files of PTX: %v", len(names), len(files), err)
	}
}

func TestPTXIsOfTheSource(t *testing.T) {
	eachPTX(t, func(p source.Program, ptx string) {
		if !strings.HasPrefix(ptx, source.Stamp(p.Text())) || strings.HasPrefix(ptx, source.Stamp(p.Text()+" ")) {
			t.Errorf("%s is stale, or passes for another source", p.Name())
		}
		// Local memory is an array that has not stayed in registers.
		if strings.Contains(ptx, ".local") || strings.Contains(ptx, ".extern") || strings.Contains(ptx, ".func") {
			t.Errorf("%s spills or calls a function", p.Name())
		}
	})
}

// Every kernel must fit into the 32 KiB of shared memory that OpenCL 1.2 guarantees. A Pascal GPU has more.
func TestSharedMemoryFits(t *testing.T) {
	declaration, largest := regexp.MustCompile(`\.shared .*\[(\d+)\];`), 0
	eachPTX(t, func(_ source.Program, ptx string) {
		for kernel := range strings.SplitSeq(ptx, ".entry ") {
			total := 0
			for _, m := range declaration.FindAllStringSubmatch(kernel, -1) {
				size, _ := strconv.Atoi(m[1])
				total += size
			}
			largest = max(largest, total)
		}
	})
	if largest < 16<<10 || largest > 32<<10 {
		t.Errorf("the largest kernel has %d bytes of shared memory, want an NTT's tile at least and 32 KiB at most", largest)
	}
}
