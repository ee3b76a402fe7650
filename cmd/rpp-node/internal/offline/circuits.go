package offline

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/definition/interop"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/system"
)

// CircuitsCmd shows the circuits that the binary has, and those of users.
type CircuitsCmd struct {
	Export  circuitsExportCmd  `cmd:"" help:"Write a built-in circuit to a file in the rpp-circuit-1 format."`
	Inspect circuitsInspectCmd `cmd:"" help:"Show the tables, lookups, security bits, expected time and memory of your own circuit."`
	Sample  circuitsSampleCmd  `cmd:"" help:"Write the definition, statement and traces of a small sample circuit."`
}

type circuitInfo struct {
	Name        string   `json:"name"`
	Kind        string   `json:"kind"` // family or benchmark
	Version     uint32   `json:"version,omitempty"`
	Heights     [][]int  `json:"log_heights,omitempty"`
	Tables      []string `json:"tables"`
	Columns     int      `json:"columns"`
	Constraints int      `json:"constraints"`
	Default     bool     `json:"default,omitempty"`
}

func DescribeSystem(c *air.Circuit) (info circuitInfo) {
	for i := range c.Tables {
		info.Tables = append(info.Tables, c.Tables[i].Name)
		info.Columns += c.Tables[i].Width
		info.Constraints += len(c.Tables[i].Constraints)
	}
	return info
}

// BuiltInCircuits describes the variants of the families, and the benchmarks.
func BuiltInCircuits() (list []circuitInfo) {
	for _, f := range circuit.Families() {
		for _, v := range f.Variants {
			info := DescribeSystem(v.Circuit())
			info.Name, info.Kind, info.Version, info.Heights = f.Name+"/"+v.Name, "family", v.Version, v.Heights
			info.Default = v.Name == f.Default
			list = append(list, info)
		}
	}
	for _, b := range circuit.Benchmarks() {
		built := b.Build(field.KoalaBear)
		info := DescribeSystem(&built)
		info.Name, info.Kind = b.Name, "benchmark"
		list = append(list, info)
	}
	return list
}

// PrintBuiltInCircuits prints a line for each of BuiltInCircuits.
func PrintBuiltInCircuits(w io.Writer) {
	for _, i := range BuiltInCircuits() {
		note := ""
		if i.Default {
			note = "  (default)"
		}
		fmt.Fprintf(w, "%-20s %-10s %5d columns %6d constraints  %s%s\n", i.Name, i.Kind, i.Columns, i.Constraints, strings.Join(i.Tables, " "), note)
	}
}

type circuitsExportCmd struct {
	Name    string `arg:"" help:"Circuit to export: a family, family/variant, or a benchmark circuit. 'rpp-node circuits list' shows the names."`
	Out     string `short:"o" help:"Circuit file to write. Required." required:"" type:"output" replaces:"checked-later"`
	Profile string `help:"Profile (set of proof parameters): production, production-fast, or the development profiles fast and bench. Default: production." default:"production"`
	Hash    string `help:"Hash function for the Merkle trees and the transcript: poseidon2 or keccak. Default: poseidon2." default:"poseidon2"`
	ChainID uint64 `name:"chain-id" help:"ID of the chain whose seed is written into the exported circuit. Applies only to families. Default: 0." default:"0"`
	JSON    bool   `help:"Print the result as JSON."`
	overwrite.Flag
}

func (c *circuitsExportCmd) Help() string {
	return "Example:\n  rpp-node circuits export pruning/block-512 -o pruning.circuit.json"
}

// system is the system to export: of a family with the seed of its key, of a benchmark
// without one.
func (c *circuitsExportCmd) system() (*system.System, error) {
	profile, hash, err := cli.ProfileAndHash(c.Profile, c.Hash)
	if err != nil {
		return nil, err
	}
	name, variant, _ := strings.Cut(c.Name, "/")
	if b, err := circuit.BenchmarkByName(name); err == nil && variant == "" {
		built := b.Build(field.KoalaBear)
		return system.New(&built, field.ExtOf(field.KoalaBear, profile.Degree), hash, key.Params(profile), nil)
	}
	f, err := circuit.ByName(name)
	if err != nil {
		return nil, exit.UsageError(err)
	}
	if variant == "" {
		variant = f.Default
	}
	v, err := f.Variant(variant)
	if err != nil {
		return nil, exit.UsageError(err)
	}
	dev, err := cli.CPU(0)
	if err != nil {
		return nil, err
	}
	vk, err := derive.Verifying(v, profile, hash, dev)
	if err != nil {
		return nil, err
	}
	return vk.System(v.Circuit(), c.ChainID)
}

func (c *circuitsExportCmd) Run(e *cli.Env, line *kong.Context) error {
	if _, err := circuit.BenchmarkByName(c.Name); err == nil {
		e.WarnFlags(line, "for a benchmark circuit", "chain-id")
	}
	s, err := c.system()
	if err != nil {
		return err
	}
	b, err := interop.EncodeCircuit(s)
	if err != nil {
		return err
	}
	if err := cli.CheckNothingLost(c.Flag, c.Out, b); err != nil {
		return err
	}
	if err := fileio.Write(c.Out, b); err != nil {
		return err
	}
	names := make([]string, len(s.Circuit.Tables))
	for i := range names {
		names[i] = s.Circuit.Tables[i].Name
	}
	slices.Sort(names)
	if c.JSON {
		return output.WriteJSON(e.Out, map[string]any{"circuit": c.Name, "file": c.Out, "tables": names, "bytes": len(b)})
	}
	fmt.Fprintf(e.Out, "exported %s: %s (%s), %d bytes\n", c.Name, output.Count(len(names), "table"), strings.Join(names, " "), len(b))
	return nil
}
