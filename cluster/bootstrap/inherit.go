package bootstrap

import (
	"rpp-node/cluster/config"
	"rpp-node/cluster/datadir"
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

// takeFixedSettings takes the chain ID and the security floor from a backup, unless the operator has given other values.
// A backup from before fsm.SettingsVersion has neither.
func (r *Recovery) takeFixedSettings(cluster settings.Values) {
	own, stored := &r.Config.Cluster, cluster.Over(r.Config).Cluster
	if _, known := cluster[settings.ChainID]; known && r.ChainID == nil && own.ChainID == 0 {
		r.ChainID = &stored.ChainID
	}
	if r.SecurityFloor != nil {
		own.SecurityFloor = *r.SecurityFloor
	} else if own.SecurityFloor == config.Default().Cluster.SecurityFloor {
		own.SecurityFloor = stored.SecurityFloor
	}
}

// inheritSettings also records the voter's own values, so that its retention does not count as an edit at its first start.
func (r *Recovery) inheritSettings(dir datadir.Dir, cluster settings.Values) error {
	if err := inherit(r.Disk, dir, cluster); err != nil {
		return err
	}
	return settings.FirstRecord(settings.Of(r.Config)).Save(r.Disk, dir)
}
