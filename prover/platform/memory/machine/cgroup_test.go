package machine

import (
	"os"
	"path/filepath"
	"testing"
)

const (
	mountV2     = "30 23 0:26 / /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw,nsdelegate\n"
	mountV1     = "31 23 0:27 / /sys/fs/cgroup/memory rw,nosuid - cgroup cgroup rw,memory\n32 23 0:28 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu\n"
	mountHybrid = mountV1 + "33 23 0:29 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw\n"
)

// Each row is what the kernel shows a process in one kind of container or unit.
func TestMemoryLimits(t *testing.T) {
	for _, c := range []struct {
		name  string
		files map[string]string
		want  int64
	}{
		{"nothing is known", nil, 0},
		{"v2, no limit", map[string]string{"proc/self/mountinfo": mountV2, "proc/self/cgroup": "0::/a\n", "sys/fs/cgroup/a/memory.max": "max\n"}, 0},
		{"v2, a container", map[string]string{"proc/self/mountinfo": mountV2, "proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "1000000\n"}, 1000000},
		{"v2, a systemd unit", map[string]string{"proc/self/mountinfo": mountV2, "proc/self/cgroup": "0::/system.slice/rpp.service\n",
			"sys/fs/cgroup/system.slice/rpp.service/memory.max": "2000000\n", "sys/fs/cgroup/system.slice/memory.max": "max\n"}, 2000000},
		{"v2, the slice has less than the unit", map[string]string{"proc/self/mountinfo": mountV2, "proc/self/cgroup": "0::/system.slice/rpp.service\n",
			"sys/fs/cgroup/system.slice/rpp.service/memory.max": "2000000\n", "sys/fs/cgroup/system.slice/memory.max": "1500000\n"}, 1500000},
		{"v2, slowed down before it is stopped", map[string]string{"proc/self/mountinfo": mountV2, "proc/self/cgroup": "0::/u\n",
			"sys/fs/cgroup/u/memory.max": "2000000\n", "sys/fs/cgroup/u/memory.high": "1200000\n"}, 1200000},
		{"v2, without mountinfo", map[string]string{"proc/self/cgroup": "0::/u\n", "sys/fs/cgroup/u/memory.max": "3000000\n"}, 3000000},
		{"v1, a unit", map[string]string{"proc/self/mountinfo": mountV1, "proc/self/cgroup": "5:cpu:/other\n4:memory:/system.slice/rpp.service\n",
			"sys/fs/cgroup/memory/system.slice/rpp.service/memory.limit_in_bytes": "4000000\n", "sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n"}, 4000000},
		{"v1, no limit", map[string]string{"proc/self/mountinfo": mountV1, "proc/self/cgroup": "4:memory:/\n", "sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n"}, 0},
		{"v1, a container that has a name outside", map[string]string{
			"proc/self/mountinfo": "31 23 0:27 /docker/abc /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory\n", "proc/self/cgroup": "4:memory:/docker/abc\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "5000000\n"}, 5000000},
		{"v1, a pod above the container has less", map[string]string{
			"proc/self/mountinfo": "31 23 0:27 /pod/abc /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory\n", "proc/self/cgroup": "4:memory:/pod/abc\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "5000000\n", "sys/fs/cgroup/memory/memory.stat": "cache 1\nhierarchical_memory_limit 4500000\nrss 2\n"}, 4500000},
		{"v1 for memory, v2 beside it", map[string]string{"proc/self/mountinfo": mountHybrid, "proc/self/cgroup": "4:memory:/u\n0::/u\n",
			"sys/fs/cgroup/memory/u/memory.limit_in_bytes": "6000000\n"}, 6000000},
		{"mounted elsewhere", map[string]string{"proc/self/mountinfo": "30 23 0:26 / /my\\040groups rw - cgroup2 none rw\n", "proc/self/cgroup": "0::/u\n",
			"my groups/u/memory.max": "7000000\n"}, 7000000},
	} {
		if got := cgroupMemory(writeFiles(t, c.files)); got != c.want {
			t.Errorf("%s: %d, want %d", c.name, got, c.want)
		}
	}
}

// writeFiles returns a new directory that has the given files.
func writeFiles(t *testing.T, files map[string]string) string {
	t.Helper()
	root := t.TempDir()
	for name, text := range files {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return root
}
