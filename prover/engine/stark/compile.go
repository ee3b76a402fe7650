package stark

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/system"
)

// commitAndCompile commits to the traces, which needs no constraints, and compiles the tables that the key has not
// compiled yet. The tables are compiled in parallel, and a CPU with several workers commits at the same time.
func (c *coordinator[T]) commitAndCompile() (err error) {
	commit := func() { err = c.commit(system.Main) }
	compile := func() { c.dev.For(len(c.job.LogHeights), c.compile) }
	device.Both(c.dev, commit, compile)
	return err
}

// compile prepares the programs of a range of tables.
func (c *coordinator[T]) compile(from, to int) {
	for table := from; table < to; table++ {
		for _, program := range c.job.Programs.Of(table) {
			program.Prepare()
		}
	}
}
