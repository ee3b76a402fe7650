package device

import (
	"runtime"
	"sync"

	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/memory"
)

// CPU runs the active kernel set of prover/platform/kernels. A nil or zero CPU uses all cores.
type CPU struct {
	workers  int
	team     *team    // nil for one or two workers
	recorder Recorder // nil unless NewRecorded made the CPU

	guardsFaults bool
}

// NewCPU returns a CPU with that many workers, at least one.
func NewCPU(workers int) *CPU {
	c := &CPU{workers: max(1, workers)}
	if workers > 2 {
		c.team = newTeam(workers)
	}
	return c
}

var allCores = sync.OnceValue(func() *CPU { return NewCPU(runtime.GOMAXPROCS(0)) })

// orAllCores replaces a nil or zero CPU.
func (c *CPU) orAllCores() *CPU {
	if c == nil || c.workers == 0 {
		return allCores()
	}
	return c
}

// Recorder runs the tasks of a parallel loop in place of a CPU's workers, to measure them.
type Recorder interface {
	// Run calls task for 0 to n-1 and returns when all calls have. A task may call Run again.
	Run(n int, task func(i int))
}

// NewRecorded returns a CPU that divides its work as NewCPU(workers) does, but has r run the tasks.
func NewRecorded(workers int, r Recorder) *CPU {
	return &CPU{workers: max(1, workers), recorder: r}
}

// Recorder implements Device.
func (c *CPU) Recorder() Recorder { return c.orAllCores().recorder }

// Name implements Device.
func (c *CPU) Name() string { return CPUName(kernels.Active()) }

// CPUName names the device that runs a kernel set: cpu-avx512, cpu-avx2, cpu-neon, cpu-portable.
func CPUName(s kernels.Set) string { return "cpu-" + s.String() }

// Workers implements Device.
func (c *CPU) Workers() int { return c.orAllCores().workers }

// For implements Device. The body may call For again. Every index has a range of its own if n is less
// than 16 times the number of workers.
func (c *CPU) For(n int, body func(from, to int)) {
	c = c.orAllCores()
	body = c.guarded(body)
	switch workers := min(c.workers, n); {
	case workers <= 1:
		tree.Sequential(n, body)
	case c.recorder != nil:
		newLoop(n, workers, body).record(c.recorder)
	case c.team != nil:
		c.team.run(newLoop(n, workers, body))
	default:
		newLoop(n, workers, body).spawn()
	}
}

// GuardFaults makes the CPU's later loops run under memory.GuardFaults, for a proof that reads a mapped file.
// No loop may be running.
func (c *CPU) GuardFaults() { c.guardsFaults = true }

func (c *CPU) guarded(body func(from, to int)) func(from, to int) {
	if !c.orAllCores().guardsFaults {
		return body
	}
	return func(from, to int) { memory.GuardFaults(func() { body(from, to) }) }
}

// Each calls do for 0 to n-1, where every call has loops of its own. A CPU with more than two workers
// runs the calls concurrently, so that small loops fill the gaps of large ones. Other devices run them
// in order. Call 0 always runs on the caller's goroutine.
func Each(dev Device, n int, do func(i int)) {
	each := tree.Sequential
	if c, ok := dev.(*CPU); ok && c.Workers() > 2 {
		each = c.For
	}
	each(n, func(from, to int) {
		for i := from; i < to; i++ {
			do(i)
		}
	})
}

// Both is Each for two calls, of which the second may keep one thread busy for long. A CPU with two workers also runs
// these calls concurrently, because its other worker would be idle for that time.
func Both(dev Device, first, second func()) {
	c, ok := dev.(*CPU)
	if !ok || c.Workers() != 2 || c.orAllCores().recorder != nil {
		calls := [...]func(){first, second}
		Each(dev, len(calls), func(i int) { calls[i]() })
		return
	}
	beside := newLoop(1, 1, c.guarded(func(_, _ int) { second() }))
	beside.done.Go(func() { beside.work() })
	defer beside.wait()
	first()
}

// Extend implements Device.
func (c *CPU) Extend(f *field.Field, list []Extension) {
	c = c.orAllCores()
	var together []*Extension
	for i := range list {
		if e := &list[i]; SideBySide(e.Rows.Width, c.workers) || c.inBlocks(e) {
			together = append(together, e)
		} else {
			c.extend(f, e)
		}
	}
	c.For(len(together), func(from, to int) {
		for _, e := range together[from:to] {
			c.extend(f, e)
		}
	})
}

func (c *CPU) inBlocks(e *Extension) bool {
	return ntt.InBlocks(e.Rows.Width, ntt.Log(e.Values.Height()), c.workers)
}

func (c *CPU) extend(f *field.Field, e *Extension) {
	width, log := e.Rows.Width, ntt.Log(e.Values.Height())
	logBlowup := ntt.Log(e.Rows.Height()) - log
	if !c.inBlocks(e) {
		ntt.ExtendTo(f, c.For, e.Rows.Values, e.Values.Values, width, log, logBlowup, e.Order, e.From, e.Shift)
		return
	}
	memory.ReadyOn(c.For, field.Words(e.Rows.Values))
	ntt.ExtendInBlocks(f, c.For, ntt.Cosets(e.Rows.Values, width, log, logBlowup), e.Values.Values, width, log, e.Order, e.From, e.Shift)
}

// SideBySide reports whether matrices of that many columns are extended at the same time, because one
// has too few panels for so many workers.
func SideBySide(width, workers int) bool { return ntt.Panels(width) < workers }

// Interpolate implements Device.
func (c *CPU) Interpolate(f *field.Field, m matrix.Matrix, in ntt.Order) {
	ntt.Interpolate(f, c.For, m.Values, m.Values, m.Width, ntt.Log(m.Height()), in, f.One())
}

// Evaluate implements Device.
func (c *CPU) Evaluate(f *field.Field, coeffs matrix.Matrix, shift field.Elem, log int) matrix.Matrix {
	out := matrix.Get(1<<log, coeffs.Width)
	ntt.Evaluate(f, c.For, out.Values, coeffs.Values, coeffs.Width, ntt.Log(coeffs.Height()), shift, log)
	return out
}

// Tree implements Device.
func (c *CPU) Tree(s merkle.Suite, base []merkle.Digest, mats []matrix.Matrix, stop int) *tree.Tree {
	return tree.Build(s, c.For, base, mats, stop)
}
