package serve

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/state/fsm"
)

// omittedKeys lists the keys that the configuration file lacks, which are all keys if there is no file.
func (f *nodeFlags) omittedKeys() []string {
	text, _ := os.ReadFile(cmp.Or(f.Config, f.ownFile())) // load has refused a file that is unreadable or too large.
	present := config.KeysIn(text)
	return slices.DeleteFunc(configKeys(), func(key string) bool { return slices.Contains(present, key) })
}

// unapplied describes the values in the configuration file that the cluster will not apply.
func (f *nodeFlags) unapplied(k config.Config) []string {
	return bootstrap.Unapplied(identity.OS, k, f.omittedKeys())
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
