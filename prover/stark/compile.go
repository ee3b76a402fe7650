package stark

import (
	"rpp-node/prover/device"
	"rpp-node/prover/system"
)

// commitAndCompile commits to the traces, which needs no constraints, and compiles the tables that the key has not
// compiled yet. The tables are compiled in parallel, and a CPU with more than two workers commits at the same time.
func (c *conductor[T]) commitAndCompile() (err error) {
	device.Each(c.dev, 2, func(task int) {
		if task == 0 {
			err = c.commit(system.Main)
		} else {
			c.dev.For(len(c.job.LogHeights), c.compile)
		}
	})
	return err
}

// compile prepares the programs of a range of tables.
func (c *conductor[T]) compile(from, to int) {
	for table := from; table < to; table++ {
		for _, program := range c.job.Programs.Of(table) {
			program.Prepare()
		}
	}
}
