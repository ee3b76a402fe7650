package main

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"syscall"
	"time"

	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/child"
	"rpp-node/cluster/worker/device"
	"rpp-node/cmd/internal/gpus"
	"rpp-node/prover/gpu"
)

// deviceCmd is the process of one device of an embedded cluster.
type deviceCmd struct {
	Threads int  `default:"1"`
	GPU     bool `name:"gpu" env:"RPP_SIMNET_GPU"` // the first GPU
}

func (c *deviceCmd) Run(*env) error {
	// When it ends is for the worker to say: it closes the pipe.
	signal.Ignore(syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
	gpuName := ""
	if c.GPU {
		all, err := gpu.List()
		gpuNames := gpus.DefaultNames(all, err == nil)
		if len(gpuNames) == 0 {
			return fmt.Errorf("consensus.use_gpu: %w", cmp.Or(err, gpu.ErrAbsent))
		}
		gpuName = gpuNames[0]
	}
	return gpus.Serve(gpuName, 1, nil, device.Options{Threads: c.Threads, Now: time.Now})
}

// openDevice starts a device process, which is this program.
func openDevice(ctx context.Context, name string, threads int, env []string, log *slog.Logger) (worker.Device, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	d, err := child.Open(ctx, child.Options{
		Name: name, Command: []string{self, "device", "--threads", strconv.Itoa(threads)}, Env: append(os.Environ(), env...),
		UsesGPU: slices.Contains(env, "RPP_SIMNET_GPU=true"), Threads: threads, Nice: child.DefaultNice, Log: log, Now: time.Now,
	})
	if err != nil {
		return nil, err
	}
	return d, nil
}
