package backups

// backupChunkBytes is the size of one message of a backup.
const backupChunkBytes = 256 << 10
