//go:build !portable

package devices

import (
	"os"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/internal/recording/usage"
)

// bootAndCores returns the identifier of the host's current boot, and a bit for each core on
// which this process may run.
func bootAndCores() (boot, cores []byte, ok bool) {
	var allowed unix.CPUSet
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil || unix.SchedGetaffinity(os.Getpid(), &allowed) != nil {
		return nil, nil, false
	}
	cores = make([]byte, usage.MaxCores/8)
	for i := range usage.MaxCores {
		if allowed.IsSet(i) {
			cores[i/8] |= 1 << (i % 8)
		}
	}
	return boot, cores, true
}
