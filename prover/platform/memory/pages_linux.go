//go:build !portable

package memory

import (
	"io/fs"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// hugePages says whether large mappings ask for huge pages.
var hugePages = sync.OnceValue(func() bool {
	switch v, _ := syscall.Getenv(HugePages); v {
	case "on":
		return true
	case "off":
		return false
	}
	now, sys := clock.Load(), os.DirFS("/sys")
	return now != nil && offersHugePages(sys) && (ownsMemory(sys) || pageCost(*now) > dearPage)
})

// adviseHugePages asks for huge pages where they are faster. If the system refuses, b works with small pages.
func adviseHugePages(b []byte) {
	if hugePages() {
		_ = syscall.Madvise(b, syscall.MADV_HUGEPAGE)
	}
}

// offersHugePages reports whether sysfs shows that transparent huge pages are enabled.
func offersHugePages(sys fs.FS) bool {
	mode, err := fs.ReadFile(sys, "kernel/mm/transparent_hugepage/enabled")
	return err == nil && !strings.Contains(string(mode), "[never]")
}

// ownsMemory reports whether sysfs shows that the machine keeps its free memory. A virtual machine whose
// balloon device reports free pages returns its free huge pages to the host, and must fetch them again.
func ownsMemory(sys fs.FS) bool {
	const freePageReporting = 5 // the position of VIRTIO_BALLOON_F_REPORTING among a device's features
	if hyperV, _ := fs.Glob(sys, "bus/vmbus/drivers/hv_balloon/*-*"); len(hyperV) > 0 {
		return false
	}
	balloons, _ := fs.Glob(sys, "bus/virtio/drivers/virtio_balloon/virtio*/features") // the pattern is valid
	return !slices.ContainsFunc(balloons, func(path string) bool {
		features, _ := fs.ReadFile(sys, path) // an unreadable device counts as reporting
		return len(features) <= freePageReporting || features[freePageReporting] == '1'
	})
}

// dearPage is what the first use of a page that is there costs at least where a hypervisor
// shadows the page tables. Where the processor walks them itself it is a fiftieth.
const dearPage = time.Microsecond

// pageCost measures the first use of pages that are there: the least of a few tries. It is 0
// where pages come with their first use only.
func pageCost(now func() time.Time) time.Duration {
	const pages, tries = 64, 4
	page := syscall.Getpagesize()
	b := mapBytes(tries * pages * page)
	defer unmapRegion(region{raw: b})
	if populate(b) != nil {
		return 0 // nobody can say
	}
	least := time.Duration(math.MaxInt64)
	for try := range tries {
		began := now()
		for i := range pages {
			b[(try*pages+i)*page] = 1
		}
		least = min(least, now().Sub(began)/pages)
	}
	return least
}
