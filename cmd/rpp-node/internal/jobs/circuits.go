package jobs

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit"
)

// RegistrationCmds are the commands of 'rpp-node circuits' that manage a tenant's registered circuits.
type RegistrationCmds struct {
	Register   circuitsRegisterCmd `cmd:"" help:"Register your own circuit, so that the cluster can prove it."`
	Registered circuitsListCmd     `cmd:"" help:"List the circuits that are registered in the cluster."`
	Show       circuitsShowCmd     `cmd:"" help:"Show the tables, parameters and use of a registered circuit."`
	Remove     circuitsRemoveCmd   `cmd:"" help:"Remove the registration of a circuit."`
}

type circuitsRegisterCmd struct {
	remote.Flags
	Circuit string `arg:"" help:"Definition file of the circuit, such as the file that the Rust crate writes when RPP_DUMP is set. Or a NAME, which stands for NAME.circuit." type:"path"`
	Name    string `help:"A label of your choice, of at most 64 bytes. It replaces the label of a circuit that is already registered. Default: no label, or the earlier label."`
	Tenant  string `help:"For operators: the tenant for which the circuit is registered." placeholder:"TENANT"`
}

func (c *circuitsRegisterCmd) Help() string {
	return "A circuit is identified by its fingerprint, a digest of its definition. Other tenants can neither see nor use it. This command is " +
		"optional, because 'rpp-node submit' registers a circuit at its first use.\n\nExample:\n" +
		"  rpp-node circuits register mine.circuit --name fibonacci --as me"
}

func (c *circuitsRegisterCmd) Run(e *cli.Env) error {
	definition := offline.ResolveName(c.Circuit).Definition(e.Err)
	notes := terminal.NewNotes(e.Err)
	defer notes.KeepAlive()()
	notes.Doing("reading " + c.Circuit)
	_, circuit, err := offline.ReadCircuit(definition)
	notes.Clear()
	if err != nil {
		return err
	}
	offline.Warn(e.Err, circuit.Circuit().Weaknesses(nil, weakness.Leaks|weakness.Unsound))
	call := c.Call
	if circuit.SlowToRegister() {
		call = c.CallMany
	}
	return call(func(ctx context.Context, to *caller.Caller) error {
		notes.Doing("registering the circuit")
		resp, err := to.RegisterShowing(ctx, circuit, c.Tenant, c.Name, uploadNotes(notes))
		notes.Clear()
		if err != nil {
			return err
		}
		state := "registered"
		if resp.Existing {
			state = "already registered"
			if c.Name != "" {
				state += fmt.Sprintf(", and is now named %q", c.Name)
			}
		}
		return c.Show(e, resp, "circuit %x is %s", circuit.Fingerprint(), state)
	})
}

type circuitsListCmd struct {
	remote.Flags
	Tenant string `help:"List only the circuits of this tenant. Default: all circuits that you are allowed to see."`
}

func (c *circuitsListCmd) Help() string {
	return "JOBS counts the unfinished jobs of a circuit, and ENDED counts the jobs that have ended and are still stored. To list the " +
		"built-in circuits, use 'rpp-node circuits list'.\n\nExample:\n  rpp-node circuits registered --as me --json"
}

func (c *circuitsListCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Circuits.List(ctx, &rppv1.ListCircuitsRequest{Tenant: c.Tenant})
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		}
		if err := printCircuits(e.Out, resp.Circuits); err != nil {
			return err
		}
		return output.Line(e.Out, 0, "%s", remote.DescribeCircuitSettings(resp.Settings))
	})
}

func printCircuits(w io.Writer, circuits []*rppv1.Circuit) error {
	t := output.NewTable(w, "NAME", "CIRCUIT", "TENANT", "SIZE", "JOBS", "ENDED", "LAST USED")
	for _, r := range circuits {
		t.Row(r.Name, idCell(r.Fingerprint), r.Tenant,
			output.Bytes(r.BodyBytes+r.ValuesBytes), r.LiveJobs, r.FinishedJobs, output.Timestamp(r.LastUsedMs))
	}
	return t.Flush()
}

// AllCircuitsCmd is 'rpp-node circuits list', which also works without a cluster.
type AllCircuitsCmd struct {
	All bool `help:"List your circuits with --json too, and fail if the cluster does not answer. --as, --data and --api imply this flag."`
	remote.Flags
}

func (c *AllCircuitsCmd) Help() string {
	return "If a cluster is selected, the list begins with your circuits in that cluster. With --json alone, the command calls no cluster, " +
		"and lists only the built-in circuits. With --all, your circuits follow them in the JSON, and have the kind \"registered\".\n\n" +
		"Examples:\n  rpp-node circuits list\n  rpp-node circuits list --all --json"
}

// NeedsCluster reports whether the command line asks for the registered circuits.
func (c *AllCircuitsCmd) NeedsCluster(line *kong.Context) bool {
	return c.All || cli.HasFlag(line, "as") || cli.HasFlag(line, "data") || cli.HasFlag(line, "api")
}

