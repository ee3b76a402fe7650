//go:build !linux || portable

package child

import (
	"os"
	"syscall"
	"time"

	"rpp-node/cluster/worker/rusage"
)

// EnforcesMemory says whether the system keeps a device's process within Options.MemoryBytes. Outside
// Linux, only the predictions of jobs do that.
const EnforcesMemory = false

// sysProcAttr has a process in a group of its own. If the worker dies, the process exits at the end of its input.
func sysProcAttr() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// dataLimit returns the RLIMIT_DATA that a device's process inherits.
func dataLimit() int64 {
	soft, _ := rusage.Limit(syscall.RLIMIT_DATA)
	return soft
}

func limitMemory(int, Options) error { return nil }

// setPriorityAndAffinity gives a process a low priority. Only Linux can bind it to CPUs.
func setPriorityAndAffinity(pid int, o Options) error {
	lowerPriority(pid, o.Nice)
	return nil
}

func enlargePipe(*os.File)    {}
func oomKillCount() uint64    { return 0 }
func residentBytes(int) int64 { return 0 }

func cpuTimeOf(int) time.Duration { return 0 }
