package serve

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"rpp-node/cluster/bootstrap"
	"rpp-node/cluster/config"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// source says where the configuration is read from.
func (f *nodeFlags) source() config.Source {
	if f.Config != "" {
		return config.NamedFile
	}
	if _, err := os.Stat(f.ownFile()); errors.Is(err, fs.ErrNotExist) {
		return config.NoFile
	}
	return config.OwnFile
}

// unapplied describes the values in the configuration file that the cluster will not apply.
func (f *nodeFlags) unapplied(k config.Config) []string {
	if f.source() == config.NoFile {
		return nil
	}
	return bootstrap.Unapplied(identity.OS, k)
}

// checkSettings reports the values that will not apply, and how many jobs the retention has capacity for.
func (f *nodeFlags) checkSettings(k config.Config) (out []check) {
	for _, warning := range f.unapplied(k) {
		out = append(out, check{"settings", checkWarn, warning})
	}
	if m, err := datadir.ReadMembership(identity.OS, k.Node.Data); err == nil && m.Role == identity.Worker.String() {
		return out
	}
	retention := bootstrap.Retention(identity.OS, k)
	perDay := fsm.MaxFinishedJobs * (24 * time.Hour).Seconds() / retention.Seconds()
	detail := fmt.Sprintf("a retention of %s holds for up to %.0f jobs a day, because a cluster keeps at most %d finished jobs", retention, perDay, fsm.MaxFinishedJobs)
	return append(out, check{"retention", checkOK, detail})
}
