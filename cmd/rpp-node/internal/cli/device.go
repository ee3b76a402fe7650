package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"

	"rpp-node/cmd/internal/gpus"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/gpu"
	"rpp-node/prover/platform/kernels"
)

// UseDevice selects the CPU kernels with the given name. The name "cpu" selects the kernels that
// the environment variable requests, or else the fastest kernels that this CPU supports.
func UseDevice(name string) error {
	// That package read the variable before NormaliseVariables ran. A named set overrides the variable's set, but not its arithmetic.
	var refused error
	if kernels.Err() != nil {
		refused = kernels.Select(cmp.Or(os.Getenv(kernels.Variable), "auto"))
	}
	if name == "cpu" || gpu.Name(name) != "" {
		if refused != nil {
			return exit.UsageError(kernels.Err())
		}
		return nil
	}
	for _, s := range kernels.Supported() {
		if device.CPUName(s) == name {
			kernels.Use(s)
			return nil
		}
	}
	return exit.UsageError(fmt.Errorf("--device: %q is not a device of this machine; use one of: cpu, %s, or a GPU shown by 'gpu list'", name, strings.Join(CPUNames(), ", ")))
}

// CPUNames returns the names of the CPU kernel sets that this machine supports, slowest first.
func CPUNames() []string {
	var names []string
	for _, s := range kernels.Supported() {
		names = append(names, device.CPUName(s))
	}
	return names
}

// CPU returns a CPU device with n threads, or with one thread per core if n is 0.
func CPU(n int) (*device.CPU, error) {
	if n < 0 || n > 1024 {
		return nil, exit.UsageError(fmt.Errorf("--threads: %d is out of range; expected 0 to 1024", n))
	}
	if n == 0 {
		n = runtime.GOMAXPROCS(0)
	}
	return device.NewCPU(n), nil
}

// OpenGPU opens the GPU that --device names, for a command that proves in this process. Nodes open
// GPUs in their device processes instead, and pipe opens its own. Other commands would ignore a GPU, so they get an error.
func (e *Env) OpenGPU(command string) (err error) {
	switch {
	case gpu.Name(e.Device) == "", slices.Contains([]string{"start", "worker", "device", "pipe"}, command):
	case command == "prove", command == "bench run":
		e.GPU, err = gpus.Open(e.Device, host.AvailableMemory)
	case command == "bench families": // so that the test is not timed
		e.GPU, err = gpus.OpenChecked(e.Device, host.AvailableMemory)
	case command == "bench throughput", command == "capacity measure":
		// These commands need only the GPU's description. Their device processes could not open an exclusive GPU beside them.
		e.GPU, err = gpus.Describe(e.Device)
	default:
		err = exit.UsageError(errors.New("--device: only prove, pipe, bench, bench families, bench throughput, capacity measure, worker and start can use a GPU"))
	}
	return err
}

// CPUDevice returns the --device value for work that runs on the CPU.
func (e *Env) CPUDevice() string {
	if gpu.Name(e.Device) != "" {
		return "cpu"
	}
	return e.Device
}

// Prover returns the open GPU, if there is one, and the name of the device that proves.
func (e *Env) Prover(cpu *device.CPU) (shard.Accelerator, string) {
	if e.GPU == nil {
		return nil, cpu.Name()
	}
	return e.GPU, e.GPU.Name
}

// GPUUsage returns the GPU's statistics, or nil without a GPU. It prints a warning if work fell
// back to the CPU.
func (e *Env) GPUUsage() *gpu.Usage {
	if e.GPU == nil {
		return nil
	}
	u := e.GPU.Usage()
	if u.Fallbacks > 0 {
		fmt.Fprintf(e.Err, "warning: %s has failed (%s); the work continued on the CPU\n", e.GPU.Name, u.Failure)
	}
	return &u
}

var ErrFrugalGPU = exit.UsageError(errors.New("--frugal works only on the CPU: omit either --frugal or --device"))
