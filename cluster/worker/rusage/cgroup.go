package rusage

import (
	"math"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
)

// cgroupMount is where the limits of one version of control groups are found.
type cgroupMount struct {
	dir  string // in this machine's files
	root string // the group that lies there: in a container not the topmost
}

// cgroupLimit is the memory limit of one group.
type cgroupLimit struct {
	dir   string
	bytes int64
}

// ContainerBytes returns the smallest memory limit that containers and units set for this process, or 0 if there is none.
func ContainerBytes() int64 { return cgroupMemory("/") }

// cgroupMemory is ContainerBytes for the system files of Linux below a directory.
func cgroupMemory(files string) (least int64) {
	for _, l := range cgroupLimits(files) {
		if least == 0 || l.bytes < least {
			least = l.bytes
		}
	}
	return least
}

// cgroupLimits lists the memory limits of this process. Each group up the tree can have a limit
// of its own, and all of them hold.
func cgroupLimits(files string) (limits []cgroupLimit) {
	v1, v2 := cgroupMounts(files)
	of := func(m cgroupMount, group string, names ...string) {
		for _, dir := range groupsUp(m, group) {
			dir = filepath.Join(files, dir)
			for _, name := range names {
				if bytes := memoryLimitIn(filepath.Join(dir, name)); bytes != math.MaxInt64 {
					limits = append(limits, cgroupLimit{dir, bytes})
				}
			}
		}
	}
	b, _ := os.ReadFile(filepath.Join(files, "proc/self/cgroup"))
	for _, line := range strings.Split(string(b), "\n") {
		p := strings.SplitN(line, ":", 3) // hierarchy:controllers:group
		if len(p) != 3 {
			continue
		}
		for _, controller := range strings.Split(p[1], ",") {
			switch {
			case p[0] == "0" && p[1] == "":
				// Above memory.high the kernel slows a group down to a crawl.
				of(v2, p[2], "memory.max", "memory.high")
			case controller == "memory":
				of(v1, p[2], "memory.limit_in_bytes", "memory.stat")
			}
		}
	}
	return limits
}

// cgroupMounts finds both versions where they are mounted, or where they usually are.
func cgroupMounts(files string) (v1, v2 cgroupMount) {
	v1, v2 = cgroupMount{"/sys/fs/cgroup/memory", "/"}, cgroupMount{"/sys/fs/cgroup", "/"}
	b, _ := os.ReadFile(filepath.Join(files, "proc/self/mountinfo"))
	for _, line := range strings.Split(string(b), "\n") {
		place, kind, _ := strings.Cut(line, " - ")
		p, k := strings.Fields(place), strings.Fields(kind)
		if len(p) < 5 || len(k) < 3 {
			continue
		}
		m := cgroupMount{dir: unescaped(p[4]), root: unescaped(p[3])}
		switch {
		case k[0] == "cgroup2":
			v2 = m
		case k[0] == "cgroup" && strings.Contains(","+k[2]+",", ",memory,"):
			v1 = m
		}
	}
	return v1, v2
}

// unescaped undoes what the kernel writes for spaces and the like: \040.
func unescaped(s string) string {
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		if s[i] == '\\' && i+3 < len(s) {
			if n, err := strconv.ParseUint(s[i+1:i+4], 8, 8); err == nil {
				b.WriteByte(byte(n))
				i += 3
				continue
			}
		}
		b.WriteByte(s[i])
	}
	return b.String()
}

// groupsUp lists the folders of a group and of all above it that can be seen.
func groupsUp(m cgroupMount, group string) []string {
	group = path.Clean("/" + group)
	if inside, ok := strings.CutPrefix(group, strings.TrimSuffix(m.root, "/")); ok && (inside == "" || inside[0] == '/') {
		group = "/" + inside
	} else {
		group = "/" // a container that sees its own group only, under the name it has outside
	}
	var list []string
	for group = path.Clean(group); ; group = path.Dir(group) {
		list = append(list, path.Join(m.dir, group))
		if group == "/" {
			return list
		}
	}
}

// memoryLimitIn reads a file with one number, or memory.stat of version 1, which also knows
// of the groups that cannot be seen. Without a limit it is the largest number.
func memoryLimitIn(file string) int64 {
	b, err := os.ReadFile(file)
	if err != nil {
		return math.MaxInt64
	}
	text := strings.TrimSpace(string(b))
	if filepath.Base(file) == "memory.stat" {
		_, text, _ = strings.Cut("\n"+text, "\nhierarchical_memory_limit ")
		text, _, _ = strings.Cut(text, "\n")
	}
	// "max", and numbers beyond any machine's memory, are how the kernel says "none".
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n <= 0 || n >= 1<<60 {
		return math.MaxInt64
	}
	return n
}
