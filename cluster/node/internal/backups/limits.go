package backups

const (
	// backupChunkBytes is the size of one message of a backup.
	backupChunkBytes = 256 << 10
	// maxBackupBytes is the size limit of a backup's state.
	maxBackupBytes = 256 << 20
)
