package remote

import (
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/remembered"
	_ "rpp-node/prover/platform/testenv" // removes the variables of a real cluster
)

// In 'rpp-node dev & rpp-node status', the command may look for the development cluster before dev has taken its lock.
func TestCommandWaitsBrieflyForDev(t *testing.T) {
	t.Chdir(t.TempDir())
	defer func(dir string) { InstalledDataDir, stateOfDev = dir, remembered.StateOfDev }(InstalledDataDir)
	InstalledDataDir = filepath.Join(t.TempDir(), "rpp")
	const soon, never = 4 * devPause, time.Hour
	for name, c := range map[string]struct {
		args            []string
		remember, as    string
		devAfter, waits time.Duration
		want            Source
	}{
		"dev starts":         {args: []string{"status"}, remember: "folder", devAfter: soon, waits: soon, want: fromDev},
		"dev does not start": {args: []string{"status"}, remember: "folder", devAfter: never, waits: devGrace},
		"remembering is off": {args: []string{"status"}, remember: "off", devAfter: never},
		"another identity":   {args: []string{"status"}, remember: "folder", as: "me", devAfter: soon, want: fromCrateVariable},
		"a flag":             {args: []string{"status", "--as", "me"}, remember: "folder", devAfter: soon},
		"an offline command": {args: []string{"keys", "list"}, remember: "folder", devAfter: soon},
	} {
		t.Setenv(remembered.Variable, c.remember)
		t.Setenv(string(fromCrateVariable), c.as)
		var line struct {
			Status struct{ Flags } `cmd:""`
			Keys   struct {
				List struct{ Flags } `cmd:""`
			} `cmd:""`
		}
		ctx, err := kong.Must(&line).Parse(c.args)
		if err != nil {
			t.Fatal(err)
		}
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			stateOfDev = func() remembered.DevState {
				if time.Since(began) < c.devAfter {
					return remembered.DevStopped
				}
				return remembered.DevReady
			}
			Select(ctx)
			if got, took := line.Status.selected.source, time.Since(began); got != c.want || took != c.waits {
				t.Errorf("%s: selected %q after %s, want %q after %s", name, got, took, c.want, c.waits)
			}
		})
	}
}

type listWithoutCluster struct{ Flags }

func (*listWithoutCluster) NeedsCluster(*kong.Context) bool { return false }

func TestCommandThatNeedsNoClusterDoesNotWaitForDev(t *testing.T) {
	defer func(dir string) { InstalledDataDir, stateOfDev = dir, remembered.StateOfDev }(InstalledDataDir)
	InstalledDataDir = filepath.Join(t.TempDir(), "rpp")
	t.Setenv(remembered.Variable, "folder")
	for _, state := range []remembered.DevState{remembered.DevStopped, remembered.DevStarting} {
		var line struct {
			List listWithoutCluster `cmd:""`
		}
		ctx, err := kong.Must(&line).Parse([]string{"list"})
		if err != nil {
			t.Fatal(err)
		}
		stateOfDev = func() remembered.DevState { return state }
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			Select(ctx)
			if took := time.Since(began); took != 0 {
				t.Errorf("state %v: waited for %s", state, took)
			}
		})
	}
}
