package fsm

import (
	"slices"
	"time"
)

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

// BackupAges returns the age of the last complete backup, and of the last one with all proofs.
func (s *State) BackupAges(nowMS int64) (last, withProofs time.Duration) {
	return s.backupAge(lastBackupKey, nowMS), s.backupAge(lastProofsBackupKey, nowMS)
}

// backupAge counts from the oldest member's admission if no backup is recorded, so that a new cluster has time for its first.
func (s *State) backupAge(key string, nowMS int64) time.Duration {
	if at, found := slices.BinarySearchFunc(s.clusterSettings, Setting{Key: key}, compareSettings); found {
		// A backup that is dated far in the future must not count as recent until that date.
		return (time.Duration(nowMS-int64(s.clusterSettings[at].Value)) * time.Millisecond).Abs()
	}
	sinceMS := nowMS
	for _, m := range s.members { // a minimum: any order
		sinceMS = min(sinceMS, m.JoinedMS)
	}
	return time.Duration(nowMS-sinceMS) * time.Millisecond
}
