package gpu

import (
	"cmp"
	"sync"
	"time"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/gpu/internal/driver"
)

// stopwatch is a driver that adds up the times of the driver's events. A command counts from the next Wait on.
type stopwatch struct {
	driver.Timer
	now func() time.Time

	queued    []command // since the last Wait, in the order of the driver's timings
	programs  map[driver.Program]string
	kernels   map[driver.Kernel]*kernelTally
	copied    time.Duration // by all timed copies
	computed  time.Duration // by all launches
	compiling time.Duration // by the host's clock

	mu         sync.Mutex // orders concurrent calls of Build
	builtUntil time.Time  // the end of the latest call of Build
}

// command is a launch, or else a copy.
type command struct {
	kernel        *kernelTally // nil for a copy
	threads, work int64
}

// kernelTally keeps the largest launches of a kernel apart, because a small launch shows only the latency.
type kernelTally struct {
	program, name string
	launches      int
	total         time.Duration

	largest      command
	largestCount int
	largestTotal time.Duration
}

func (k *kernelTally) add(c command, took time.Duration) {
	k.launches++
	k.total += took
	if c.work > k.largest.work {
		k.largest, k.largestCount, k.largestTotal = c, 0, 0
	}
	if c.work == k.largest.work {
		k.largestCount++
		k.largestTotal += took
	}
}

// unitOf names the work of a kernel, as workOf counts it.
func unitOf(kernel string) string {
	switch kernel {
	case "leaves", "interpolate", "extend", "evaluate":
		return "cells"
	case "quotient", "fractions":
		return "rows"
	case "nodes", "permutations":
		return kernel
	case "grind":
		return "nonces"
	}
	return "threads"
}

// workOf returns the work of a launch with so many threads.
func workOf(kernel string, threads int64, args []driver.Arg) int64 {
	const leafWidth = 7               // The items, the tree and the five words of a view precede this argument.
	const nodeLevels = 3              // The items, the tree and the rows precede this argument.
	const passLayers, passSide = 7, 8 // The items, a view and the gap precede these arguments.
	switch kernel {
	case "nodes":
		return 2 * (threads - threads>>args[nodeLevels].Value)
	case "leaves":
		return threads * int64(args[leafWidth].Value)
	case "interpolate", "extend", "evaluate":
		return threads / gpusize.Group << (args[passLayers].Value + args[passSide].Value)
	case "quotient", "fractions":
		return threads * gpusize.Rows
	}
	return threads
}

func (s *stopwatch) Build(name, text string) (driver.Program, error) {
	began := s.now()
	p, err := s.Timer.Build(name, text)
	s.mu.Lock()
	defer s.mu.Unlock()
	ended := s.now()
	s.compiling += min(ended.Sub(began), ended.Sub(s.builtUntil)) // Calls that overlap count once.
	s.builtUntil = ended
	s.programs[p] = name
	return p, err
}

func (s *stopwatch) Kernel(p driver.Program, name string) (driver.Kernel, error) {
	began := s.now()
	k, err := s.Timer.Kernel(p, name) // CUDA may load a kernel only now.
	s.compiling += s.now().Sub(began)
	if err == nil && s.kernels[k] == nil {
		s.kernels[k] = &kernelTally{program: s.programs[p], name: name}
	}
	return k, err
}

func (s *stopwatch) Launch(k driver.Kernel, groups, columns int, args []driver.Arg) error {
	tally, threads := s.kernels[k], int64(args[0].Value)*int64(columns)
	return s.note(command{tally, threads, workOf(tally.name, threads, args)}, s.Timer.Launch(k, groups, columns, args))
}

func (s *stopwatch) Upload(dst driver.Buffer, at int, pinned []uint32, overlap bool) error {
	err := s.Timer.Upload(dst, at, pinned, overlap)
	if overlap {
		return err
	}
	return s.note(command{}, err)
}

func (s *stopwatch) Download(pinned []uint32, src driver.Buffer, at int) error {
	return s.note(command{}, s.Timer.Download(pinned, src, at))
}

// note remembers a command, unless the driver has refused it with an error.
func (s *stopwatch) note(c command, err error) error {
	if err == nil {
		s.queued = append(s.queued, c)
	}
	return err
}

func (s *stopwatch) Wait() error {
	waitErr := s.Timer.Wait()
	times, err := s.Timings()
	queued := s.queued
	s.queued = nil
	if err = cmp.Or(waitErr, err); err != nil {
		return err
	}
	for i, c := range queued {
		if c.kernel == nil {
			s.copied += times[i]
			continue
		}
		s.computed += times[i]
		c.kernel.add(c, times[i])
	}
	return nil
}
