package hardware

import (
	"cmp"
	"fmt"
	"slices"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/internal/parallel"
)

// Only the generated launchers (launchers.go here and in package steps) make Args and call Launch.

// Arg is an argument of a launch. Constants and a result each stand for two parameters of the kernel: a buffer of their
// batch, and a position in it.
type Arg struct {
	plain     driver.Arg
	constants *Constants
	result    []uint32
	unitWords int // of the position; 0 for a plain argument
}

// Number is an integer of 4 or 8 bytes.
func Number(n uint64, bytes int) Arg { return Arg{plain: driver.Arg{Value: n, Bytes: bytes}} }

// Word is an integer below 2^32.
func Word(n int) Arg { return Number(uint64(n), 4) }

// Flag is 1 or 0.
func Flag(set bool) Arg {
	if set {
		return Word(1)
	}
	return Word(0)
}

// Buffer is the beginning of a buffer.
func Buffer(b driver.Buffer) Arg { return Number(uint64(b), 8) }

// Given is constants that the kernel reads in units of so many words. They may be nil if it does not read them.
func Given(c *Constants, unitWords int) Arg { return Arg{constants: c, unitWords: unitWords} }

// Result is words that the kernel writes in units of so many. The slice holds them after the next Wait.
func Result(words []uint32, unitWords int) Arg { return Arg{result: words, unitWords: unitWords} }

// Module is a program on a GPU. It is compiled when it is first needed.
type Module struct {
	GPU     *GPU
	Program source.Program
}

// Launch queues so many items of a kernel for each column.
func (m Module) Launch(name string, items, columns int, args ...Arg) {
	c := m.GPU
	if c.Err != nil || items == 0 {
		return
	}
	k, err := c.Kernel(m.Program, name)
	if err != nil {
		c.Err = fmt.Errorf("kernel %s: %w", name, err)
		return
	}
	c.reserve(args)
	if c.Err != nil {
		return
	}
	values := []driver.Arg{Word(items).plain}
	for _, a := range args {
		values = c.appendArg(values, a)
	}
	c.queued = true
	c.enqueue(call{name, k, Pieces(items, source.Group), columns, values})
}

func (c *GPU) appendArg(values []driver.Arg, a Arg) []driver.Arg {
	var box driver.Buffer
	var at int
	switch {
	case a.unitWords == 0:
		return append(values, a.plain)
	case a.constants != nil:
		box, at = c.in.buffer, c.in.place(a.constants)
	case len(a.result) > 0:
		box, at = c.out.buffer, c.out.place(a.result, a.unitWords)
	}
	return append(values, Buffer(box).plain, Word(at/a.unitWords).plain)
}

type kernelKey struct {
	program source.Program
	name    string
}

// Kernel returns the driver's handle of a kernel.
func (c *GPU) Kernel(p source.Program, name string) (k driver.Kernel, err error) {
	key := kernelKey{p, name}
	if c.kernels[key] != 0 {
		return c.kernels[key], nil
	}
	if err = c.Load(p); err == nil {
		c.kernels[key], err = c.Driver.Kernel(c.programs[p], name)
	}
	return c.kernels[key], err
}

// Load compiles those of the programs that the GPU lacks, on all cores.
func (c *GPU) Load(programs ...source.Program) error {
	var missing []source.Program
	for _, p := range programs {
		if c.programs[p] == 0 && !slices.Contains(missing, p) {
			missing = append(missing, p)
		}
	}
	built, errs := make([]driver.Program, len(missing)), make([]error, len(missing))
	parallel.Each(len(missing), func(i int) { built[i], errs[i] = c.Driver.Build(missing[i].Name(), missing[i].Text()) })
	for i, p := range missing {
		c.programs[p] = built[i]
	}
	return cmp.Or(errs...)
}
