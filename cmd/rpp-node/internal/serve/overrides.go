package serve

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

const (
	overridesFile     = "overrides.json"
	overridesFormat   = "rpp-overrides-1"
	maxOverridesBytes = 64 << 10
)

// overrides are the name and the addresses that a node was given on the command line when it
// became a member, if its configuration file is one that this program must not rewrite:
// docs/formats/member.md.
type overrides struct {
	Format string              `json:"format"`
	Keys   map[string]override `json:"keys"`
}

// override applies only while the configuration still says Configured, so that a later edit of
// the configuration file takes effect.
type override struct {
	Configured string `json:"configured"`
	Used       string `json:"used"`
}

// overridable lists the keys that --name, --listen and --advertise set.
func overridable(c *config.Config) map[string]*string {
	l := &c.Listen
	return map[string]*string{
		"node.name": &c.Node.Name, "listen.api": &l.API, "listen.gossip": &l.Gossip, "listen.http": &l.HTTP,
		"listen.advertise_api": &l.AdvertiseAPI, "listen.advertise_gossip": &l.AdvertiseGossip,
	}
}

// keepOverrides stores where the configuration in use differs from its file.
func (f *nodeFlags) keepOverrides(used config.Config, disk identity.FS) error {
	configured, err := f.read()
	if err != nil {
		return err
	}
	o, before := overrides{overridesFormat, map[string]override{}}, overridable(&configured)
	for key, value := range overridable(&used) {
		if *value != *before[key] {
			o.Keys[key] = override{Configured: *before[key], Used: *value}
		}
	}
	b, err := json.MarshalIndent(o, "", "  ")
	if err != nil {
		return err
	}
	return disk.WriteAtomic(filepath.Join(used.Node.Data, overridesFile), append(b, '\n'), 0o600)
}

// applyOverrides puts a member's stored overrides over its configuration.
func applyOverrides(c *config.Config) error {
	if _, err := datadir.ReadMembership(identity.OS, c.Node.Data); err != nil {
		return nil // overrides of an interrupted attempt do not count, and the caller reports a damaged directory
	}
	file := filepath.Join(c.Node.Data, overridesFile)
	b, _, err := identity.OS.Read(file, maxOverridesBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var o overrides
	if err == nil {
		err = json.Unmarshal(b, &o)
	}
	if err == nil && o.Format != overridesFormat {
		err = fmt.Errorf("unsupported format %q; this version reads %q", o.Format, overridesFormat)
	}
	if err != nil {
		return fault.New(fault.CodeIdentityFile, "%s: %w; delete the file, and put the node's addresses into its configuration", file, err)
	}
	for key, value := range overridable(c) {
		if k, ok := o.Keys[key]; ok && k.Configured == *value {
			*value = k.Used
		}
	}
	return nil
}
