package nodelog

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// recorder is a test that keeps its log and its cleanup function.
type recorder struct {
	testing.TB
	failed  bool
	log     string
	cleanup func()
}

func (r *recorder) Failed() bool                    { return r.failed }
func (r *recorder) Cleanup(f func())                { r.cleanup = f }
func (r *recorder) Logf(format string, args ...any) { r.log += fmt.Sprintf(format, args...) }

func TestOnlyAFailedTestPrintsTheEndOfEachLog(t *testing.T) {
	for _, failed := range []bool{false, true} {
		dir, r := t.TempDir(), &recorder{TB: t, failed: failed}
		PrintOnFailure(r, filepath.Join(dir, "*.log"))
		for name, text := range map[string]string{
			"voter.log":  "early\n" + strings.Repeat("later\n", tailLines-1) + "last\n",
			"worker.log": "unfinished",
			"identity":   "secret\n",
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		r.cleanup()
		for text, want := range map[string]bool{"voter.log": failed, "last": failed, "unfinished": failed, "early": false, "secret": false} {
			if strings.Contains(r.log, text) != want {
				t.Errorf("failed=%t: want %q in the output: %t\n%s", failed, text, want, r.log)
			}
		}
	}
}
