package store

import "errors"

// Clear deletes the keys in [lower, upper) without waiting for the disk. If there are none it writes
// nothing: every deleted range slows reads until it is compacted.
func (db *DB) Clear(lower, upper []byte) error {
	some := errors.New("there is one")
	if err := db.Scan(lower, upper, func(_, _ []byte) error { return some }); !errors.Is(err, some) {
		return err
	}
	b := db.NewBatch()
	b.DeleteRange(lower, upper)
	return b.Commit(false)
}
