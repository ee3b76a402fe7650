package cli

import (
	"bytes"
	"errors"
	"io"
	"runtime"
	"runtime/pprof"
	"sync"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/platform/memory"
)

// ProfileFlags makes a command that embeds it write profiles, with the flags that 'go test' has for them.
type ProfileFlags struct {
	CPUProfile string `name:"cpuprofile" help:"Write a CPU profile of this process to this file, for 'go tool pprof'." type:"output" replaces:"profile"`
	MemProfile string `name:"memprofile" help:"Write a profile of this process's allocations on the Go heap to this file, for 'go tool pprof'." type:"output" replaces:"profile"`
	overwrite.Flag
}

// profiled is a command that can write profiles.
type profiled interface {
	RunProfiled(e *Env, run func() error) error
}

// Run runs the selected command, and writes the profiles that it asks for.
func (e *Env) Run(ctx *kong.Context) (err error) {
	defer memory.Catch(&err)
	if c, ok := ctx.Selected().Target.Addr().Interface().(profiled); ok {
		return c.RunProfiled(e, func() error { return ctx.Run() })
	}
	return ctx.Run()
}

// stopHeapSampling saves the memory of the runtime's samples, which would be part of every proof's peak.
var stopHeapSampling = sync.OnceFunc(func() { runtime.MemProfileRate = 0 })

// RunProfiled calls run, and then writes the profiles, even if run has failed.
func (f *ProfileFlags) RunProfiled(_ *Env, run func() error) error {
	if f.MemProfile == "" {
		stopHeapSampling()
	}
	var cpu bytes.Buffer
	if f.CPUProfile != "" {
		if err := pprof.StartCPUProfile(&cpu); err != nil {
			return err
		}
	}
	err := run()
	if f.CPUProfile != "" {
		pprof.StopCPUProfile()
		err = errors.Join(err, fileio.Write(f.CPUProfile, cpu.Bytes()))
	}
	if f.MemProfile != "" {
		err = errors.Join(err, fileio.WriteStream(f.MemProfile, writeAllocations))
	}
	return err
}

func writeAllocations(w io.Writer) error {
	runtime.GC() // The profile omits the allocations since the latest collection.
	return pprof.Lookup("allocs").WriteTo(w, 0)
}
