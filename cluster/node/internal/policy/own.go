package policy

import (
	"maps"
	"slices"
	"sync"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/self"
)

// Own is this node's side of the cluster settings: its file, and the values that it last knew to apply.
type Own struct {
	self *self.Self
	// Neither of these two changes after OpenOwn.
	configured settings.Values
	proposal   *internalv1.SettingsProposal

	mu sync.Mutex // guards the following fields, and is held while a file is written
	// applied stands in for the replicated state on a worker, and for the values that an older log version cannot store.
	applied settings.Applied
	saved   settings.Applied
}

// OpenOwn reads the values that the node knew at its previous start. It must run before Raft opens.
func OpenOwn(s *self.Self) *Own {
	c := s.Config
	c.Cluster.ChainID, c.Cluster.SecurityFloor = s.ChainID, s.SecurityFloor
	own := &Own{self: s, configured: settings.Of(c)}
	own.saved, _ = settings.LoadApplied(s.Disk, s.Dir) // The leader's next answer replaces a missing or damaged file.
	own.applied = own.saved
	kept, err := settings.KeptLimits(s.Disk, s.Dir, s.OmittedKeys, own.saved)
	if err != nil {
		s.Log.Warn("cannot save this voter's own limits, so add them to its configuration file", "error", err)
	}
	maps.Copy(own.configured, kept)
	own.proposal = own.describeFile(kept)
	if err := settings.ForgetEdits(s.Disk, s.Dir); err != nil {
		s.Log.Warn("cannot empty an earlier release's record of the settings", "error", err)
	}
	return own
}

// describeFile reports the cluster's value for a key that the file lacks. The default would look like a request to a
// migration. A kept limit counts as a line of the file.
func (own *Own) describeFile(kept settings.Values) *internalv1.SettingsProposal {
	p := &internalv1.SettingsProposal{Values: maps.Clone(own.configured), Unproposed: settings.Values{}}
	for _, s := range settings.All {
		if _, isKept := kept[s.Key]; isKept {
			continue
		}
		if slices.Contains(own.self.OmittedKeys, s.Key) {
			p.Omitted = append(p.Omitted, s.Key)
			if value, known := own.saved.Values[s.Key]; known && !s.Founding {
				p.Values[s.Key] = value
			}
		} else if inFile := s.In(own.self.Config); s.Contradicts(inFile, p.Values[s.Key]) {
			p.Unproposed[s.Key] = inFile
		}
	}
	return p
}

// Proposal returns this node's values for its report. The caller must not modify them.
func (own *Own) Proposal() *internalv1.SettingsProposal { return own.proposal }

// Applied returns the values that this node last knew to apply, which may be none. The caller must not modify them.
func (own *Own) Applied() settings.Applied {
	own.mu.Lock()
	defer own.mu.Unlock()
	return own.applied
}

// Config returns the configuration that this node applies to its own disk and devices: the cluster's values, except for
// the node's own limits.
func (own *Own) Config() config.Config { return own.configUnder(own.Applied()) }

func (own *Own) configUnder(cluster settings.Applied) config.Config {
	values := maps.Clone(own.configured)
	for _, s := range settings.All {
		if value, known := cluster.Values[s.Key]; known && !own.hasOwnLimit(&s, cluster) {
			values[s.Key] = value
		}
	}
	return values.Over(own.self.Config)
}

func (own *Own) hasOwnLimit(s *settings.Setting, cluster settings.Applied) bool {
	overridden := cluster.IsOverridden(s.Key)
	if own.self.Role != identity.Voter { // Each grant has the cluster's limit, and the worker applies the shorter one.
		return s.AllowsOwnLimit() && !overridden
	}
	return !slices.Contains(own.proposal.Omitted, s.Key) && s.IsOwnLimit(own.configured[s.Key], cluster.Values[s.Key], overridden)
}

// Learn notes the values that apply, which must not be modified afterwards. It ignores an empty list.
func (own *Own) Learn(applied settings.Applied) {
	if len(applied.Values) == 0 {
		return
	}
	own.mu.Lock()
	defer own.mu.Unlock()
	own.applied = applied
	if !applied.Equal(own.saved) && applied.Save(own.self.Disk, own.self.Dir) == nil { // The next call tries again.
		own.saved = applied
	}
}
