package nodelog

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// tailLines is the number of lines that are printed of each log.
const tailLines = 60

// PrintOnFailure prints the end of each file that matches a pattern, if the test has failed when it ends. Call it after
// TempDir and before the processes start. It then runs after they have ended, and before their folder is removed.
func PrintOnFailure(tb testing.TB, pattern string) {
	tb.Cleanup(func() {
		if !tb.Failed() {
			return
		}
		names, err := filepath.Glob(pattern)
		if err != nil {
			tb.Logf("list the logs: %v", err)
		}
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				tb.Logf("read a log: %v", err)
			} else if len(text) > 0 {
				lines := slices.Collect(strings.Lines(string(text)))
				tb.Logf("the end of %s:\n%s", name, strings.Join(lines[max(0, len(lines)-tailLines):], ""))
			}
		}
	})
}