func (c *AllCircuitsCmd) Run(e *cli.Env, line *kong.Context) error {
	switch {
	case c.NeedsCluster(line):
		return c.printAll(e.Out)
	case c.JSON: // Programs that know only the built-in circuits read this list.
		return output.WriteJSON(e.Out, offline.BuiltInCircuits())
	}
	note := "these circuits are built in; 'rpp-node circuits registered' lists your own circuits on a cluster"
	if c.HasCluster() {
		if !cli.HasFlag(line, "timeout") {
			c.Timeout = remote.Stretched(remote.ShortTimeout)
		}
		err := c.printAll(e.Out)
		if err == nil {
			return nil
		}
		note = "only the built-in circuits are listed: " + exit.Explain(err)
	}
	offline.PrintBuiltInCircuits(e.Out)
	return output.Line(e.Err, 0, "note: %s", note)
}

// printAll prints the registered and the built-in circuits. It prints nothing if the cluster does not answer.
func (c *AllCircuitsCmd) printAll(w io.Writer) error {
	return c.Call(func(ctx context.Context, from *caller.Caller) error {
		resp, err := from.Circuits.List(ctx, &rppv1.ListCircuitsRequest{})
		switch {
		case err != nil:
			return err
		case c.JSON:
			return output.WriteJSON(w, allCircuitsJSON(resp.Circuits))
		case len(resp.Circuits) == 0:
			fmt.Fprintln(w, "Registered circuits: none")
		default:
			fmt.Fprintln(w, "Registered circuits:")
			err = printCircuits(w, resp.Circuits)
		}
		fmt.Fprintln(w, "\nBuilt-in circuits:")
		offline.PrintBuiltInCircuits(w)
		return err
	})
}

func allCircuitsJSON(registered []*rppv1.Circuit) (list []any) {
	for _, builtIn := range offline.BuiltInCircuits() {
		list = append(list, builtIn)
	}
	for _, r := range registered {
		fields := output.ProtoJSON(r).(map[string]any)
		fields["kind"] = "registered"
		list = append(list, fields)
	}
	return list
}

// circuitFlags name a registered circuit.
type circuitFlags struct {
	Circuit string `arg:"" help:"The circuit's name, or its fingerprint: all 64 hexadecimal digits, or at least the first 8."`
	Tenant  string `help:"For operators and auditors: the tenant that registered the circuit." placeholder:"TENANT"`
}

// find returns the registrations that the flags can mean, beginning with the registration that was used last.
func (f *circuitFlags) find(ctx context.Context, from *caller.Caller) ([]*rppv1.Circuit, error) {
	if f.Circuit == "" {
		return nil, exit.UsageError(errors.New("specify a circuit, by its name or its fingerprint"))
	}
	resp, err := from.Circuits.List(ctx, &rppv1.ListCircuitsRequest{Tenant: f.Tenant})
	if err != nil {
		return nil, err
	}
	found := f.matches(resp.Circuits)
	if len(found) == 0 {
		missing := fault.New(fault.CodeNoCircuit, "no registered circuit has the name or fingerprint %s", plaintext.Quote(f.Circuit))
		missing.Remedy = "list the circuits with 'rpp-node circuits registered'"
		return nil, missing
	}
	return found, nil
}

// findFile is like find, for flags that name a definition file.
func (f *circuitFlags) findFile(ctx context.Context, from *caller.Caller) ([]*rppv1.Circuit, error) {
	_, circuit, err := offline.ReadCircuit(f.Circuit)
	if err != nil {
		return nil, err
	}
	byFingerprint := circuitFlags{Circuit: fmt.Sprintf("%x", circuit.Fingerprint()), Tenant: f.Tenant}
	return byFingerprint.find(ctx, from)
}

// matches does the search of find. A whole fingerprint comes before a name, so that every circuit can be selected.
func (f *circuitFlags) matches(circuits []*rppv1.Circuit) []*rppv1.Circuit {
	digits := cli.CleanID(f.Circuit)
	var exact, found []*rppv1.Circuit
	for _, r := range circuits {
		switch fingerprint := hex.EncodeToString(r.Fingerprint); {
		case fingerprint == digits:
			exact = append(exact, r)
		case r.Name == f.Circuit, len(digits) >= cli.IDDigitsLeast && strings.HasPrefix(fingerprint, digits):
			found = append(found, r)
		}
	}
	if len(exact) > 0 {
		found = exact
	}
	slices.SortStableFunc(found, func(a, b *rppv1.Circuit) int { return cmp.Compare(b.LastUsedMs, a.LastUsedMs) })
	return found
}

// latest returns the first of the matches, if they are all versions of one circuit. Each edit of a circuit is a new
// registration under the same name.
func (f *circuitFlags) latest(notes io.Writer, found []*rppv1.Circuit) (*rppv1.Circuit, error) {
	if len(found) == 1 {
		return found[0], nil
	}
	if slices.ContainsFunc(found, func(r *rppv1.Circuit) bool { return r.Name != f.Circuit || r.Tenant != found[0].Tenant }) {
		return nil, f.ambiguous(notes, found)
	}
	_ = output.Line(notes, 0, "note: %d circuits have this name, and %s was used last; 'rpp-node circuits registered' lists them all", len(found), output.ShortHex(found[0].Fingerprint))
	return found[0], nil
}

