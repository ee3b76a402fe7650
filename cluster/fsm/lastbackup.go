package fsm

// The times of the last backups are stored like settings, because every release since SettingsVersion keeps keys
// that it does not know. A restore keeps the present values.
const (
	lastBackupKey       = "backup.last_ms"
	lastProofsBackupKey = "backup.last_proofs_ms"
)

// NewRecordBackup returns the command that records a complete backup of the state at takenMS.
func NewRecordBackup(takenMS int64, allProofs bool) Command {
	c := &PutSettings{Settings: []Setting{{Key: lastBackupKey, Value: uint64(takenMS)}}}
	if allProofs {
		c.Settings = append(c.Settings, Setting{Key: lastProofsBackupKey, Value: uint64(takenMS)})
	}
	return c
}

// LastBackup returns the times of the last complete backup, and of the last one with all proofs. A time is 0 if no
// such backup is recorded.
func (s *State) LastBackup() (anyMS, withProofsMS int64) {
	for _, setting := range s.clusterSettings {
		switch setting.Key {
		case lastBackupKey:
			anyMS = int64(setting.Value)
		case lastProofsBackupKey:
			withProofsMS = int64(setting.Value)
		}
	}
	return anyMS, withProofsMS
}
