package offline

import (
	"fmt"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/interop"
)

// AggregateCmd aggregates files.
type AggregateCmd struct {
	Files   []string `arg:"" name:"file" help:"Proof files, bundles and earlier aggregates, in order. Proofs must have the profile production and the hash poseidon2."`
	Out     string   `short:"o" required:"" help:"Aggregate file to write." type:"output" replaces:"aggregate"`
	ChainID uint64   `name:"chain-id" help:"ID of the chain that every input must be bound to. Default: 0, which is for development." default:"0"`
	Loose   bool     `help:"Do not require that a proof file begins where the previous proof of its family ends. Such proofs are counted and listed among the items, but do not move the first or last root. Bundles and aggregates stay linked."`
	Seal    bool     `help:"Add a last step that halves the size. A sealed aggregate cannot be extended, so keep an unsealed aggregate of a history."`
	Hash    string   `help:"With --seal: the hash function for the Merkle trees and the transcript of the last step, poseidon2 or keccak. Default: poseidon2." default:"poseidon2"`
	ItemsOutFlags
	Upstream string       `name:"upstream-out" help:"Also write the proof to this file in Plonky3's own encoding. The circuit and the instance, which 'interop verify' needs, are written to the same path with the suffixes .circuit.json and .instance.json." type:"output" replaces:"proof"`
	Threads  int          `help:"Number of threads to use. Default: 0, which uses all CPU cores." default:"0"`
	Memory   cli.ByteSize `name:"memory-limit" help:"Keep the memory below this size, such as 300MiB. The command switches to frugal mode if that is necessary, and refuses an aggregate that still does not fit. Default: no limit."`
	JSON     bool         `help:"Print the result as JSON."`
}

// DeclareFiles lets an unsealed aggregate replace an aggregate that it extends. It cannot replace a proof or a
// bundle, because it does not contain their statements.
func (c *AggregateCmd) DeclareFiles(f *overwrite.Files) {
	f.Inputs = append(f.Inputs, overwrite.List("<file>", c.Files...)...)
	if c.Upstream != "" {
		circuit := overwrite.File{Role: "--upstream-out", Path: c.Upstream + ".circuit.json", Kind: fileio.Kinds["aggregate-circuit"]}
		f.Outputs = append(f.Outputs, circuit, upstreamInstance(c.Upstream))
	}
	f.MayReplace = func(out, _ overwrite.File) bool { return out.Role == "--out" && !c.Seal && out.HasOwnKind() }
}

func (c *AggregateCmd) Help() string {
	return "Turns any number of proofs of the built-in families into one proof, which 'rpp-node verify' checks. Each proof of a " +
		"family that has a chain, such as state, must begin where the previous proof of that family ends. To have a cluster do the work, use 'rpp-node validator proofs aggregate'.\n\nExamples:\n" +
		"  rpp-node aggregate block.bundle --items-dir items -o history.aggregate --chain-id 7\n" +
		"  rpp-node aggregate history.aggregate next.proof votes.proof --items-dir items -o longer.aggregate --chain-id 7\n" +
		"  rpp-node aggregate history.aggregate --seal --hash keccak -o small.aggregate --chain-id 7\n" +
		"  rpp-node aggregate a.proof b.proof --loose --items-out items.json -o both.aggregate"
}

// madeAggregate is what the command prints.
type madeAggregate struct {
	*AggregateResult
	Nodes     int     `json:"nodes"`
	ProveMS   float64 `json:"prove_ms"`
	PeakBytes int64   `json:"peak_memory_bytes"`
}

func (c *AggregateCmd) Run(e *cli.Env, ctx *kong.Context) error {
	job := &aggregateJob{
		Set: aggregate.NewSet(c.ChainID), ChainID: c.ChainID, Seal: c.Seal, Loose: c.Loose,
		Memory: c.Memory, Notes: e.Err, Progress: func(string) {},
	}
	if !c.Seal {
		if err := cli.RefuseFlags(ctx, "this flag needs --seal", "hash"); err != nil {
			return err
		}
	}
	var err error
	if job.Hash, err = cli.Hash(c.Hash); err != nil {
		return err
	}
	if job.Device, err = cli.CPU(c.Threads); err != nil {
		return err
	}
	for _, name := range c.Files {
		file, err := fileio.ReadChecked(name, bundle.MaxBytes, checkAggregateInput)
		if err != nil {
			return err
		}
		if err := job.Add(name, file); err != nil {
			return err
		}
	}
	if err := c.PrepareItems(); err != nil {
		return err
	}
	notes := terminal.NewNotes(e.Err)
	if !c.JSON {
		job.Progress = notes.Say
	}
	start := time.Now()
	file, nodes, err := job.Run()
	if notes.Clear(); err != nil {
		return err
	}
	r := madeAggregate{Nodes: nodes, ProveMS: output.MillisSince(start), PeakBytes: host.PeakMemory()}
	r.AggregateResult, err = CheckMadeAggregate(job.Set, file)
	if err != nil {
		return err
	}
	if err := c.write(e, job, r.Verified.File, file); err != nil {
		return err
	}
	e.Log.Info("aggregated", "leaves", r.Count, "nodes", nodes, "chain_id", c.ChainID, "ms", r.ProveMS, "bytes", len(file))
	r.Warn(e.Err)
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	fmt.Fprintf(e.Out, "aggregated %s in %.0f ms, %d bytes\n", r.Proofs(), r.ProveMS, r.FileBytes)
	return r.PrintStatement(e.Out)
}

// write writes the aggregate, and the other files that the flags ask for.
func (c *AggregateCmd) write(e *cli.Env, job *aggregateJob, f *aggregate.File, file []byte) error {
	// The items come first, because the aggregate may replace the input that is needed to repeat the command.
	items, err := aggregate.EncodeItems(job.inputs)
	if err == nil {
		err = c.WriteItems(e.Err, items)
	}
	if err == nil {
		err = fileio.Write(c.Out, file)
	}
	if err != nil {
		return err
	}
	if c.Upstream == "" {
		return nil
	}
	s, st, err := job.Set.Export(f)
	if err != nil {
		return err
	}
	circuit, err := interop.EncodeCircuit(s)
	if err != nil {
		return err
	}
	instance, err := interop.EncodeInstance(s.Ext.Base, s.Circuit.Name, &interop.Instance{LogHeights: st.LogHeights, Publics: st.Publics})
	if err != nil {
		return err
	}
	if err := fileio.Write(c.Upstream+".circuit.json", circuit); err != nil {
		return err
	}
	if err := fileio.Write(c.Upstream+".instance.json", instance); err != nil {
		return err
	}
	return fileio.Write(c.Upstream, f.Proof)
}
