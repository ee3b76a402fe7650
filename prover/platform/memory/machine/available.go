package machine

import (
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// AvailableBytes returns how many more bytes this process can use at the moment, before the machine swaps or its
// container reaches a limit. It returns 0 if that is unknown, and otherwise at least 1.
func AvailableBytes() int64 { return systemAvailable() }

// availableFromSysctl computes AvailableBytes from the sysctl counters of macOS. Besides the free pages, the kernel can
// reclaim cached files and purgeable memory without compressing or swapping.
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

// availableMemory computes AvailableBytes from Linux's /proc and cgroup files below rootDir, which is "/" except in
// tests.
func availableMemory(rootDir string) int64 {
	minBytes := int64(math.MaxInt64)
	if kib, ok := ReadCounters(filepath.Join(rootDir, "proc/meminfo"))["MemAvailable:"]; ok {
		minBytes = kib << 10
	}
	for _, l := range cgroupLimits(rootDir) {
		// The kernel can drop cached files, but not anonymous or shared memory, so only those two count as used.
		// Version 2 of cgroups calls them "anon" and "shmem". Version 1 uses names that begin with "total_", and its
		// "shmem" omits the descendant groups. The maximum is therefore right for both versions.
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
