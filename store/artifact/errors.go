package artifact

import (
	"errors"

	"rpp-node/store"
)

// The ways in which a request can fail, beside store.ErrDiskFull and the store's own
// errors. Every error that leaves the package begins with its name.
var (
	ErrNotFound = errors.New("no such artifact")
	ErrCorrupt  = errors.New("damaged artifact")
	ErrQuota    = errors.New("the storage quota for artifacts is exhausted")
	ErrTooLarge = errors.New("the artifact is too large for its kind")
	ErrEmpty    = errors.New("the artifact is empty")
	ErrKind     = errors.New("wrong kind of artifact")
	ErrDigest   = errors.New("the data does not match its declared digest")
	ErrChunk    = errors.New("the chunk does not exist, has the wrong size or was already written")
	ErrEnded    = errors.New("the writer is closed")
	ErrStoreKey = errors.New("a witness cannot be read or written without the store key of this node")
	ErrPlan     = errors.New("invalid garbage collection plan")
	ErrVersion  = errors.New("unsupported format version")
)

// IsOutOfSpace reports whether an error means that the disk or the quota has no space for an artifact.
func IsOutOfSpace(err error) bool {
	return errors.Is(err, store.ErrDiskFull) || errors.Is(err, ErrQuota)
}
