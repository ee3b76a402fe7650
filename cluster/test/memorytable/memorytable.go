package memorytable

import (
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"rpp-node/cluster/internal/base/share"
)

var rowPattern = regexp.MustCompile(`(?m)^\| ([^|]+) \| ([0-9]+) \| ([0-9]+) \|`)

// row has the limits of one part, usually and while the voter is short of memory.
type row struct{ usualBytes, shortBytes int64 }

// rows returns the rows by their names.
func rows(t testing.TB) map[string]row {
	t.Helper()
	_, section, _ := strings.Cut(page(t), "### Memory of a voter\n")
	section, _, _ = strings.Cut(section, "\n#")
	bytes := func(cell string) int64 {
		mebibytes, err := strconv.ParseInt(cell, 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		return mebibytes << 20
	}
	byName := map[string]row{}
	for _, match := range rowPattern.FindAllStringSubmatch(section, -1) {
		byName[match[1]] = row{bytes(match[2]), bytes(match[3])}
	}
	return byName
}

// Check fails the test if the bytes exceed the row with that name, or if there is no such row.
func Check(t testing.TB, name string, usualBytes, shortBytes int64) {
	t.Helper()
	if r := rows(t)[name]; usualBytes > r.usualBytes || shortBytes > r.shortBytes {
		t.Errorf("%s can take %d and %d MiB, but docs/reference/machines.md says %d and %d MiB",
			name, usualBytes>>20, shortBytes>>20, r.usualBytes>>20, r.shortBytes>>20)
	}
}

// LiveBytes measures the heap and the stacks of this process, without garbage.
func LiveBytes() int64 {
	runtime.GC()
	runtime.GC() // The second collection empties the pools.
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc + stats.StackInuse)
}

// Shortage returns the pressure of a node that is always short of memory.
func Shortage() *share.Pressure {
	return &share.Pressure{MachineBytes: 1, LiveBytes: func() int64 { return 1 }, Log: slog.New(slog.DiscardHandler)}
}

// page reads the page from a directory above that of the test.
func page(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		text, err := os.ReadFile(filepath.Join(dir, "docs", "reference", "machines.md"))
		if err == nil {
			return string(text)
		}
	}
	t.Fatal("docs/reference/machines.md is missing")
	return ""
}
