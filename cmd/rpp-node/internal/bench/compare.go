package bench

import (
	"errors"
	"fmt"
	"io"
	"os"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
)

// benchCompareCmd runs two programs in turns and reports their ratios.
type benchCompareCmd struct {
	benchCells
	Base     string   `help:"Path of the rpp-node executable to use as the baseline. Either --base or --upstream is required." placeholder:"PATH" type:"path"`
	Upstream string   `help:"Path of Plonky3's example program prove_prime_field_31, to use as the baseline instead of --base." placeholder:"PATH" type:"path"`
	New      string   `help:"Path of the rpp-node executable to compare with the baseline. Default: this executable." placeholder:"PATH" type:"path"`
	DFT      []string `name:"dft" help:"NTT implementations of Plonky3's example to run, separated by commas: radix-2-dit-parallel, small-batch-dft or recursive-dft. Default: radix-2-dit-parallel." default:"radix-2-dit-parallel"`
	Pairs    int      `help:"Number of runs of each program for each combination of settings. The medians are compared. Default: 5." default:"5"`
	JSON     bool     `help:"Print the result as JSON, including every run."`
}

func (c *benchCompareCmd) Help() string {
	return `Each run is a separate process. The two programs alternate (A B, B A, A B, …), so that a change in the machine's speed affects both. Each ratio is the median of the new program divided by the median of the baseline: below 1, the new program is faster or uses less memory.

With --upstream, both programs prove the same table with the same parameters. rpp-node makes a single-table batch proof from a trace in memory, and Plonky3 makes a uni-stark proof. The proving time excludes trace generation and key derivation. The verification time excludes decoding. Peak memory is measured for the whole process. GOMAXPROCS and RAYON_NUM_THREADS are set to the number of threads being compared.

Examples:
  rpp-node bench compare --base ./rpp-node.old --circuit poseidon2 --log-rows 14 --threads 1
  rpp-node bench compare --upstream ./prove_prime_field_31 --tree keccak --pairs 3 --json`
}

// maxPairs keeps a slip of the finger from running for a week.
const maxPairs = 100

// contenders are the two programs, base first, and the cells that they meet in.
func (c *benchCompareCmd) contenders() (pair [2]contender, cells []benchCell, err error) {
	if (c.Base == "") == (c.Upstream == "") {
		return pair, nil, exit.UsageError(errors.New("pass exactly one of --base and --upstream"))
	}
	if c.Pairs < 1 || c.Pairs > maxPairs {
		return pair, nil, exit.UsageError(fmt.Errorf("--pairs: %d, but it must be from 1 to %d", c.Pairs, maxPairs))
	}
	fresh := c.New
	if fresh == "" {
		if fresh, err = os.Executable(); err != nil {
			return pair, nil, err
		}
	}
	if fresh, err = program("--new", fresh); err != nil {
		return pair, nil, err
	}
	if c.Upstream == "" {
		base, err := program("--base", c.Base)
		if err != nil {
			return pair, nil, err
		}
		cells, err = c.list(nil)
		return [2]contender{ourBuild("base", base, true), ourBuild("new", fresh, true)}, cells, err
	}
	base, err := program("--upstream", c.Upstream)
	if err != nil {
		return pair, nil, err
	}
	if cells, err = c.list(c.DFT); err != nil {
		return pair, nil, err
	}
	return [2]contender{upstreamExample("upstream", base), ourBuild("ours", fresh, false)}, cells, checkUpstream(cells)
}

func (c *benchCompareCmd) Run(e *cli.Env) error {
	pair, cells, err := c.contenders()
	if err != nil {
		return err
	}
	report := comparison{Base: pair[0].name, New: pair[1].name, Pairs: c.Pairs}
	for _, cell := range cells {
		r, err := compareCell(e.Err, pair, cell, c.Pairs)
		if err != nil {
			return err
		}
		report.Cells = append(report.Cells, r)
		if !c.JSON {
			fmt.Fprintln(e.Out, report.line(r))
		}
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &report)
	}
	return report.tables(e.Out)
}

// compareCell runs both programs in turns.
func compareCell(progress io.Writer, pair [2]contender, cell benchCell, pairs int) (*cellResult, error) {
	var runs [2][]*benchRun
	for i := range pairs {
		for turn := range pair {
			side := turn ^ i&1 // A B, B A, A B, …
			r, err := pair[side].run(cell)
			if err != nil {
				return nil, err
			}
			runs[side] = append(runs[side], r)
			// Cores in use: well below the threads, somebody else had the machine.
			fmt.Fprintf(progress, "%v: pair %d of %d: %s prove %.0f ms, verify %.1f ms, peak %d MiB, %.2f cores in use\n",
				cell, i+1, pairs, pair[side].name, r.ProveMS, r.VerifyMS, r.PeakBytes>>20, r.CPUSeconds/r.Seconds)
		}
	}
	return newCellResult(cell, runs[0], runs[1]), nil
}
