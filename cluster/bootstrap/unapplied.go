package bootstrap

import (
	"math"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/settings"
)

// Unapplied describes the cluster settings in a node's configuration that will not apply, as far as its data directory tells.
func Unapplied(disk identity.FS, c config.Config) []string {
	m, err := datadir.ReadMembership(disk, c.Node.Data)
	if err != nil {
		return settings.Unapplied(c, settings.Applied{})
	}
	known, err := settings.LoadApplied(disk, datadir.Dir(c.Node.Data))
	if err != nil { // The node has not heard from a leader yet.
		known.Values = settings.Values{settings.ChainID: m.ChainID, settings.SecurityFloor: math.Float64bits(m.SecurityFloor)}
	}
	if m.Role == identity.Worker.String() { // A worker proposes nothing, so only an override replaces one of its values.
		known.Values = known.Overrides()
	}
	return settings.Unapplied(c, known)
}

// Retention returns the retention that a voter can expect with a configuration.
func Retention(disk identity.FS, c config.Config) time.Duration {
	own := settings.Of(c)[settings.KeepProofs]
	known, _ := settings.LoadApplied(disk, datadir.Dir(c.Node.Data))
	if known.IsOverridden(settings.KeepProofs) {
		own = 0
	}
	return time.Duration(max(own, known.Values[settings.KeepProofs]))
}
