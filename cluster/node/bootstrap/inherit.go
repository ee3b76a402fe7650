package bootstrap

import (
	"maps"
	"math"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// inherit gives a new voter the cluster's settings, which it needs before it hears from a leader.
func inherit(disk identity.FS, dir datadir.Dir, cluster settings.Applied) error {
	if len(cluster.Values) == 0 {
		return nil
	}
	return cluster.Save(disk, dir)
}

// WithClusterSettings returns a new node's configuration with the cluster's values, so that a file written from it asks
// for no other values.
func WithClusterSettings(disk identity.FS, c config.Config) config.Config {
	known, _ := settings.LoadApplied(disk, datadir.Dir(c.Node.Data)) // A worker has none.
	values := known.Inheritable()
	maps.DeleteFunc(values, func(key string, _ uint64) bool { return settings.Named(key).Elsewhere != "" })
	return values.Over(c)
}

// takeFixedSettings takes the chain ID and the security floor from a backup, unless the operator has given other values.
// A backup from before fsm.SettingsVersion has neither. Only a flag replaces the floor of a backup, never a file.
func (r *Recovery) takeFixedSettings(cluster settings.Applied) {
	own, stored := &r.Config.Cluster, cluster.Values.Over(r.Config).Cluster
	if _, known := cluster.Values[settings.ChainID]; known && r.ChainID == nil && own.ChainID == 0 {
		r.ChainID = &stored.ChainID
	}
	own.SecurityFloor = stored.SecurityFloor
	if r.SecurityFloor != nil {
		own.SecurityFloor = *r.SecurityFloor
	}
}

// storeFixedSettings puts the recovery's chain ID and security floor into a salvaged state, if it has other values.
// The first leader stores the values that the state lacks.
func (r *Recovery) storeFixedSettings(state *fsm.State) error {
	stored, own := settings.Stored(state), settings.Of(r.Config)
	var commands []fsm.Command
	for _, key := range []string{settings.ChainID, settings.SecurityFloor} {
		if value, known := stored[key]; !known || value == own[key] {
			continue
		}
		if key == settings.SecurityFloor {
			commands = append(commands, settings.RememberFloor(state, math.Float64frombits(stored[key])))
		}
		commands = append(commands, &fsm.OverrideSetting{Setting: fsm.Setting{Key: key, Value: own[key]}, Reset: !state.IsOverridden(key)})
	}
	for _, c := range commands {
		*c.CommandHeader() = fsm.Header{NowMS: state.NowMS(), Actor: "rpp-node recover"}
		if err := fsm.Apply(state, state.AppliedIndex()+1, c).Err; err != nil {
			return err
		}
	}
	return nil
}

// inheritSettings gives the voter the backup's settings, with the recovery's chain ID and security floor.
func (r *Recovery) inheritSettings(dir datadir.Dir, cluster settings.Applied) error {
	own := settings.Of(r.Config)
	for _, key := range []string{settings.ChainID, settings.SecurityFloor} {
		cluster.Values[key] = own[key]
	}
	return inherit(r.Disk, dir, cluster)
}
