package signer

import "errors"

// The ways in which a request can fail. Anything else is the file system's own error.
// Every error that leaves the package begins with its name and says which file.
var (
	// ErrMissing: the key has no count here. If it has never signed, Begin with its first
	// leaf; if it has, the folder is the wrong one or has lost it, and what ErrMoved says
	// holds.
	ErrMissing = errors.New("this key has no leaf counter")
	// ErrMoved: the file is a copy or comes from a backup.
	ErrMoved = errors.New("the leaf counter was copied or restored, so later leaves may already be used; start a new counter above " +
		"every leaf that the key has signed with, or use a new key if those leaves are not known")
	// ErrDamaged: the file can't be read as a count of this key.
	ErrDamaged = errors.New("the leaf counter is damaged; start a new counter above every leaf that the key has signed with, or use a " +
		"new key if those leaves are not known")
	// ErrVersion: another release has written the file.
	ErrVersion = errors.New("the leaf counter has an unsupported format version; use the software version that wrote it")
	// ErrLocked: another process signs with the key, or this one does already.
	ErrLocked = errors.New("the key is in use; stop the other signer")
	// ErrExists: there is a good count. Open it.
	ErrExists = errors.New("the key already has a leaf counter; open that counter")
	// ErrSpent: the leaf may have signed already.
	ErrSpent = errors.New("the leaf has already been used")
	// ErrFailed: an earlier write failed, and what the disk holds is not known. Close and
	// open again.
	ErrFailed = errors.New("the leaf counter could not be written; open it again")
	// ErrBirth: the file system can't tell when a file was made.
	ErrBirth = errors.New("the file system does not report when a file was created; keep the leaf counter on a local ext4, XFS or Btrfs file system")
)
