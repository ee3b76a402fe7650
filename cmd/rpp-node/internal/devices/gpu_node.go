package devices

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/worker/child"
	"rpp-node/cluster/worker/device"
	"rpp-node/cmd/internal/gpus"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/gpu"
)

// gpuQueryTimeout bounds a question to a driver, with the compiling of its kernels.
const gpuQueryTimeout = 5 * time.Minute

// ChooseGPUs lets --device override the configured GPUs, and normalises their names.
func ChooseGPUs(d *config.Devices, flag string) error {
	if gpu.Name(flag) != "" {
		d.UseGPU, d.GPUs = true, []string{flag}
	}
	for i, typed := range d.GPUs {
		if d.GPUs[i] = gpu.Name(typed); d.GPUs[i] == "" || slices.Contains(d.GPUs[:i], d.GPUs[i]) {
			return exit.UsageError(fmt.Errorf("devices.gpus: %.48q is invalid or repeated; expected UUIDs or names such as cuda:0 or opencl:1, each listed once", typed))
		}
	}
	return nil
}

// askGPUs runs 'gpu …' in a process of its own: a driver that crashes or hangs must not take a node along.
func askGPUs(log *slog.Logger, answer any, args ...string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	out, err := runWithTimeout(log, gpuQueryTimeout, self, slices.Concat([]string{"gpu"}, args, []string{"--json"})...)
	return cmp.Or(err, json.Unmarshal(out, answer))
}

// runWithTimeout returns the output of a program that asks a GPU's driver. It logs that it is still waiting after each
// tenth of the time limit. Time in which the program waits for a busy CPU does not count toward that limit.
func runWithTimeout(log *slog.Logger, limit time.Duration, program string, args ...string) ([]byte, error) {
	ctx, cancel := context.WithCancel(context.Background())
	var progress sync.WaitGroup
	defer progress.Wait()
	defer cancel()
	question := strings.Join(slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return arg == "--json" }), " ")
	progress.Go(func() {
		for waited := limit / 10; ; waited += limit / 10 {
			select {
			case <-time.After(limit / 10):
				log.Info("still waiting for the GPU's driver, which may be compiling the kernels", "command", question, "waited", waited, "limit", limit)
			case <-ctx.Done():
				return
			}
		}
	})
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(device.HaltSignal) }
	cmd.WaitDelay = device.HaltTimeout
	var out, complaints bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &complaints
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	limited, stop := child.WatchGPUProcess(ctx, cmd.Process.Pid, limit)
	defer stop()
	context.AfterFunc(limited, cancel)
	err := cmd.Wait()
	if err != nil && ctx.Err() != nil {
		return nil, fmt.Errorf("'rpp-node %s' timed out after %s; the driver hangs or is still compiling the kernels, "+
			"so run that command by hand, and restart the node once it passes", question, limit)
	}
	if _, ok := errors.AsType[*exec.ExitError](err); ok {
		words, _, _ := strings.Cut(strings.TrimPrefix(complaints.String(), "rpp-node: "), "\n")
		return nil, errors.New(cmp.Or(words, err.Error()))
	}
	if errors.Is(err, exec.ErrWaitDelay) { // The program has succeeded, but a helper of the driver keeps its output open.
		err = nil
	}
	return out.Bytes(), err
}

// NodeGPUs returns the configured GPUs that pass the self-test, and the GPU section of the node's
// health report. A node without a usable GPU proves on its CPU.
func NodeGPUs(d config.Devices, log *slog.Logger) (gpuInfos []gpu.Info, about health.GPU) {
	if off := os.Getenv(health.GPUSwitch); !d.UseGPU || health.GPUDisabled(off) {
		return nil, health.NewGPU(d.UseGPU, off, nil)
	}
	names, reasons := d.GPUs, []string(nil)
	if len(names) == 0 {
		names, reasons = discover(log)
	}
	for _, name := range names {
		log.Info("checking a GPU", "gpu", name)
		var i gpu.Info
		if err := askGPUs(log, &i, "check", name); err != nil {
			reasons = append(reasons, name+": "+err.Error())
			continue
		}
		if slices.ContainsFunc(gpuInfos, func(c gpu.Info) bool { return gpus.Same(c, i) }) {
			log.Warn("devices.gpus names a GPU twice; it is used once", "gpu", name)
			continue
		}
		log.Info("a GPU has passed its check", "gpu", i.Name, "uuid", i.UUID, "pci_address", i.PCI, "model", i.Model)
		gpuInfos = append(gpuInfos, i)
		about.Devices = append(about.Devices, health.GPUDevice{Kind: i.Name, Model: i.Model, MemoryBytes: i.MemoryBytes, ECC: i.ECC, UUID: i.UUID, PCI: i.PCI})
	}
	if about.Enabled, about.Reason = len(gpuInfos) > 0, strings.Join(reasons, "; "); about.Reason != "" {
		about.Missing = about.Reason
		log.Warn("the node is running without a GPU that it is configured to use", "reason", about.Reason)
	}
	return gpuInfos, about
}

// discover names the GPUs to use when the configuration lists none, and says why any may be missing.
func discover(log *slog.Logger) (names, reasons []string) {
	var found gpuList
	if err := askGPUs(log, &found, "list"); err != nil {
		found.Reason = err.Error()
	}
	if found.Reason != "" {
		reasons = append(reasons, found.Reason)
	}
	if names = gpus.DefaultNames(found.Devices, found.Reason == ""); len(names) > 0 {
		return names, reasons
	}
	for _, i := range found.Devices {
		if i.Unsupported != "" {
			reasons = append(reasons, i.Name+": "+i.Unsupported)
		}
	}
	if len(reasons) == 0 {
		reasons = []string{"no GPU was found"}
	}
	return nil, reasons
}
