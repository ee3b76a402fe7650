package devices

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strconv"
	"syscall"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/process/rusage"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/child"
	"rpp-node/cluster/worker/device"
	"rpp-node/cmd/internal/gpus"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/host"
	proverdevice "rpp-node/prover/engine/device"
	"rpp-node/prover/gpu"
	"rpp-node/prover/platform/kernels"
)

// ProcessCmd is the process of one device. Workers start it.
type ProcessCmd struct {
	Threads int          `default:"0"`
	Memory  cli.ByteSize `name:"memory-limit"`
	Keys    cli.ByteSize `name:"key-cache"`
	Slots   int          `name:"gpu-slots" default:"1"`
}

func (c *ProcessCmd) Run(e *cli.Env) error {
	dev, err := cli.CPU(c.Threads)
	if err != nil {
		return err
	}
	// A signal to all processes of a service reaches this one too. When it ends is for the
	// worker to say, which may want to finish what runs: it closes the pipe.
	signal.Ignore(syscall.SIGINT, syscall.SIGTERM, syscall.SIGUSR1, syscall.SIGUSR2)
	host.IgnoreHangup()
	o := device.Options{Threads: dev.Workers(), MemoryLimit: int64(c.Memory), KeyCacheBytes: int64(c.Keys), Now: time.Now, AnnouncesPrepare: true}
	return gpus.Serve(gpu.Name(e.Device), c.Slots, host.AvailableMemory, o)
}

// Share describes the resources that one device of a node may use.
type Share struct {
	Count   int
	Threads int
	Memory  int64
	Keys    int64 // memory for keys that are not in use
}

// Shares divides the machine's cores and memory among a node's devices, except where the
// configuration sets them.
func Shares(d config.Devices, worker bool, gpuCount int) Share {
	return machine{cores: runtime.GOMAXPROCS(0), bytes: host.TotalMemory() / 4 * 3}.shares(d, worker, gpuCount)
}

// machine is what all devices of a node may use together.
type machine struct {
	cores int
	bytes int64
}

// deviceBytesMin is the memory that each device must get if a machine is to have several by default.
const deviceBytesMin = 4 << 30

// defaultCount returns the number of CPU devices that users' circuits need to use all cores, as far as the memory allows.
// A worker whose threads are configured has one device.
func (m machine) defaultCount(d config.Devices) int {
	if d.Threads > 0 {
		return 1
	}
	needed := (m.cores + device.CircuitThreads - 1) / device.CircuitThreads
	fitting := int(m.bytes / cmp.Or(int64(d.Memory), deviceBytesMin))
	return max(min(needed, fitting, worker.MaxDevices), 1)
}

func (m machine) shares(d config.Devices, worker bool, gpuCount int) Share {
	s := Share{Count: d.Count, Threads: d.Threads, Memory: int64(d.Memory)}
	if s.Count < 0 {
		s.Count = 0
		if worker && gpuCount == 0 {
			s.Count = m.defaultCount(d)
		}
	}
	n := max(s.Count+gpuCount, 1)
	if s.Threads == 0 {
		s.Threads = max(m.cores/n, 1)
	}
	if s.Memory == 0 {
		s.Memory = m.bytes / int64(n)
	}
	return s
}

// Open starts a device process of this program.
func Open(ctx context.Context, name, kernel string, s Share, log *slog.Logger) (worker.Device, error) {
	s, err := s.withinLimits(log)
	if err != nil {
		return nil, err
	}
	return open(ctx, s.options(name, kernel, log))
}

// withinLimits lowers the memory to what the limits of the shell allow, so that a device declines a larger job instead of crashing.
func (s Share) withinLimits(log *slog.Logger) (Share, error) {
	fitted, err := child.FitMemory(s.Memory, s.Threads)
	if err != nil {
		return s, err
	}
	if fitted != s.Memory {
		log.Warn("a resource limit lowers the memory of each device", "bytes", fitted, "reason", rusage.UnusualLimits())
	}
	s.Memory = fitted
	return s, nil
}

// UnenforcedMemory is the warning of a system on which child.EnforcesMemory is false.
const UnenforcedMemory = "the memory of devices is predicted but not enforced on this system, so a proof that exceeds its prediction can exhaust the machine"

// warnOfSystem says what the system and the limits of the shell can do to a node's devices.
func warnOfSystem(log *slog.Logger) {
	if !child.EnforcesMemory {
		log.Warn(UnenforcedMemory)
	}
	if limits := rusage.UnusualLimits(); limits != "" {
		log.Warn("resource limits can stop this node or its jobs", "reason", limits)
	}
}

// options describes a device that runs the kernels with the given name. Its command lacks the program.
func (s Share) options(name, kernel string, log *slog.Logger) child.Options {
	return child.Options{
		Name: name, Command: s.arguments(kernel), Env: os.Environ(), Threads: s.Threads, MemoryBytes: s.Memory, Nice: child.DefaultNice, Log: log, Now: time.Now,
	}
}

func (s Share) arguments(kernel string) []string {
	list := []string{"--device", kernel, "device", "--threads", strconv.Itoa(s.Threads)}
	if s.Memory > 0 {
		list = append(list, fmt.Sprintf("--memory-limit=%dB", s.Memory))
	}
	if s.Keys > 0 {
		list = append(list, fmt.Sprintf("--key-cache=%dB", s.Keys))
	}
	return list
}

// open starts a device, with this program in front of the options' commands.
func open(ctx context.Context, o child.Options) (worker.Device, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	o.Command, o.CPUCommand = slices.Insert(o.Command, 0, self), slices.Insert(o.CPUCommand, 0, self)
	d, err := child.Open(ctx, o)
	if err != nil {
		return nil, err
	}
	return d, nil
}

// OpenReference starts a device with the portable kernels. Its result decides when other devices
// disagree. It gets half of the machine's memory, so that it proves a large job in frugal mode instead of taking the
// voter's memory. machineBytes is 0 if that memory is unknown.
func OpenReference(ctx context.Context, machineBytes int64, log *slog.Logger) (worker.Device, error) {
	return Open(ctx, "reference", proverdevice.CPUName(kernels.Portable), Share{Threads: 1, Memory: machineBytes / 2}, log)
}
