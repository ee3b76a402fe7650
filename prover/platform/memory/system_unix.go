//go:build unix

package memory

import (
	"fmt"
	"math"
	"syscall"
	"unsafe"
)

func allocate(size int) ([]byte, error) {
	return syscall.Mmap(-1, 0, size, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
}

func probe(bytes int64) error {
	raw, err := allocate(int(bytes))
	if err != nil {
		return err
	}
	return syscall.Munmap(raw)
}

func mappingsAreLimited() bool {
	const unlimited = math.MaxInt64 // The systems' values for no limit are at least this.
	for _, resource := range []int{syscall.RLIMIT_AS, syscall.RLIMIT_DATA} {
		var limit syscall.Rlimit
		if syscall.Getrlimit(resource, &limit) != nil || limit.Cur < unlimited {
			return true
		}
	}
	return false
}

func unmapRegion(r region) {
	if err := syscall.Munmap(r.raw); err != nil {
		panic(fmt.Sprintf("memory: cannot unmap: %v", err)) // not a mapping of ours
	}
}

// remap replaces the pages of b. If it fails, b may have no pages at all.
func remap(b []uint32, flags, fd int, offset int64) bool {
	_, _, errno := syscall.Syscall6(syscall.SYS_MMAP, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(4*len(b)),
		syscall.PROT_READ|syscall.PROT_WRITE, uintptr(flags|syscall.MAP_FIXED), uintptr(fd), uintptr(offset))
	return errno == 0
}

// renew is remap with new anonymous pages.
func renew(b []uint32) bool { return remap(b, syscall.MAP_ANON|syscall.MAP_PRIVATE, -1, 0) }
