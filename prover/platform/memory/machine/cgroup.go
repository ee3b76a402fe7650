package machine

import (
	"math"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
)

// This file finds the memory limits that Linux control groups (cgroups, version 1 or 2) set for this process.
// /proc/self/cgroup names the groups of the process, /proc/self/mountinfo says where their hierarchies are mounted, and
// the directory of each group and of its ancestors may have a limit. A rootDir parameter is prepended to all paths; it
// is "/" except in tests.

// cgroupMount describes where a cgroup hierarchy is mounted.
type cgroupMount struct {
	dir  string // the mount point
	root string // the group that appears at the mount point; in a container, this may not be the topmost group
}

// cgroupLimit is the memory limit of one group.
type cgroupLimit struct {
	dir   string
	bytes int64
}

// ContainerBytes returns the smallest cgroup memory limit of this process, such as that of a container or a systemd
// unit, or 0 if there is no limit.
func ContainerBytes() int64 { return cgroupMemory("/") }

// cgroupMemory computes ContainerBytes from the files below rootDir.
func cgroupMemory(rootDir string) (minBytes int64) {
	for _, l := range cgroupLimits(rootDir) {
		if minBytes == 0 || l.bytes < minBytes {
			minBytes = l.bytes
		}
	}
	return minBytes
}

// cgroupLimits lists the memory limits of this process's group and of its ancestors. All of these limits apply.
func cgroupLimits(rootDir string) (limits []cgroupLimit) {
	v1, v2 := cgroupMounts(rootDir)
	addLimits := func(dirs []string, names ...string) {
		for _, dir := range dirs {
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
			case fields[0] == "0" && fields[1] == "": // the single hierarchy of version 2
				// memory.high counts as a limit, because the kernel throttles a group severely above it.
				addLimits(ancestorDirs(v2, fields[2]), "memory.max", "memory.high")
			case controller == "memory":
				dirs := ancestorDirs(v1, fields[2])
				addLimits(dirs, "memory.limit_in_bytes")
				addLimits(dirs[len(dirs)-1:], "memory.stat") // This file is slow, and adds only the groups above the mount.
			}
		}
	}
	return limits
}

// cgroupMounts returns the mounts of version 1's memory controller and of version 2. For a mount that mountinfo does
// not list, it returns the usual location.
func cgroupMounts(rootDir string) (v1, v2 cgroupMount) {
	v1, v2 = cgroupMount{"/sys/fs/cgroup/memory", "/"}, cgroupMount{"/sys/fs/cgroup", "/"}
	b, _ := os.ReadFile(filepath.Join(rootDir, "proc/self/mountinfo"))
	for _, line := range strings.Split(string(b), "\n") {
		// A line reads "id parent device root mountpoint options... - type source superoptions".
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

// unescapeOctal decodes the octal escapes in a path from mountinfo, such as \040 for a space.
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

// ancestorDirs lists the directories of a group and of its ancestors, as far up as the mount shows them. For example,
// if the group /a is mounted at /cg, the group /a/b/c gives /cg/b/c, /cg/b and /cg.
func ancestorDirs(m cgroupMount, group string) []string {
	group = path.Clean("/" + group)
	if inside, ok := strings.CutPrefix(group, strings.TrimSuffix(m.root, "/")); ok && (inside == "" || inside[0] == '/') {
		group = "/" + inside
	} else {
		// The group's name is not below the mount's root. This happens in a container that sees only its own group,
		// but under the name that the group has outside.
		group = "/"
	}
	var list []string
	for group = path.Clean(group); ; group = path.Dir(group) {
		list = append(list, path.Join(m.dir, group))
		if group == "/" {
			return list
		}
	}
}

// readMemoryLimit returns the limit in bytes from a file with a single number, or from version 1's memory.stat, whose
// hierarchical_memory_limit also covers ancestors outside the mount. It returns math.MaxInt64 if there is no limit or
// the file cannot be read.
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
	// The kernel writes "max", or a number beyond any machine's memory, for a group without a limit.
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n <= 0 || n >= 1<<60 {
		return math.MaxInt64
	}
	return n
}
