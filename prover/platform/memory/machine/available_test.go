package machine

import (
	"os"
	"testing"
)

func TestAvailableMemory(t *testing.T) {
	const meminfo = "MemTotal:       9000 kB\nMemFree:        1000 kB\nMemAvailable:   5000 kB\n"
	v2 := func(limit, stat string) map[string]string {
		return map[string]string{"proc/meminfo": meminfo, "proc/self/mountinfo": mountV2, "proc/self/cgroup": "0::/u\n",
			"sys/fs/cgroup/u/memory.max": limit, "sys/fs/cgroup/u/memory.stat": stat}
	}
	for _, c := range []struct {
		name  string
		files map[string]string
		want  int64
	}{
		{"nothing is known", nil, 0},
		{"no limit", v2("max\n", "anon 100\n"), 5000 << 10},
		{"the machine has less than the group", v2("9000000\n", "anon 100\n"), 5000 << 10},
		{"cached files do not count", v2("1000\n", "anon 100\nfile 800\nshmem 200\n"), 700},
		{"a full group is not unknown", v2("1000\n", "anon 1200\n"), 1},
		{"version 1", map[string]string{"proc/self/mountinfo": mountV1, "proc/self/cgroup": "4:memory:/\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "1000\n", "sys/fs/cgroup/memory/memory.stat": "rss 10\nshmem 20\ntotal_rss 100\ntotal_shmem 300\n"}, 600},
	} {
		if got := availableMemory(writeFiles(t, c.files)); got != c.want {
			t.Errorf("%s: %d, want %d", c.name, got, c.want)
		}
	}
}

func TestAvailableMemoryOnMacOS(t *testing.T) {
	counters := map[string]uint32{"vm.page_free_count": 1 << 20, "vm.page_pageable_external_count": 20, "vm.page_purgeable_count": 3}
	sysctl := func(name string) (uint32, error) {
		if n, ok := counters[name]; ok {
			return n, nil
		}
		return 0, os.ErrNotExist
	}
	if got, want := availableFromSysctl(sysctl, 16<<10), int64(16<<30+23*16<<10); got != want {
		t.Errorf("%d bytes are available, want %d", got, want)
	}
	delete(counters, "vm.page_pageable_external_count")
	if got := availableFromSysctl(sysctl, 16<<10); got != 0 {
		t.Errorf("%d bytes are available without the size of the file cache, want 0 for unknown", got)
	}
}
