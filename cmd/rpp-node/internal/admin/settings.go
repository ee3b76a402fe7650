package admin

import (
	"context"
	"io"
	"maps"
	"slices"
	"strings"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// clusterSettingsCmd shows the cluster settings.
type clusterSettingsCmd struct {
	remote.Flags
	Apply bool `help:"First apply every value that all voters have, even if no voter was edited. A shorter store.keep_proofs deletes older proofs at once."`
}

func (c *clusterSettingsCmd) Help() string {
	return "To change a setting, edit the configuration of every voter, and restart the voters one by one. A value that deletes or refuses " +
		"less applies after the first restart, and any other value after the last restart. See docs/configuration.md.\n\n" +
		"Examples:\n  rpp-node cluster settings --data a\n  rpp-node cluster settings --apply --data a --json"
}

func (c *clusterSettingsCmd) Run(e *cli.Env) error {
	if !c.Apply {
		c.ReadOnly()
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		list, err := c.settings(ctx, to)
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(&rppv1.ApplySettingsResponse{Settings: list}))
		}
		return printSettings(e.Out, list)
	})
}

func (c *clusterSettingsCmd) settings(ctx context.Context, to *caller.Caller) ([]*rppv1.Setting, error) {
	if c.Apply {
		resp, err := to.Cluster.ApplySettings(ctx, connect.NewRequest(&rppv1.ApplySettingsRequest{}))
		if err != nil {
			return nil, err
		}
		return resp.Msg.Settings, nil
	}
	resp, err := to.Cluster.Status(ctx, connect.NewRequest(&rppv1.StatusRequest{}))
	switch {
	case err != nil:
		return nil, err
	case len(resp.Msg.Unknown) > 0 || resp.Msg.Leader == "":
		return nil, fault.New(fault.CodeNoLeader, "only the leader knows the settings, and it has not answered")
	case len(resp.Msg.Settings) == 0:
		return nil, fault.New(fault.CodeVersion, "the leader %s runs an older release, in which its own configuration applies", resp.Msg.Leader)
	}
	return resp.Msg.Settings, nil
}

func printSettings(w io.Writer, list []*rppv1.Setting) error {
	t := output.NewTable(w, "KEY", "VALUE", "OTHER VALUES")
	for _, s := range list {
		var others []string
		for _, voter := range slices.Sorted(maps.Keys(s.Differing)) {
			others = append(others, voter+": "+s.Differing[voter])
		}
		t.Row(s.Key, s.Value, strings.Join(others, ", "))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	if len(list) > 0 && len(list[0].Unreported) > 0 {
		return output.Line(w, 0, "no values are known from %s, so only safer values can apply", strings.Join(list[0].Unreported, ", "))
	}
	return nil
}
