package main

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"rpp-node/cmd/internal/gpus"
	"rpp-node/prover/device"
	"rpp-node/prover/gpu"
	"rpp-node/prover/kernels"
	"rpp-node/prover/shard"
)

// useDevice makes the device of that name the one that runs: "cpu" is the fastest kernel
// set that this processor has, or the one that the environment variable asks for.
func useDevice(name string) error {
	if name == "cpu" || gpu.Name(name) != "" {
		if err := kernels.Err(); err != nil {
			return usageError{err}
		}
		return nil
	}
	for _, s := range kernels.Supported() {
		if device.CPUName(s) == name {
			kernels.Use(s)
			return nil
		}
	}
	return usageError{fmt.Errorf("--device: %q is not a device of this machine; use one of: cpu, %s, or of 'gpu list'", name, strings.Join(devices(), ", "))}
}

// devices are the names of the devices of this machine, slowest first.
func devices() []string {
	var names []string
	for _, s := range kernels.Supported() {
		names = append(names, device.CPUName(s))
	}
	return names
}

// threads is the CPU with n workers, or with one for each core if n is 0.
func threads(n int) (*device.CPU, error) {
	if n < 0 || n > 1024 {
		return nil, usageError{fmt.Errorf("--threads: %d, want 0 to 1024", n)}
	}
	if n == 0 {
		n = runtime.GOMAXPROCS(0)
	}
	return device.NewCPU(n), nil
}

// openGPU opens what --device names for a command that proves in this process. Nodes leave that to their
// devices' processes; any other command would ignore it.
func (e *env) openGPU(command string) (err error) {
	switch {
	case gpu.Name(e.device) == "", slices.Contains([]string{"start", "worker", "device"}, command):
	case slices.Contains([]string{"prove", "bench run", "bench families"}, command):
		e.gpu, err = gpus.Open(e.device)
	default:
		err = usageError{errors.New("--device: a GPU is for prove, bench, bench families, worker and start")}
	}
	return err
}

// cpu is --device for what runs on the processor.
func (e *env) cpu() string {
	if gpu.Name(e.device) != "" {
		return "cpu"
	}
	return e.device
}

// prover returns the GPU that is open, if one is, and the name of what proves.
func (e *env) prover(cpu *device.CPU) (shard.Accelerator, string) {
	if e.gpu == nil {
		return nil, cpu.Name()
	}
	return e.gpu, e.gpu.Name
}

// gpuUsage is what the GPU has done, nil without one. It warns if the processor had to take over.
func (e *env) gpuUsage() *gpu.Usage {
	if e.gpu == nil {
		return nil
	}
	u := e.gpu.Usage()
	if u.Fallbacks > 0 {
		fmt.Fprintf(e.err, "warning: %s has failed (%s); the processor has taken over\n", e.gpu.Name, u.Failure)
	}
	return &u
}

var errFrugalGPU = usageError{errors.New("--frugal is for a proof on the processor: leave it or --device out")}
