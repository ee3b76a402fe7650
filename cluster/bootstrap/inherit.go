package bootstrap

import (
	"math"

	"rpp-node/cluster/config"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/settings"
)

const inheritedHeader = "# The cluster's settings when this voter was created. They apply to the keys that its configuration file lacks.\n"

// inherit writes the cluster settings that differ from the defaults into a new voter's data directory.
func inherit(disk identity.FS, dir datadir.Dir, cluster settings.Values) error {
	text := cluster.TOML()
	if len(text) == 0 {
		return nil
	}
	return disk.WriteAtomic(dir.InheritedFile(), append([]byte(inheritedHeader), text...), 0o600)
}

// inheritFloor keeps a floor from the command line, so that a file without that key does not seem to ask for the default.
func (f Founding) inheritFloor() error {
	floor := settings.Values{settings.SecurityFloor: math.Float64bits(f.Config.Cluster.SecurityFloor)}
	return inherit(f.Disk, datadir.Dir(f.Config.Node.Data), floor)
}

// takeFixedSettings takes the chain ID and the security floor from a backup, unless the operator has given other values.
// A backup from before fsm.SettingsVersion has neither. A floor that was set with a command outranks the file.
func (r *Recovery) takeFixedSettings(cluster settings.Applied) {
	own, stored := &r.Config.Cluster, cluster.Values.Over(r.Config).Cluster
	if _, known := cluster.Values[settings.ChainID]; known && r.ChainID == nil && own.ChainID == 0 {
		r.ChainID = &stored.ChainID
	}
	if r.SecurityFloor != nil {
		own.SecurityFloor = *r.SecurityFloor
	} else if own.SecurityFloor == config.Default().Cluster.SecurityFloor || cluster.IsOverridden(settings.SecurityFloor) {
		own.SecurityFloor = stored.SecurityFloor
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

// inheritSettings also records the voter's own values, so that its retention does not count as an edit at its first start.
func (r *Recovery) inheritSettings(dir datadir.Dir, cluster settings.Applied) error {
	values := cluster.Inheritable()
	if !cluster.IsOverridden(settings.SecurityFloor) {
		values[settings.SecurityFloor] = math.Float64bits(r.Config.Cluster.SecurityFloor)
	}
	if err := inherit(r.Disk, dir, values); err != nil {
		return err
	}
	return settings.FirstRecord(settings.Of(r.Config)).Save(r.Disk, dir)
}
