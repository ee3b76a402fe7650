package admin

import (
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// settingsCmd is 'rpp-node cluster settings'.
type settingsCmd struct {
	List  settingsListCmd  `cmd:"" default:"withargs" help:"List the settings with their defaults and origins, and the voters whose files have other values."`
	Set   settingsSetCmd   `cmd:"" help:"Change a setting on the running cluster. No configuration file does that."`
	Reset settingsResetCmd `cmd:"" help:"Give a setting its default."`
}

func (c *settingsCmd) Help() string {
	return "A change applies at once, without a restart. docs/configuration.md describes every key.\n\nExamples:\n" +
		"  rpp-node cluster settings --data a\n  rpp-node cluster settings set store.keep_proofs 90d --data a\n" +
		"  rpp-node cluster settings reset store.keep_proofs --data a"
}

type settingsListCmd struct{ remote.Flags }

func (c *settingsListCmd) Help() string {
	return "The origin is 'command' if an operator has set the value, 'file' if the cluster has taken it from a configuration file " +
		"when it was founded or upgraded, and otherwise 'default'.\n\nA node's file can give that node its own, stricter limit for " +
		"store.quota, store.keep_witnesses, devices.time_limit and devices.circuit_time_limit, until a command sets or resets the key. " +
		"The notes below the table name the voters that apply such a limit.\n\nExamples:\n" +
		"  rpp-node cluster settings --data a\n  rpp-node cluster settings --data a --json"
}

func (c *settingsListCmd) Run(e *cli.Env) error {
	c.ReadOnly()
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		list, err := listSettings(ctx, to)
		if err != nil {
			return err
		}
		if !c.JSON {
			return printSettings(e.Out, list)
		}
		var plain []any
		for _, s := range list {
			plain = append(plain, output.ProtoJSON(s))
		}
		return output.WriteJSON(e.Out, map[string]any{"settings": plain})
	})
}

func listSettings(ctx context.Context, to *caller.Caller) ([]*rppv1.Setting, error) {
	resp, err := to.Cluster.Status(ctx, &rppv1.StatusRequest{})
	switch {
	case err != nil:
		return nil, err
	case len(resp.Unknown) > 0 || resp.Leader == "":
		return nil, fault.New(fault.CodeNoLeader, "only the leader knows the settings, and it has not answered")
	}
	return resp.Settings, nil
}

// otherPolicies names the decisions for the whole cluster that have their own commands.
const otherPolicies = "other policies: 'rpp-node tenants list' (limits of tenants), 'rpp-node circuits registered' (users' circuits and their " +
	"security floor), 'rpp-node cluster dual-control show' (approvers)"

func printSettings(w io.Writer, list []*rppv1.Setting) error {
	t := output.NewTable(w, "KEY", "VALUE", "DEFAULT", "ORIGIN", "OTHER VALUES")
	var notes []string
	for _, s := range list {
		t.Row(s.Key, s.Value, s.DefaultValue, s.Origin, strings.Join(append(byVoter(s.Differing), byVoter(s.Excessive)...), ", "))
		if own := health.OwnLimits(s); own != "" {
			notes = append(notes, s.Key+": "+own)
		}
		if strings.HasPrefix(s.Key, "devices.") && s.SetBy == "" {
			notes = append(notes, s.Key+": until a command sets it, a worker applies its own limit if that is shorter")
		}
		if s.Maximum != "" {
			notes = append(notes, s.Key+": a cluster supports at most "+s.Maximum)
		}
		if s.Shortfall != "" {
			notes = append(notes, s.Key+": "+s.Shortfall)
		}
	}
	if len(list) > 0 && len(list[0].Unreported) > 0 {
		notes = append(notes, "the values in the files of these voters are unknown: "+strings.Join(list[0].Unreported, ", "))
	}
	err := t.Flush()
	for _, note := range append(notes, otherPolicies) {
		err = errors.Join(err, output.Line(w, 0, "%s", note))
	}
	return err
}

func byVoter(values map[string]string) (list []string) {
	for _, voter := range slices.Sorted(maps.Keys(values)) {
		list = append(list, voter+": "+values[voter])
	}
	return list
}
