package policy

import (
	"maps"
	"slices"
	"sync"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/settings"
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
	own.proposal = own.describeFile()
	if err := settings.ForgetEdits(s.Disk, s.Dir); err != nil {
		s.Log.Warn("cannot empty an earlier release's record of the settings, so do not downgrade this voter", "error", err)
	}
	return own
}

// describeFile reports the cluster's value for a key that the file lacks. The default would look like a request to a
// migration, and to a leader of the previous release.
func (own *Own) describeFile() *internalv1.SettingsProposal {
	p := &internalv1.SettingsProposal{Values: maps.Clone(own.configured), Unproposed: settings.Values{}}
	for _, s := range settings.All {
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

// Config returns the configuration with the limits that this node applies to its own disk and devices. They are those
// of its file, unless a command has set them. A voter takes a limit that its file lacks from the cluster.
func (own *Own) Config() config.Config {
	applied, values := own.Applied(), maps.Clone(own.configured)
	for _, s := range settings.All {
		inherited := own.self.Role == identity.Voter && slices.Contains(own.proposal.Omitted, s.Key)
		isOwn := s.PerNode && !applied.IsOverridden(s.Key) && !inherited
		if value, known := applied.Values[s.Key]; known && !isOwn {
			values[s.Key] = value
		}
	}
	return values.Over(own.self.Config)
}

// Learn notes the values that apply, which must not be modified afterwards. A leader of an older release tells none.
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
