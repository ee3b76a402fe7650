package offline

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
)

// WitnessCmd makes and checks witnesses.
type WitnessCmd struct {
	Sample witnessSampleCmd `cmd:"" help:"Generate a realistic sample witness from a random seed, and write it to a file."`
	Check  witnessCheckCmd  `cmd:"" help:"Check that a witness satisfies its circuit, without making a proof."`
}

type witnessSampleCmd struct {
	Family  string  `help:"Circuit family of the witness; see 'rpp-node circuits list'. Required." required:""`
	Variant string  `help:"Variant (circuit size); see 'rpp-node circuits list'. Default: the smallest variant that fits --size."`
	Size    int     `help:"Size of the witness, in the family's own unit. Default: 0, which selects the size that the demo uses, limited to what the variant can hold." default:"0"`
	Seed    uint64  `help:"Random seed. The same seed gives the same witness. Required." required:""`
	Chain   *uint64 `name:"chain-id" placeholder:"ID" help:"Chain ID to put in the statement, for families whose statement contains one. The proof must be bound to the same chain. Default: an ID derived from the seed, which is for development."`
	Bundle  int     `help:"Number of chained witnesses to write, each starting where the previous one ends. Their names get the suffixes -001, -002 and so on. Default: a single witness." placeholder:"N"`
	Out     string  `short:"o" help:"Witness file to write: binary if the name ends in .bin, otherwise JSON. Required." required:"" type:"output" replaces:"checked-later"`
	JSON    bool    `help:"Print the result as JSON."`
	overwrite.Flag
}

func (c *witnessSampleCmd) Help() string {
	return "Example:\n  rpp-node witness sample --family pruning --size 512 --seed 1 -o block.json\n  rpp-node witness sample --family state --variant block-4 --seed 1 -o small.json\n" +
		"  rpp-node witness sample --family state --variant segment-512 --bundle 8 --seed 1 -o segment.bin"
}

type witnessResult struct {
	Verdict string `json:"verdict"`
	Family  string `json:"family"`
	Variant string `json:"variant"`
	Summary string `json:"summary"`
	Bytes   int    `json:"bytes,omitempty"`
}

func (r *witnessResult) print(e *cli.Env, asJSON bool) error {
	if asJSON {
		return output.WriteJSON(e.Out, r)
	}
	_, err := fmt.Fprintf(e.Out, "%s %s/%s: %s\n", r.Verdict, r.Family, r.Variant, r.Summary)
	return err
}

func (c *witnessSampleCmd) Run(e *cli.Env) error {
	f, err := cli.Family(c.Family)
	if err != nil {
		return err
	}
	size, err := SampleSize(f, c.Variant, c.Size)
	if err != nil {
		return err
	}
	if c.Chain != nil && f.Name == "pruning" {
		e.WarnNoEffect("chain-id", "for the family pruning, whose statements name no chain")
	}
	o := circuit.SampleOptions{Variant: c.Variant, Size: size, Seed: c.Seed, Chain: c.Chain}
	if c.Bundle != 0 {
		return c.chain(e, f, o)
	}
	w, err := f.SampleOf(o)
	if err != nil {
		return exit.UsageError(fmt.Errorf("--size: %w", err))
	}
	n, err := c.write(c.Out, w)
	if err != nil {
		return err
	}
	return (&witnessResult{"sampled", f.Name, w.Variant(), w.Summary(), n}).print(e, c.JSON)
}

// chain writes the witnesses of a bundle.
func (c *witnessSampleCmd) chain(e *cli.Env, f *circuit.Family, o circuit.SampleOptions) error {
	if _, open := overwrite.Descriptor(c.Out); open || c.Bundle < 1 || c.Bundle > bundle.MaxChildren {
		return exit.UsageError(fmt.Errorf("--bundle: %d, but it must be from 1 to %d, and --out must name a file", c.Bundle, bundle.MaxChildren))
	}
	if f.SampleChain == nil {
		return exit.UsageError(fmt.Errorf("--bundle: proofs of family %s cannot be bundled", f.Name))
	}
	all, err := f.SampleChain(o, c.Bundle)
	if err != nil {
		return exit.UsageError(fmt.Errorf("--size: %w", err))
	}
	r := &witnessResult{"sampled", f.Name, all[0].Variant(), fmt.Sprintf("%d witnesses, the first with %s", len(all), all[0].Summary()), 0}
	ending := filepath.Ext(c.Out)
	for i, w := range all {
		n, err := c.write(fmt.Sprintf("%s-%03d%s", strings.TrimSuffix(c.Out, ending), i+1, ending), w)
		if r.Bytes += n; err != nil {
			return err
		}
	}
	return r.print(e, c.JSON)
}

func (c *witnessSampleCmd) write(name string, w circuit.Witness) (size int, err error) {
	encode := w.JSON
	if strings.HasSuffix(name, ".bin") {
		encode = w.Binary
	}
	b := encode()
	if err := cli.CheckNothingLost(c.Flag, name, b); err != nil {
		return 0, err
	}
	return len(b), fileio.WritePrivate(name, b)
}

// SampleSize is the size of a sample, by the flags --variant and --size.
func SampleSize(f *circuit.Family, variant string, size int) (int, error) {
	standard, err := f.SampleSize(variant)
	if err != nil {
		return 0, exit.UsageError(fmt.Errorf("--variant: %w", err))
	}
	return cmp.Or(size, standard), nil
}

type witnessCheckCmd struct {
	Family  string `help:"Circuit family of the witness; see 'rpp-node circuits list'. Default: the family named in the witness file."`
	Witness string `arg:"" help:"Witness file to check, JSON or binary." type:"path"`
	JSON    bool   `help:"Print the result as JSON."`
}

func (c *witnessCheckCmd) Help() string {
	return "Prints the public values that a proof of the witness would have.\n\nExamples:\n  rpp-node witness check block.json\n  rpp-node witness check --family pruning block.json"
}

func (c *witnessCheckCmd) Run(e *cli.Env) error {
	in, err := LoadWitness(c.Family, c.Witness)
	if err != nil {
		return err
	}
	v, w := in.Variant, in.Witness
	traces, publics, err := w.Traces()
	if err != nil {
		return fmt.Errorf("%w: %w", exit.ErrRejected, err)
	}
	if err := v.Circuit().Check(traces, publics); err != nil {
		return err
	}
	r := checkedWitness{witnessResult: witnessResult{"ok", v.Family, v.Name, w.Summary(), 0}, Version: v.Version}
	if r.Statement, err = v.Values(publics); err != nil {
		return fmt.Errorf("%w: %w", exit.ErrRejected, err)
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	if err := r.print(e, false); err != nil {
		return err
	}
	return PrintStatement(e.Out, r.Statement)
}

// checkedWitness is what witness check prints: also what a proof of the witness would state.
type checkedWitness struct {
	witnessResult
	Version   uint32          `json:"version"` // of the circuit
	Statement []circuit.Value `json:"statement"`
}
