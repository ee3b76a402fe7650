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

// attributes has a process in a group of its own. If the worker dies, the process exits at the end of its input.
func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// dataLimit returns the RLIMIT_DATA that a device's process inherits.
func dataLimit() int64 {
	soft, _ := rusage.Limit(syscall.RLIMIT_DATA)
	return soft
}

func limit(int, Options) error { return nil }

// yield gives a process a low priority. Only Linux can bind it to CPUs.
func yield(pid int, o Options) error {
	lowerPriority(pid, o.Nice)
	return nil
}

func widen(*os.File)     {}
func kills() uint64      { return 0 }
func resident(int) int64 { return 0 }

func cpuTimeOf(int) time.Duration { return 0 }
