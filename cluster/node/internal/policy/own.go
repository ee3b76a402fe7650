package policy

import (
	"errors"
	"io/fs"
	"slices"
	"sync"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/node/internal/self"
)

// Own is this node's side of the cluster settings: its proposal, and the values that it last knew to apply.
type Own struct {
	self       *self.Self
	unproposed settings.Values
	openedMS   int64

	mu     sync.Mutex      // guards the following fields, and is held while a file is written
	record settings.Record // only a voter stores it
	// retentionEdited says that this start has changed the retention, and that the cluster has not taken it yet.
	retentionEdited bool
	// applied stands in for the replicated state on a worker, and for the values that an older log version cannot store.
	applied settings.Applied
	saved   settings.Applied
}

// OpenOwn compares the configuration with that of the node's previous start. It must run before Raft opens.
func OpenOwn(s *self.Self) *Own {
	c := s.Config
	c.Cluster.ChainID, c.Cluster.SecurityFloor = s.ChainID, s.SecurityFloor
	own := &Own{self: s, openedMS: s.Now().UnixMilli(), unproposed: settings.Values{}, record: settings.Record{Configured: settings.Of(c)}}
	if s.Role != identity.Worker {
		own.openRecord()
	}
	own.findUnproposed()

	own.saved, _ = settings.LoadApplied(s.Disk, s.Dir)              // The leader's next answer replaces a missing or damaged file.
	if s.Role == identity.Worker || len(own.saved.Overridden) > 0 { // Otherwise an older release may have run in between.
		own.applied = own.saved
	}
	return own
}

func (own *Own) openRecord() {
	s, configured := own.self, own.record.Configured
	former, err := settings.LoadRecord(s.Disk, s.Dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		former = settings.FirstRecord(configured)
	case err != nil:
		s.Log.Warn("cannot tell which cluster settings were edited, so none counts as edited", "error", err)
	}
	own.store(former.Restarted(configured, s.ConfigSource))

	retention := own.record.Configured[settings.KeepProofs]
	before, known := former.Configured[settings.KeepProofs]
	own.retentionEdited = known && before != retention
	for _, setting := range settings.All {
		if kept := own.record.Configured[setting.Key]; kept != configured[setting.Key] {
			s.Log.Warn("this start lacks the voter's usual configuration file, so a cluster setting keeps its former value",
				"key", setting.Key, "value", setting.Text(kept))
		}
	}
}

// findUnproposed notes the values of the file that differ from the proposal, so that the leader can report them.
func (own *Own) findUnproposed() {
	if own.self.ConfigSource == config.NoFile {
		return
	}
	for _, s := range settings.All {
		if inFile := s.In(own.self.Config); s.Contradicts(inFile, own.record.Configured[s.Key]) {
			own.unproposed[s.Key] = inFile
		}
	}
}

// store replaces the record. If it cannot be written, the next start sees the same edits again.
func (own *Own) store(r settings.Record) {
	own.record = r
	if err := r.Save(own.self.Disk, own.self.Dir); err != nil {
		own.self.Log.Warn("cannot save the record of this voter's settings", "error", err)
	}
}

// Proposal returns this node's values for its report.
func (own *Own) Proposal() *internalv1.SettingsProposal {
	own.mu.Lock()
	defer own.mu.Unlock()
	return &internalv1.SettingsProposal{
		Values: own.record.Configured, Unproposed: own.unproposed, Edited: own.record.Edited,
		RetentionEdited: own.retentionEdited, RetentionEditedMs: own.openedMS,
	}
}

// Applied returns the values that this node last knew to apply, which may be none. The caller must not modify them.
func (own *Own) Applied() settings.Applied {
	own.mu.Lock()
	defer own.mu.Unlock()
	return own.applied
}

// Config returns the configuration that this node applies to itself: its own, except for the overridden settings.
// After a start without its usual file, a voter keeps its former values.
func (own *Own) Config() config.Config {
	own.mu.Lock()
	defer own.mu.Unlock()
	return own.applied.Overrides().Over(own.record.Configured.Over(own.self.Config))
}

// Learn notes the values that apply, which must not be modified afterwards. A leader of an older release tells none.
func (own *Own) Learn(applied settings.Applied) {
	if len(applied.Values) == 0 {
		return
	}
	own.mu.Lock()
	defer own.mu.Unlock()
	own.applied = applied
	if applied.Values[settings.KeepProofs] == own.record.Configured[settings.KeepProofs] {
		own.retentionEdited = false
	}
	if settled := own.record.Settled(applied.Values); !slices.Equal(settled.Edited, own.record.Edited) {
		own.store(settled)
	}
	if !applied.Equal(own.saved) && applied.Save(own.self.Disk, own.self.Dir) == nil { // The next call tries again.
		own.saved = applied
	}
}
