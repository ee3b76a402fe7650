package admin

import (
	"context"
	"errors"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// CircuitSettingsCmds change the cluster's settings for tenants' own circuits.
type CircuitSettingsCmds struct {
	Enable  circuitsEnableCmd  `cmd:"" help:"Let tenants register and prove their own circuits, and set the security floor of those proofs."`
	Disable circuitsDisableCmd `cmd:"" help:"Refuse new registrations and new jobs of tenants' own circuits."`
}

type circuitsEnableCmd struct {
	remote.Flags
	Floor       *uint32 `placeholder:"BITS" help:"Refuse jobs that have fewer conjectured bits of security. Default: keep the current floor, which is 80 in a new cluster."`
	ProvenFloor *uint32 `name:"proven-floor" placeholder:"BITS" help:"Refuse jobs that have fewer proven bits of security. Default: keep the current floor, which is 0 in a new cluster."`
}

func (c *circuitsEnableCmd) Help() string {
	return "Every validator can then have the cluster prove circuits that you have not reviewed. The cluster limits their size and their work. " +
		"Run the command again to change a floor; the floors do not apply to the built-in families. " +
		"Under dual control, enabling the feature or lowering a floor needs approval. After an upgrade, run 'rpp-node cluster finalise' " +
		"first. 'rpp-node circuits registered' shows the current settings.\n\nExamples:\n  rpp-node circuits enable --data a\n" +
		"  rpp-node circuits enable --floor 100 --proven-floor 60 --data a"
}

func (c *circuitsEnableCmd) Run(e *cli.Env) error {
	return configureCircuits(e, &c.Flags, func(s *rppv1.CircuitSettings) {
		s.Enabled = true
		if c.Floor != nil {
			s.FloorConjecturedBits = *c.Floor
		}
		if c.ProvenFloor != nil {
			s.FloorProvenBits = *c.ProvenFloor
		}
	})
}

type circuitsDisableCmd struct{ remote.Flags }

func (c *circuitsDisableCmd) Help() string {
	return "Jobs that were already accepted finish, and released proofs can still be fetched. The registrations and the floors are kept.\n\n" +
		"Example:\n  rpp-node circuits disable --data a"
}

func (c *circuitsDisableCmd) Run(e *cli.Env) error {
	return configureCircuits(e, &c.Flags, func(s *rppv1.CircuitSettings) { s.Enabled = false })
}

// configureCircuits reads the settings, changes them and prints the result.
func configureCircuits(e *cli.Env, f *remote.Flags, change func(*rppv1.CircuitSettings)) error {
	return f.Call(func(ctx context.Context, to *caller.Caller) error {
		current, err := to.Circuits.List(ctx, &rppv1.ListCircuitsRequest{})
		if err != nil {
			return err
		}
		settings := current.Settings
		if settings == nil {
			return errors.New("the cluster's answer lacks the settings")
		}
		change(settings)
		resp, err := to.Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: settings})
		if err != nil {
			return err
		}
		return f.Show(e, resp, "%s", remote.DescribeCircuitSettings(resp.Settings))
	})
}
