package offline

import (
	"fmt"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/owncircuit"
)

// circuitsSampleCmd writes files that stand in for a user's own circuit.
type circuitsSampleCmd struct {
	Name    string `arg:"" help:"Name for the three files, which get the endings .circuit, .statement and .traces." type:"path"`
	LogRows int    `name:"log-rows" help:"Base-2 logarithm of the number of rows, from 1 to 22. Default: 10." default:"10"`
	Seed    uint64 `help:"First number of the sequence. Default: 1." default:"1"`
	JSON    bool   `help:"Print the names of the files as JSON."`
}

// maxSampleLogRows is the tallest table whose extension fits the sample's field.
const maxSampleLogRows = 22

func (c *circuitsSampleCmd) Help() string {
	return "The sample circuit computes a Fibonacci sequence. Its public values are the first and the last number. Use it to try " +
		"the commands for your own circuit without a Rust program.\n\nExample:\n  rpp-node circuits sample mine --log-rows 16 --seed 7"
}

func (c *circuitsSampleCmd) Run(e *cli.Env) error {
	if c.LogRows < 1 || c.LogRows > maxSampleLogRows {
		return exit.UsageError(fmt.Errorf("--log-rows: %d, but it must be from 1 to %d", c.LogRows, maxSampleLogRows))
	}
	f := owncircuit.FilesAt(c.Name)
	if err := f.WriteSample(c.LogRows, c.Seed); err != nil {
		return err
	}
	if c.JSON {
		return output.WriteJSON(e.Out, map[string]string{"circuit": f.Circuit, "statement": f.Statement, "traces": f.Traces})
	}
	return output.Line(e.Out, 0, "wrote %s, %s and %s: a Fibonacci sequence in 2^%d rows", f.Circuit, f.Statement, f.Traces, c.LogRows)
}
