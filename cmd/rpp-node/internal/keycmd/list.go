package keycmd

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/alecthomas/kong"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/state/keys"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/circuit"
)

// keysListCmd lists the key directory, or what a cluster has.
type keysListCmd struct {
	remote.Flags
	Keys    string `help:"Local key directory to list. Default: ./keys." env:"RPP_KEYS" default:"keys" type:"path"`
	Cluster bool   `help:"List the keys of the cluster instead of the local key directory. Passing --as, --api or --data has the same effect."`
}

func (c *keysListCmd) Help() string {
	return "By default, the command lists the files in the local key directory. For a cluster, it shows the key epoch" +
		" of each circuit family, how many of the family's keys each node has, and then every key.\n\nExamples:\n" +
		"  rpp-node keys list --data /var/lib/rpp\n  rpp-node keys list --as me --json\n  rpp-node keys list " +
		"--keys keys --json"
}

// AfterApply selects the cluster's keys if --as, --api or --data is on the command line. An
// identity that comes only from the environment does not have this effect.
func (c *keysListCmd) AfterApply(k *kong.Context) error {
	for _, p := range k.Path {
		if p.Flag != nil && slices.Contains([]string{"as", "api", "data"}, p.Flag.Name) {
			c.Cluster = true
		}
	}
	return nil
}

func (c *keysListCmd) Run(e *cli.Env) error {
	if c.Cluster {
		return showCoverage(e, &c.Flags, func(m *rppv1.CoverageResponse) error {
			if err := printFamilies(e.Out, m); err != nil {
				return err
			}
			fmt.Fprintln(e.Out)
			return PrintCoverage(e.Out, m.Keys)
		})
	}
	d, err := existingKeys(c.Keys)
	if err != nil {
		return err
	}
	infos, err := d.List()
	if err != nil {
		return err
	}
	return printKeys(e, keyLines(infos), c.JSON)
}

// showCoverage asks which node holds which key, and prints it, or the whole answer as JSON.
func showCoverage(e *cli.Env, f *remote.Flags, print func(*rppv1.CoverageResponse) error) error {
	return f.ReadOnly().Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Keys.Coverage(ctx, &rppv1.CoverageRequest{})
		if err != nil {
			return err
		}
		if f.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		}
		return print(resp)
	})
}

// printFamilies prints how many of a family's keys each node holds.
func printFamilies(w io.Writer, m *rppv1.CoverageResponse) error {
	epochs := map[string]*rppv1.FamilyKeys{}
	for _, f := range m.Families {
		epochs[f.Family] = f
	}
	type share struct{ ready, unknown, wanted int }
	held, nodes := map[string]map[string]share{}, map[string]bool{}
	for _, k := range m.Keys {
		if held[k.Family] == nil {
			held[k.Family] = map[string]share{}
		}
		for name, state := range k.Nodes {
			if nodes[name] = true; k.GraceUntilMs != 0 {
				continue // of a former epoch
			}
			s := held[k.Family][name]
			s.wanted++
			switch state {
			case keys.OnDisk:
				s.ready++
			case "unknown":
				s.unknown++
			}
			held[k.Family][name] = s
		}
	}
	names := slices.Sorted(maps.Keys(nodes))
	t := output.NewTable(w, append([]string{"FAMILY", "EPOCH", "SINCE"}, names...)...)
	for _, f := range circuit.Families() {
		cells := []any{f.Name, "", ""}
		if e := epochs[f.Name]; e != nil {
			cells[1], cells[2] = e.Epoch, output.Timestamp(e.RotatedMs)
		}
		for _, n := range names {
			cell := ""
			if s := held[f.Name][n]; s.unknown > 0 {
				cell = "unknown"
			} else if s.wanted > 0 {
				cell = fmt.Sprintf("%d/%d", s.ready, s.wanted)
			}
			cells = append(cells, cell)
		}
		t.Row(cells...)
	}
	return t.Flush()
}

// keysCoverageCmd shows which node holds which key.
type keysCoverageCmd struct{ remote.Flags }

func (c *keysCoverageCmd) Help() string {
	return "A key is ready on a node if the node has it on disk and all of the node's devices have it in memory. It is " +
		"stored if it is only known to be on disk. The other states are missing, loading, evicted, no-room, failed and " +
		"unknown.\n\nExample:\n  rpp-node keys coverage --as me"
}

func (c *keysCoverageCmd) Run(e *cli.Env) error {
	return showCoverage(e, &c.Flags, func(m *rppv1.CoverageResponse) error {
		if len(m.Keys) == 0 {
			_ = output.Line(e.Err, 0, "note: the cluster has no keys yet; 'rpp-node validator proofs preload' derives them")
		}
		for _, g := range Gaps(m.Keys) {
			if g.State == keys.LoadFailed || g.State == keys.LoadUnknown { // The table has no space for the reason.
				_ = output.Line(e.Err, 0, "warning: %s", g)
			}
		}
		return PrintCoverage(e.Out, m.Keys)
	})
}
