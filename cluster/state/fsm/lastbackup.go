package fsm

import (
	"slices"
	"time"
)

// The times of the last backups are stored as cluster settings (settings.go). A new field of the state would need a new
// log version, whereas all software that supports SettingsVersion preserves settings that it does not know. Restoring a
// backup keeps the cluster's current values.
const (
	lastBackupKey       = "backup.last_ms"
	lastProofsBackupKey = "backup.last_proofs_ms"
)

// NewRecordBackup returns the command that records a complete backup of the state, taken at takenMS. allProofs says
// whether the backup also contains all proofs.
func NewRecordBackup(takenMS int64, allProofs bool) Command {
	c := &PutSettings{Settings: []Setting{{Key: lastBackupKey, Value: uint64(takenMS)}}}
	if allProofs {
		c.Settings = append(c.Settings, Setting{Key: lastProofsBackupKey, Value: uint64(takenMS)})
	}
	return c
}

// BackupAges returns the age of the last complete backup, and of the last backup that also has all proofs.
func (s *State) BackupAges(nowMS int64) (last, withProofs time.Duration) {
	return s.backupAge(lastBackupKey, nowMS), s.backupAge(lastProofsBackupKey, nowMS)
}

// backupAge returns the age of the backup that is recorded under key. If none is recorded, it returns the time since
// the oldest member joined, so that a new cluster has time to make its first backup.
func (s *State) backupAge(key string, nowMS int64) time.Duration {
	if at, found := slices.BinarySearchFunc(s.clusterSettings, Setting{Key: key}, compareSettings); found {
		// Without Abs, a backup that is dated far in the future would count as recent until that date.
		return (time.Duration(nowMS-int64(s.clusterSettings[at].Value)) * time.Millisecond).Abs()
	}
	sinceMS := nowMS
	for _, m := range s.members { // map order does not affect a minimum
		sinceMS = min(sinceMS, m.JoinedMS)
	}
	return time.Duration(nowMS-sinceMS) * time.Millisecond
}
