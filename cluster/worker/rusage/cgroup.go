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
func cgroupMemory(rootDir string) (minBytes int64) {
	for _, l := range cgroupLimits(rootDir) {
		if minBytes == 0 || l.bytes < minBytes {
			minBytes = l.bytes
		}
	}
	return minBytes
}

// cgroupLimits lists the memory limits of this process. Each group up the tree can have a limit
// of its own, and all of them hold.
func cgroupLimits(rootDir string) (limits []cgroupLimit) {
	v1, v2 := cgroupMounts(rootDir)
	addLimits := func(m cgroupMount, group string, names ...string) {
		for _, dir := range ancestorDirs(m, group) {
			dir = filepath.Join(rootDir, dir)
			for _, name := range names {
				if bytes := readMemoryLimit(filepath.Join(dir, name)); bytes != math.MaxInt64 {
					limits = append(limits, cgroupLimit{dir, bytes})
				}
			}
		}
	}
	b, _ := os.ReadFile(filepath.Join(rootDir, "proc/self/cgroup"))
	for _, line := range strings.Split(string(b), "\n") {
		fields := strings.SplitN(line, ":", 3) // hierarchy:controllers:group
		if len(fields) != 3 {
			continue
		}
		for _, controller := range strings.Split(fields[1], ",") {
			switch {
			case fields[0] == "0" && fields[1] == "":
				// Above memory.high the kernel slows a group down to a crawl.
				addLimits(v2, fields[2], "memory.max", "memory.high")
			case controller == "memory":
				addLimits(v1, fields[2], "memory.limit_in_bytes", "memory.stat")
			}
		}
	}
	return limits
}

// cgroupMounts finds both versions where they are mounted, or where they usually are.
func cgroupMounts(rootDir string) (v1, v2 cgroupMount) {
	v1, v2 = cgroupMount{"/sys/fs/cgroup/memory", "/"}, cgroupMount{"/sys/fs/cgroup", "/"}
	b, _ := os.ReadFile(filepath.Join(rootDir, "proc/self/mountinfo"))
	for _, line := range strings.Split(string(b), "\n") {
		mountPart, filesystemPart, _ := strings.Cut(line, " - ")
		mountFields, filesystemFields := strings.Fields(mountPart), strings.Fields(filesystemPart)
		if len(mountFields) < 5 || len(filesystemFields) < 3 {
			continue
		}
		m := cgroupMount{dir: unescapeOctal(mountFields[4]), root: unescapeOctal(mountFields[3])}
		switch {
		case filesystemFields[0] == "cgroup2":
			v2 = m
		case filesystemFields[0] == "cgroup" && strings.Contains(","+filesystemFields[2]+",", ",memory,"):
			v1 = m
		}
	}
	return v1, v2
}

// unescapeOctal undoes what the kernel writes for spaces and the like: \040.
func unescapeOctal(s string) string {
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

// ancestorDirs lists the folders of a group and of all above it that can be seen.
func ancestorDirs(m cgroupMount, group string) []string {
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

// readMemoryLimit reads a file with one number, or memory.stat of version 1, which also knows
// of the groups that cannot be seen. Without a limit it is the largest number.
func readMemoryLimit(file string) int64 {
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
