package bootstrap

import (
	"math"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/network/identity"
)

// Unapplied describes the cluster settings in a node's configuration file that will not apply, as far as its data
// directory tells. omitted lists the keys that the file lacks.
func Unapplied(disk identity.FS, c config.Config, omitted []string) []string {
	return settings.Unapplied(c, omitted, knownSettings(disk, datadir.Dir(c.Node.Data)))
}

// Retention returns the retention that a voter can expect: the cluster's, or that of its configuration if it knows none.
func Retention(disk identity.FS, c config.Config) time.Duration {
	retention, known := knownSettings(disk, datadir.Dir(c.Node.Data)).Values[settings.KeepProofs]
	if !known {
		retention = settings.Of(c)[settings.KeepProofs]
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
		known.Values = settings.Values{settings.ChainID: m.ChainID, settings.SecurityFloor: math.Float64bits(m.SecurityFloor)}
	}
	if m.Role == identity.Worker.String() { // Only an override replaces a worker's own limits, and it uses no other value of its file.
		known.Values = known.Overrides()
	}
	return known
}
