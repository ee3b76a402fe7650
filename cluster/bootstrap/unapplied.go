package bootstrap

import (
	"maps"
	"math"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/settings"
)

// Unapplied describes the cluster settings in a node's configuration that will not apply, as far as its data directory tells.
func Unapplied(disk identity.FS, c config.Config) []string {
	return settings.Unapplied(c, knownSettings(disk, datadir.Dir(c.Node.Data)))
}

// Retention returns the retention that a voter can expect with a configuration. It ignores an edit that shortens it.
func Retention(disk identity.FS, c config.Config) time.Duration {
	known := knownSettings(disk, datadir.Dir(c.Node.Data))
	retention := known.Values[settings.KeepProofs]
	if !known.IsOverridden(settings.KeepProofs) {
		retention = max(retention, settings.Of(c)[settings.KeepProofs])
	}
	return time.Duration(retention)
}

// knownSettings returns what a data directory tells about the cluster's values.
func knownSettings(disk identity.FS, dir datadir.Dir) settings.Applied {
	m, err := datadir.ReadMembership(disk, string(dir))
	if err != nil {
		return settings.Applied{}
	}
	known, err := settings.LoadApplied(disk, dir)
	if err != nil { // The node has not heard from a leader yet, or has run an earlier release.
		record, _ := settings.LoadRecord(disk, dir)
		known.Values = settings.Values{settings.ChainID: m.ChainID, settings.SecurityFloor: math.Float64bits(m.SecurityFloor)}
		maps.Copy(known.Values, record.Configured)
	}
	if m.Role == identity.Worker.String() { // A worker proposes nothing, so only an override replaces one of its values.
		known.Values = known.Overrides()
	}
	return known
}
