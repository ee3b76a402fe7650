//go:build !linux || portable

package child

import (
	"os"
	"syscall"
	"time"

	"rpp-node/cluster/process/rusage"
)

// This file replaces the Linux-specific control of a device's child process on other systems, or if the build tag
// portable is set.

// EnforcesMemory says whether the system keeps a device's process within Options.MemoryBytes. Outside Linux it does
// not, and the only protection is that jobs are admitted by their predicted memory.
const EnforcesMemory = false

// sysProcAttr puts a child into its own process group. If the worker dies, the child exits at the end of its input.
func sysProcAttr() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// dataLimit returns the RLIMIT_DATA that a device's process inherits.
func dataLimit() int64 {
	soft, _ := rusage.Limit(syscall.RLIMIT_DATA)
	return soft
}

func limitMemory(int, Options) error { return nil }

// setPriority gives a process a low priority.
func setPriority(pid, nice int) { lowerPriority(pid, nice) }

// The remaining functions need Linux. Here they do nothing, or return 0 for an unknown value.

func enlargePipe(*os.File)    {}
func oomKillCount() uint64    { return 0 }
func residentBytes(int) int64 { return 0 }

func cpuTimeOf(int) time.Duration { return 0 }