// ambiguous lists several matches, and returns the error that asks the user to choose.
func (f *circuitFlags) ambiguous(notes io.Writer, found []*rppv1.Circuit) error {
	t := output.NewTable(notes, "CIRCUIT", "TENANT", "JOBS", "ENDED", "LAST USED")
	for _, r := range found {
		t.Row(idCell(r.Fingerprint), r.Tenant, r.LiveJobs, r.FinishedJobs, output.Timestamp(r.LastUsedMs))
	}
	_ = t.Flush() // The error is complete without the list.
	remedy := "pass a fingerprint instead"
	if slices.ContainsFunc(found, func(r *rppv1.Circuit) bool { return r.Tenant != found[0].Tenant }) {
		remedy = "pass --tenant, and a fingerprint if necessary"
	}
	return exit.UsageError(fmt.Errorf("%s names several circuits, such as %x of tenant %s and %x of tenant %s; %s",
		plaintext.Quote(f.Circuit), found[0].Fingerprint, found[0].Tenant, found[1].Fingerprint, found[1].Tenant, remedy))
}

type circuitsShowCmd struct {
	remote.Flags
	circuitFlags
}

func (c *circuitsShowCmd) Help() string {
	return "If several of a tenant's circuits have the name, the command shows the circuit that was used last. " +
		"The security of a proof depends on the heights of its tables, so 'rpp-node jobs show' shows it for each job.\n\n" +
		"Examples:\n  rpp-node circuits show fibonacci --as me\n  rpp-node circuits show 9f2c41d7 --as me --json"
}

func (c *circuitsShowCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		found, err := c.find(ctx, to)
		if err != nil {
			return err
		}
		r, err := c.latest(e.Err, found)
		if err != nil {
			return err
		}
		resp, err := to.Circuits.Get(ctx, &rppv1.GetCircuitRequest{Tenant: r.Tenant, Fingerprint: r.Fingerprint, WithBody: true})
		if err != nil {
			return err
		}
		s, err := usercircuit.Body(resp.Body)
		if err != nil {
			return fault.New(fault.CodeCorrupt, "the cluster sent an invalid definition: %w", err)
		}
		outline := offline.OutlineOf(s)
		if c.JSON {
			return output.WriteJSON(e.Out, map[string]any{"circuit": output.ProtoJSON(r), "definition": outline})
		}
		fmt.Fprintf(e.Out, "%x\n", r.Fingerprint)
		t := output.NewTable(e.Out)
		t.Row("  name", r.Name)
		t.Row("  tenant", r.Tenant)
		t.Row("  size", fmt.Sprintf("%s, and %s of preprocessed values", output.Bytes(r.BodyBytes), output.Bytes(r.ValuesBytes)))
		t.Row("  registered", output.Timestamp(r.RegisteredMs))
		t.Row("  last used", output.Timestamp(r.LastUsedMs))
		t.Row("  jobs", fmt.Sprintf("%d unfinished, %d ended", r.LiveJobs, r.FinishedJobs))
		if err := t.Flush(); err != nil {
			return err
		}
		fmt.Fprintln(e.Out)
		offline.Warn(e.Err, s.Weaknesses(nil, weakness.Leaks|weakness.Unsound))
		return outline.Print(e.Out, s)
	})
}

type circuitsRemoveCmd struct {
	remote.Flags
	circuitFlags
}

func (c *circuitsRemoveCmd) Help() string {
	return "The command also deletes the circuit's finished jobs. It is refused while the circuit has an unfinished job, or a proof that its " +
		"tenant has not fetched. To give such a proof up, delete its job with 'rpp-node jobs delete'. " +
		"If several circuits have the name, the command lists their fingerprints and removes " +
		"nothing.\n\nExamples:\n  rpp-node circuits remove fibonacci --as me\n  rpp-node circuits remove 9f2c41d7 --as me"
}

func (c *circuitsRemoveCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		found, err := c.find(ctx, to)
		if err != nil {
			return err
		}
		if len(found) > 1 {
			return c.ambiguous(e.Err, found)
		}
		r := found[0]
		resp, err := to.Circuits.Remove(ctx, &rppv1.RemoveCircuitRequest{Tenant: r.Tenant, Fingerprint: r.Fingerprint})
		if err != nil {
			return err
		}
		var deleted string
		if n := resp.Circuit.GetFinishedJobs(); n > 0 {
			deleted = fmt.Sprintf("\ndeleted with it: %s and %s", output.Count(n, "finished job"), output.Agree(n, "its proof", "their proofs"))
		}
		return c.Show(e, resp, "circuit %x is removed%s", r.Fingerprint, deleted)
	})
}
