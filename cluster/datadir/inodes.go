package datadir

import (
	"fmt"
	"syscall"
)

// filesMin is how many files must be possible: the store makes some as it goes.
const filesMin = 1000

// InodeShortage says that a disk has room for bytes perhaps, and not for files: empty if it has. Some
// file systems do not count them.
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
	return fmt.Sprintf("the disk has inodes for %d more files only, %d are needed: delete small files, or use a file system with more inodes", free, filesMin)
}
