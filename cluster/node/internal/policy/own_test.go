package policy

import (
	"testing"

	"rpp-node/cluster/config"
	"rpp-node/cluster/fsm"
)

func TestStartWithoutAFileKeepsTheVotersOwnValues(t *testing.T) {
	c, usual := newCluster(t, fsm.CommandVersion, 1), keeping(7*day)
	usual.Store.KeepWitnesses, usual.Store.Quota = config.Duration(7*day), 1<<30
	c.restart(usual, 0)
	c.voters[0].Self.ConfigSource = config.NoFile
	c.restart(config.Default(), 0)
	if got := c.voters[0].Own.Config().Store; got != usual.Store {
		t.Errorf("the voter applies %+v to its disk, want %+v", got, usual.Store)
	}
}
