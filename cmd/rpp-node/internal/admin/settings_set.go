package admin

import (
	"context"
	"fmt"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// settingChange has the arguments that 'set' and 'reset' share.
type settingChange struct {
	remote.Flags
	Key    string `arg:"" help:"Key of the setting, such as store.keep_proofs. 'rpp-node cluster settings' lists the keys."`
	Yes    bool   `help:"Confirm a change that deletes proofs. Without this flag, such a command only says how many it would delete."`
	DryRun bool   `help:"Check the change and show its effect, but change nothing."`
}

type settingsSetCmd struct {
	settingChange
	Value string `arg:"" help:"New value, such as 90d, 100GiB or 5000. Write it as in the configuration file."`
}

func (c *settingsSetCmd) Help() string {
	return "The value applies at once, and lasts until it is set again or reset. It also replaces every node's own limit for the key. " +
		"A change that would delete proofs within an hour " +
		"needs --yes. Under dual control, a shorter retention and a lower security floor need approval.\n\nExamples:\n" +
		"  rpp-node cluster settings set limits.tenant_jobs 5000 --data a\n" +
		"  rpp-node cluster settings set store.keep_proofs 7d --dry-run --data a\n" +
		"  rpp-node cluster settings set store.keep_proofs 7d --yes --data a"
}

func (c *settingsSetCmd) Run(e *cli.Env) error {
	return c.run(e, &rppv1.SetSettingRequest{Value: c.Value})
}

type settingsResetCmd struct{ settingChange }

func (c *settingsResetCmd) Help() string {
	return "The setting gets its default, whatever the configuration files have. The default also replaces every node's own limit for the key. " +
		"Confirmation and approval are as for 'set'.\n\n" +
		"Example:\n  rpp-node cluster settings reset limits.tenant_jobs --data a"
}

func (c *settingsResetCmd) Run(e *cli.Env) error {
	return c.run(e, &rppv1.SetSettingRequest{ToDefault: true})
}

func (c *settingChange) run(e *cli.Env, req *rppv1.SetSettingRequest) error {
	req.Key = c.Key
	req.Confirm = c.Yes
	req.DryRun = c.DryRun
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.SetSetting(ctx, req)
		if err != nil {
			return err
		}
		if s := resp.Setting; s.GetShortfall() != "" {
			_ = output.Line(e.Err, 0, "warning: %s", s.Shortfall)
		}
		if c.Key == "cluster.security_floor" && !c.JSON {
			_ = output.Line(e.Err, 0, "note: users' circuits have their own floors, which 'rpp-node circuits enable' sets")
		}
		return c.Show(e, resp, "%s", c.describe(resp))
	})
}

func (c *settingChange) describe(r *rppv1.SetSettingResponse) string {
	s := r.GetSetting()
	changes, deletes := "has changed", "deletes"
	if c.DryRun {
		changes, deletes = "would change", "would delete"
	}
	text := fmt.Sprintf("%s %s from %s to %s (origin: %s)", s.GetKey(), changes, r.Former, s.GetValue(), s.GetOrigin())
	if r.Former == s.GetValue() {
		text = fmt.Sprintf("%s stays %s (origin: %s)", s.GetKey(), s.GetValue(), s.GetOrigin())
	}
	if r.DeletedJobs > 0 {
		text += fmt.Sprintf("; this %s %s with %s, at once or within an hour", deletes, output.Count(r.DeletedJobs, "finished job"), output.Count(r.DeletedProofs, "proof"))
	}
	return text
}
