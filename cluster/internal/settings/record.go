package settings

import (
	"encoding/json"
	"fmt"
	"slices"

	"rpp-node/cluster/config"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

const (
	recordFormat   = "rpp-settings-1"
	maxRecordBytes = 64 << 10
)

// Record lets a voter tell an operator's edit from a value that the voter has always had. See docs/formats/member.md.
type Record struct {
	Format     string   `json:"format"`
	Configured Values   `json:"configured"` // at the latest start
	Edited     []string `json:"edited"`     // as in Proposal
	// RetentionEditedMS is the time of the start at which the retention last changed, or 0.
	RetentionEditedMS int64 `json:"retention_edited_ms"`
	// Digest covers the other fields, because a damaged value would look like an edit.
	Digest string `json:"digest"`
}

// FirstRecord returns the record of a voter that has none. A value that is not the default counts as edited, except for
// the retention: a voter that joins, recovers or is upgraded must not delete the cluster's proofs.
func FirstRecord(configured Values) Record {
	former := Of(config.Default())
	former[KeepProofs] = configured[KeepProofs]
	return Record{Configured: former}.Restarted(configured, 0)
}

// Restarted returns the record after a start with these values.
func (r Record) Restarted(configured Values, nowMS int64) Record {
	next := Record{Format: recordFormat, Configured: configured, Edited: []string{}, RetentionEditedMS: r.RetentionEditedMS}
	for _, s := range All {
		former, known := r.Configured[s.Key]
		changed := known && former != configured[s.Key]
		if !s.fixed && (changed || slices.Contains(r.Edited, s.Key)) {
			next.Edited = append(next.Edited, s.Key)
		}
		if changed && s.Key == KeepProofs {
			next.RetentionEditedMS = nowMS
		}
	}
	return next
}

// Settled returns the record without the edits that the cluster has taken.
func (r Record) Settled(cluster Values) Record {
	r.Edited = slices.DeleteFunc(slices.Clone(r.Edited), func(key string) bool {
		value, known := cluster[key]
		return known && value == r.Configured[key]
	})
	return r
}

// LoadRecord reads a voter's record. The error wraps fs.ErrNotExist if the voter has none.
func LoadRecord(disk identity.FS, dir datadir.Dir) (r Record, err error) {
	b, _, err := disk.Read(dir.SettingsFile(), maxRecordBytes)
	if err != nil {
		return r, err
	}
	if err := json.Unmarshal(b, &r); err != nil {
		return Record{}, fmt.Errorf("%s: %w", dir.SettingsFile(), err)
	}
	if r.Format != recordFormat {
		return Record{}, fmt.Errorf("%s has the format %q, but this program reads %q", dir.SettingsFile(), r.Format, recordFormat)
	}
	if r.Digest != r.digest() {
		return Record{}, fmt.Errorf("%s: checksum mismatch", dir.SettingsFile())
	}
	return r, nil
}

func (r Record) digest() string {
	r.Digest = ""
	encoded, _ := json.Marshal(r) // Texts and numbers always have an encoding.
	return fsm.DigestOf(encoded).String()
}

// Save writes the record atomically and durably.
func (r Record) Save(disk identity.FS, dir datadir.Dir) error {
	r.Digest = r.digest()
	b, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	return disk.WriteAtomic(dir.SettingsFile(), append(b, '\n'), 0o600)
}
