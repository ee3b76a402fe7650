package datadir

import (
	"fmt"
	"syscall"
)

// filesMin is the minimum number of free inodes. The store creates files while it runs.
const filesMin = 1000

// InodeShortage returns a message if the file system of dir has too few free inodes, and otherwise "". Some file
// systems do not count inodes, and never have a shortage.
func InodeShortage(dir string) string {
	var s syscall.Statfs_t
	if syscall.Statfs(dir, &s) != nil {
		return ""
	}
	return inodeShortage(uint64(s.Files), uint64(s.Ffree))
}

func inodeShortage(total, free uint64) string {
	if total == 0 || free >= filesMin {
		return ""
	}
	return fmt.Sprintf("the disk has only %d free inodes, but %d are needed: delete small files, or use a file system with more inodes", free, filesMin)
}
