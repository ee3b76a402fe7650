package store

import (
	"context"

	"github.com/cockroachdb/pebble/v2"
)

// Erase removes the deleted values of the keys in [lower, upper) from the files of a DB that does not reuse its logs.
// Pebble unlinks the old files in the background, as soon as the reads in progress have ended.
//
//go:noinline
func (db *DB) Erase(ctx context.Context, lower, upper []byte) error {
	var interrupted error
	err := db.guard(func() error {
		// The flush ends every log that has the values. It also makes the deletions durable.
		if err := pebbleOf(db).Flush(); err != nil {
			return err
		}
		err := pebbleOf(db).Compact(ctx, lower, upper, false)
		if ctx.Err() != nil {
			interrupted = ctx.Err()
			return nil
		}
		return err
	})
	if err != nil {
		return err
	}
	return interrupted
}

// logDeleter deletes obsolete files, including the write-ahead logs that Pebble would keep for reuse. Pebble has no
// option for that, but it reuses no log if its cleaner has a private method of ArchiveCleaner. That type is embedded one
// level deeper than DeleteCleaner, so it contributes only this method.
type logDeleter struct {
	pebble.DeleteCleaner
	withoutReuse
}

type withoutReuse struct{ pebble.ArchiveCleaner }
