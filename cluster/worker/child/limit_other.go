//go:build !linux

package child

import (
	"errors"
	"os"
	"syscall"
)

// Outside Linux, a device's process runs at its parent's priority and cannot be limited. A device
// without limits starts, which is enough for trials; one that asks for a limit is refused.

var errLinux = errors.New("child: limiting a device's memory or cores needs Linux; run workers there, or try a cluster with 'rpp-node dev'")

func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func limit(_ int, o Options) (*cgroup, error) {
	if o.MemoryBytes > 0 || o.CgroupDir != "" {
		return nil, errLinux
	}
	return nil, nil
}

func yield(_ int, o Options) error {
	if len(o.CPUs) > 0 {
		return errLinux
	}
	return nil
}

type cgroup struct{}

func (*cgroup) starved() bool { return false }
func (*cgroup) remove()       {}

func widen(*os.File)     {}
func kills() uint64      { return 0 }
func resident(int) int64 { return 0 }
