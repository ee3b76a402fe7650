package policy

import (
	"errors"
	"io/fs"
	"sync"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/node/internal/self"
)

// Own is this voter's side of the cluster settings: its proposal, and the values that it last knew to apply.
type Own struct {
	self *self.Self

	mu     sync.Mutex // guards the following fields, and is held while the record is written
	record settings.Record
	// applied stands in for the values that the log version of an unfinalised upgrade cannot store.
	applied settings.Values
}

// OpenOwn compares the configuration with that of the voter's previous start. It must run before Raft opens.
func OpenOwn(s *self.Self) *Own {
	c := s.Config
	c.Cluster.ChainID, c.Cluster.SecurityFloor = s.ChainID, s.SecurityFloor
	configured := settings.Of(c)
	record, err := settings.LoadRecord(s.Disk, s.Dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		record = settings.FirstRecord(configured)
	case err != nil:
		s.Log.Warn("cannot tell which cluster settings were edited, so none counts as edited", "error", err)
	}
	own := &Own{self: s, applied: configured}
	own.store(record.Restarted(configured, s.Now().UnixMilli()))
	return own
}

// store replaces the record. If it cannot be written, the next start sees the same edits again.
func (own *Own) store(r settings.Record) {
	own.record = r
	if err := r.Save(own.self.Disk, own.self.Dir); err != nil {
		own.self.Log.Warn("cannot save the record of this voter's settings", "error", err)
	}
}

// Proposal returns this voter's values for its report.
func (own *Own) Proposal() *internalv1.SettingsProposal {
	own.mu.Lock()
	defer own.mu.Unlock()
	return &internalv1.SettingsProposal{Values: own.record.Configured, Edited: own.record.Edited, RetentionEditedMs: own.record.RetentionEditedMS}
}

// Applied returns the values that this voter last knew to apply. The caller must not modify them.
func (own *Own) Applied() settings.Values {
	own.mu.Lock()
	defer own.mu.Unlock()
	return own.applied
}

// Learn notes the values that apply, which must not be modified afterwards. A leader of an older release tells none.
func (own *Own) Learn(applied settings.Values) {
	if len(applied) == 0 {
		return
	}
	own.mu.Lock()
	defer own.mu.Unlock()
	own.applied = applied
	if settled := own.record.Settled(applied); len(settled.Edited) < len(own.record.Edited) {
		own.store(settled)
	}
}
