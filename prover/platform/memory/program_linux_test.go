//go:build !portable

package memory

import (
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/platform/testenv"
)

// TestUnchanged: only the program's own mappings count, that nobody writes and that hold what
// the file does.
func TestUnchanged(t *testing.T) {
	const smaps = `00400000-00402000 r--p 00000000 fe:00 123                        /opt/my node
Size:                  8 kB
Rss:                   8 kB
Anonymous:             0 kB
VmFlags: rd mr mw me
00402000-01470000 r-xp 00002000 fe:00 123                        /opt/my node
Anonymous:             4 kB
01470000-026a8000 r--p 01070000 fe:00 123                        /opt/my node
Anonymous:             0 kB
026a8000-02740000 rw-p 022a8000 fe:00 123                        /opt/my node
Anonymous:             0 kB
02740000-04789000 rw-p 00000000 00:00 0                          [heap]
Anonymous:             0 kB
7f0000000000-7f0000010000 r--p 00000000 fe:00 7                  /opt/my node.db
Anonymous:             0 kB
7f0000020000-7f0000030000 r--p 00000000 00:00 0
Anonymous:             0 kB
`
	want := []span{{0x400000, 0x402000}, {0x1470000, 0x26a8000}}
	if got := unchanged(smaps, "/opt/my node"); !slices.Equal(got, want) {
		t.Errorf("%x, want %x", got, want)
	}
	if got := unchanged("", "x"); got != nil {
		t.Errorf("an empty list has %x", got)
	}
}

// TestReleaseProgram: most of the program goes, and it runs on.
func TestReleaseProgram(t *testing.T) {
	if len(program()) == 0 {
		testenv.SkipMissing(t, "the system does not list the mappings of the program")
	}
	for range 3 {
		ReleaseProgram()
		if s := strings.Repeat("ab", 3); s != "ababab" {
			t.Fatalf("the program is not what it was: %q", s)
		}
	}
	if runtime.GOARCH != "amd64" {
		testenv.SkipHardware(t, "an amd64 CPU") // under qemu, the list of mappings shows no advice
	}
	smaps, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		t.Fatal(err)
	}
	name, err := os.Readlink("/proc/self/exe")
	if err != nil {
		t.Fatal(err)
	}
	// In pieces, or one use would bring back all that a huge page has.
	if now := len(unchanged(string(smaps), name)); now <= len(program()) {
		t.Errorf("the program lies in %d mappings, %d before", now, len(program()))
	}
}
