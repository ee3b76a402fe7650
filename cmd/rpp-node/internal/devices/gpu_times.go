package devices

import (
	"fmt"
	"io"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/gpu"
)

// measureGPU runs the timed work of 'gpu check --times', and shows its progress.
func measureGPU(e *cli.Env, timing *gpu.Timing) (*gpu.Times, error) {
	cpu, err := cli.CPU(0)
	if err != nil {
		return nil, err
	}
	return timing.Measure(cpu, func(name string) { fmt.Fprintln(e.Err, "timing the kernels of", name) })
}

func printGPUTimes(w io.Writer, times *gpu.Times) error {
	s := times.StartUp
	fmt.Fprintf(w, "start-up: %.0f ms (opening %.0f ms, compiling %.0f ms, known-answer tests %.0f ms with %.0f ms of kernels)\n",
		s.TotalMS, s.OpenMS, s.CompileMS, s.CheckMS, s.KernelsMS)
	fmt.Fprintf(w, "upload: %.2f GB/s\ndownload: %.2f GB/s\n\n", times.Upload/1e9, times.Download/1e9)

	proofs := output.NewTable(w, "PROOF", "ROWS", "COLUMNS", "KERNELS")
	for _, p := range times.Proofs {
		proofs.Row(p.Name, fmt.Sprint("2^", p.LogRows), p.Columns, fmt.Sprintf("%.1f ms", p.KernelsMS))
	}
	if err := proofs.Flush(); err != nil {
		return err
	}
	fmt.Fprintln(w)
	kernels := output.NewTable(w, "PROGRAM", "KERNEL", "THREADS", "TIME", "RATE")
	for _, k := range times.Kernels {
		kernels.Row(k.Program, k.Kernel, k.Threads, fmt.Sprintf("%.3f ms", k.LaunchMS), fmt.Sprintf("%.2f M %s/s", k.Rate/1e6, k.Unit))
	}
	return kernels.Flush()
}
