package policy

import (
	"testing"

	"rpp-node/cluster/config"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/settings"
)

func TestVoterAppliesOnlyItsOwnQuotaToItsDisk(t *testing.T) {
	usual := keeping(7 * day)
	usual.Store.KeepWitnesses, usual.Store.Quota = config.Duration(7*day), 1<<30
	c := newCluster(t, fsm.CommandVersion, usual)
	c.agree()
	edited, want := config.Default(), usual.Store
	edited.Store.Quota, want.Quota = 1<<29, 1<<29
	c.restart(edited, 0)
	if got := c.voters[0].Own.Config().Store; got != want {
		t.Errorf("the voter applies %+v to its disk, want %+v", got, want)
	}
	c.voters[0].Self.OmittedKeys = []string{settings.Quota}
	c.restart(config.Default(), 0)
	if got := c.voters[0].Own.Config().Store; got != usual.Store {
		t.Errorf("without the line, the voter applies %+v to its disk, want %+v", got, usual.Store)
	}
}
