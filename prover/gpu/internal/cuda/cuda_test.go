package cuda

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"rpp-node/prover/gpu/internal/source"
)

func TestPTXIsOfTheSource(t *testing.T) {
	for _, p := range source.Programs() {
		// Local memory is an array that has not stayed in registers.
		if text, err := ptx(p.Name(), p.Text()); err != nil || strings.Contains(text, ".local") || strings.Contains(text, ".extern") {
			t.Errorf("%s is stale, spills or calls out: %v", p.Name(), err)
		}
		if _, err := ptx(p.Name(), p.Text()+" "); err == nil {
			t.Errorf("%s passes for another source", p.Name())
		}
	}
}

// Every kernel must fit into the 32 KiB of shared memory that OpenCL 1.2 guarantees. A Pascal GPU has more.
func TestSharedMemoryFits(t *testing.T) {
	declaration, largest := regexp.MustCompile(`\.shared .*\[(\d+)\];`), 0
	for _, p := range source.Programs() {
		text, err := ptx(p.Name(), p.Text())
		if err != nil {
			t.Fatal(err)
		}
		for kernel := range strings.SplitSeq(text, ".entry ") {
			total := 0
			for _, m := range declaration.FindAllStringSubmatch(kernel, -1) {
				bytes, _ := strconv.Atoi(m[1])
				total += bytes
			}
			largest = max(largest, total)
		}
	}
	if largest < 4<<source.TileBits || largest > 32<<10 {
		t.Errorf("the largest kernel has %d bytes of shared memory, want an NTT's tile at least and 32 KiB at most", largest)
	}
}
