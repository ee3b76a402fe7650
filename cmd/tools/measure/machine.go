package main

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"

	"rpp-node/prover/platform/kernels"
)

var cpuModel = regexp.MustCompile(`(?m)^(?:model name|CPU part)\s*:\s*(.+)$`)

// thisMachine names the CPU, the usable cores and the kernels. Times and peaks of memory are comparable only if this name is the same.
func thisMachine() string {
	model := runtime.GOARCH
	info, _ := os.ReadFile("/proc/cpuinfo") // macOS has no such file.
	if match := cpuModel.FindSubmatch(info); match != nil {
		model = string(match[1])
	} else if brand, err := line(exec.Command("sysctl", "-n", "machdep.cpu.brand_string")); err == nil {
		model = brand
	}
	return fmt.Sprintf("%s, %d cores, %s", strings.Join(strings.Fields(model), " "), runtime.GOMAXPROCS(0), kernels.Selected())
}

// machineIsBusy reports whether other programs take over a fifth of the cores in each of three short trials.
// The load average cannot tell, because it includes the previous measurement.
func machineIsBusy() bool {
	const trial = 100 * time.Millisecond
	cores := runtime.GOMAXPROCS(0)
	for range 3 {
		start, before := time.Now(), ownCPUTime()
		var spinning sync.WaitGroup
		for range cores {
			spinning.Go(func() {
				for time.Since(start) < trial {
					continue
				}
			})
		}
		spinning.Wait()
		if ownCPUTime()-before >= trial*time.Duration(cores)*4/5 {
			return false
		}
	}
	return true
}

func ownCPUTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // It fails only for a wrong argument.
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
