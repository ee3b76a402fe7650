package devices

import (
	"cmp"
	"fmt"
	"time"

	"rpp-node/cmd/internal/gpus"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/gpu"
)

// GPUCmd is 'rpp-node gpu', the group of commands that list and test the GPUs of this machine.
type GPUCmd struct {
	List  gpuListCmd  `cmd:"" help:"List the GPUs of this machine, or explain why no GPU was found."`
	Check gpuCheckCmd `cmd:"" help:"Test a GPU: run every step of some small proofs on both the GPU and the CPU, and compare the results."`
}

type gpuListCmd struct {
	JSON bool `help:"Print the result as JSON."`
}

type gpuList struct {
	Devices []gpu.Info `json:"devices"`
	Reason  string     `json:"reason,omitempty"`
}

func (c *gpuListCmd) Help() string { return "Example:\n  rpp-node gpu list" }

func (c *gpuListCmd) Run(e *cli.Env) error {
	found, problem := gpu.List()
	r := gpuList{Devices: append([]gpu.Info{}, found...)}
	if problem != nil {
		r.Reason = problem.Error()
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	} else if len(found) == 0 {
		_, err := fmt.Fprintln(e.Out, r.Reason)
		return err
	}
	t := output.NewTable(e.Out, "NAME", "MEMORY", "ECC", "PCI ADDRESS", "UUID", "MODEL")
	for _, i := range found {
		switch {
		case i.Unsupported != "":
			i.Model += " (cannot be used: " + i.Unsupported + ")"
		case i.Emulated:
			i.Model += " (not a GPU, for tests only)"
		case i.Integrated:
			i.Model += " (integrated)"
		case i.Exclusive:
			i.Model += " (one process at a time)"
		}
		t.Row(i.Name, output.Bytes(uint64(i.MemoryBytes)), i.ECC, i.PCI, i.VendorUUID(), i.Model)
	}
	if problem != nil {
		defer fmt.Fprintln(e.Err, "warning: a driver has failed, so its GPUs are missing from this list:", problem)
	}
	return t.Flush()
}

type gpuCheckCmd struct {
	Name  string `arg:"" help:"Name or UUID of the GPU, as shown by 'gpu list', such as cuda:0."`
	Times bool   `help:"Also measure the rate of each kernel, the rates of uploads and downloads, and the start-up time."`
	JSON  bool   `help:"Print the result as JSON."`
}

type gpuCheckResult struct {
	gpu.Info
	UsableBytes int64      `json:"usable_memory_bytes"` // for one proof, beside the programs that use the GPU now
	Times       *gpu.Times `json:"times,omitempty"`
}

func (c *gpuCheckCmd) Help() string {
	return "A worker runs the same test before it uses a GPU. The command exits with code 1 if any result " +
		"differs.\n\nWith --times, the GPU then makes proofs of up to 2^20 rows, which takes a minute or two. A proof stops growing when " +
		"it no longer fits the memory, or when its kernels take a quarter of a second. The driver's own events time each launch and copy. " +
		"A kernel's rate is that of its largest launches. Other programs on the GPU lower the rates.\n\n" +
		"Examples:\n  rpp-node gpu check cuda:0\n  rpp-node gpu check cuda:0 --times --json"
}

func (c *gpuCheckCmd) Run(e *cli.Env) error {
	began := time.Now()
	d, err := gpus.Open(c.Name, host.AvailableMemory)
	if err != nil {
		return err
	}
	defer d.Close()
	var timing *gpu.Timing
	if c.Times {
		if timing, err = d.StartTiming(began, time.Now); err != nil {
			return err
		}
	}
	if !c.JSON {
		fmt.Fprintf(e.Err, "checking %s; the first check compiles the GPU kernels, which may take several minutes\n", d.Name)
	}
	if err := d.Check(); err != nil {
		return err
	}
	r := gpuCheckResult{Info: d.Info}
	if r.UsableBytes, err = d.Usable(); err != nil {
		return err
	}
	if c.Times {
		r.Times, err = measureGPU(e, timing)
	}
	return cmp.Or(err, c.print(e, &r, d.Usage().Tasks)) // The times that were measured before a failure are still of use.
}

func (c *gpuCheckCmd) print(e *cli.Env, r *gpuCheckResult, tasks int) error {
	if c.JSON {
		return output.WriteJSON(e.Out, r)
	}
	_, err := fmt.Fprintf(e.Out, "%s: %d tasks, all with the same result as on the CPU\n", r.Name, tasks)
	if err != nil || r.Times == nil {
		return err
	}
	return printGPUTimes(e.Out, r.Times)
}
