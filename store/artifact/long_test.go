package artifact

import (
	"os"
	"testing"
)

// long is testenv.Long, which this package may not import.
func long(tb testing.TB) {
	tb.Helper()
	if testing.Short() && os.Getenv("RPP_TEST_LONG") == "" {
		tb.Skip("run by: make test-full")
	}
}
