package rusage

import (
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// AvailableBytes returns how many more bytes this process can use at the moment, before the
// machine swaps or its container reaches a limit. It returns 0 if the system does not say.
func AvailableBytes() int64 { return systemAvailable() }

// availableFromSysctl is AvailableBytes for the sysctl counters of macOS. Besides the free pages, the kernel can take
// cached files and purgeable memory without compressing or swapping.
func availableFromSysctl(sysctl func(name string) (uint32, error), pageBytes int) int64 {
	var pages int64
	for _, name := range []string{"vm.page_free_count", "vm.page_pageable_external_count", "vm.page_purgeable_count"} {
		n, err := sysctl(name)
		if err != nil {
			return 0
		}
		pages += int64(n)
	}
	return max(pages*int64(pageBytes), 1)
}

// availableMemory is AvailableBytes for the system files of Linux below a directory.
func availableMemory(rootDir string) int64 {
	minBytes := int64(math.MaxInt64)
	if kib, ok := ReadCounters(filepath.Join(rootDir, "proc/meminfo"))["MemAvailable:"]; ok {
		minBytes = kib << 10
	}
	for _, l := range cgroupLimits(rootDir) {
		// The kernel can drop cached files, but not anonymous or shared memory. Version 1 reports
		// those two under names that begin with total_, and its own "shmem" omits the groups below.
		stat := ReadCounters(filepath.Join(l.dir, "memory.stat"))
		used := max(stat["anon"]+stat["shmem"], stat["total_rss"]+stat["total_shmem"])
		minBytes = min(minBytes, l.bytes-used)
	}
	if minBytes == math.MaxInt64 {
		return 0
	}
	return max(minBytes, 1)
}

// ReadCounters reads a file whose lines begin with a name and a number. A missing file has no counters.
func ReadCounters(file string) map[string]int64 {
	b, _ := os.ReadFile(file)
	counters := map[string]int64{}
	for line := range strings.Lines(string(b)) {
		if fields := strings.Fields(line); len(fields) >= 2 {
			if n, err := strconv.ParseInt(fields[1], 10, 64); err == nil {
				counters[fields[0]] = n
			}
		}
	}
	return counters
}
