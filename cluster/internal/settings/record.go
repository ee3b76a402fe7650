package settings

import (
	"maps"
	"slices"

	"rpp-node/cluster/config"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/identity"
)

const recordFormat = "rpp-settings-1"

// Record lets a voter tell an operator's edit from a value that the voter has always had. See docs/formats/member.md.
type Record struct {
	Format     string `json:"format"`
	Configured Values `json:"configured"` // at the latest start
	// Edited is as in Proposal. It never has the retention, because release 0.7.0 would apply it without a confirmation.
	Edited []string `json:"edited"`
	// RetentionEditedMS is written by release 0.7.0, and is only needed for the digest.
	RetentionEditedMS int64 `json:"retention_edited_ms"`
	// NamedFile says that Configured is from a config.NamedFile. The digest omits it, so that release 0.7.0 accepts the record.
	NamedFile bool `json:"named_file,omitempty"`
	// Digest covers the other fields, because a damaged value would look like an edit.
	Digest string `json:"digest"`
}

// FirstRecord returns the record of a voter that has none. A value that is not the default counts as edited.
func FirstRecord(configured Values) Record {
	return Record{Configured: Of(config.Default())}.Restarted(configured, config.OwnFile)
}

// Restarted returns the record after a start with these values. A start without the voter's usual file is not an edit,
// so the record then keeps its values.
func (r Record) Restarted(configured Values, source config.Source) Record {
	next := Record{Format: recordFormat, Configured: maps.Clone(configured), Edited: []string{}, NamedFile: source == config.NamedFile}
	lacksFile := r.LacksFile(source)
	for _, s := range All {
		former, known := r.Configured[s.Key]
		changed := known && former != configured[s.Key]
		if changed && lacksFile && !s.Founding {
			next.Configured[s.Key], next.NamedFile = former, r.NamedFile
			changed = false
		}
		if !s.Founding && s.Key != KeepProofs && (changed || slices.Contains(r.Edited, s.Key)) {
			next.Edited = append(next.Edited, s.Key)
		}
	}
	return next
}

// LacksFile reports whether a start lacks the file from which the voter has its values.
func (r Record) LacksFile(source config.Source) bool {
	return source == config.NoFile || source == config.OwnFile && r.NamedFile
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
func LoadRecord(disk identity.FS, dir datadir.Dir) (r Record, _ error) {
	if err := load(disk, dir.SettingsFile(), recordFormat, &r); err != nil {
		return Record{}, err
	}
	return r, nil
}

func (r *Record) header() (string, bool) { return r.Format, r.Digest == r.digest() }

func (r Record) digest() string {
	r.NamedFile, r.Digest = false, ""
	return digestOf(r)
}

// Save writes the record.
func (r Record) Save(disk identity.FS, dir datadir.Dir) error {
	r.Digest = r.digest()
	return save(disk, dir.SettingsFile(), r)
}
