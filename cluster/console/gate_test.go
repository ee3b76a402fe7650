package console

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"

	"rpp-node/prover/testenv"
)

func compressedKB(t *testing.T) int {
	var out bytes.Buffer
	for _, name := range pageFiles {
		b, err := page.ReadFile("page/" + name)
		z := gzip.NewWriter(&out)
		_, failed := z.Write(b)
		if err := cmp.Or(err, failed, z.Close()); err != nil {
			t.Fatal(err)
		}
	}
	return out.Len()/1000 + 1
}

// cost is a measurement, together with a reference from the same run.
type cost struct{ measured, reference float64 }

func (c cost) ratio() float64 { return c.measured / c.reference }

// The budgets. The reference of the ratios is a plain table of 1,000 cells in the same run. The last column was
// measured on two shared cores of an AMD EPYC (Zen 1), in revision 4b03857.
//
//	gzipped page                                    150 KB                            57 KB
//	first paint, median of five windows             3 times the reference             156 ms
//	script, style and layout of the slowest update  0.4 times rebuilding it           5.2 ms
//	CPU use of five idle nodes with an open page    1.25 times their use without one  0.7 % of a core more
//	from a leader's death to showing its successor  3 s                               1.6 s
//
// Updates are timed with a simulated status of 64 workers and 10,000 jobs, 20 to a page, and the fleet with 200 workers. Tenants was the slowest view.
// The nodes' total CPU use, idle_core_percent, varies by half a percentage point between runs.
const (
	// leaderLimitMS follows from the election timeout and from the interval of the page's updates.
	leaderLimitMS = 3000
	sizeLimitKB   = 150
	// The limits of the ratios. web/gate/budgets.mts describes the references.
	paintLimit, updateLimit, idleLimit = 3.0, 0.4, 1.25
)

// browserEnv serves the simulated clusters, and returns the environment of the scripts in web/gate. They save their
// screenshots in the directory shots.
func browserEnv(t *testing.T, shots string) []string {
	chromium, err := exec.LookPath(cmp.Or(os.Getenv("CHROMIUM"), "chromium"))
	if err != nil {
		testenv.SkipMissing(t, "chromium is not installed, and CHROMIUM names no browser")
	}
	return []string{
		"SIMULATED=" + simulate(t, crowd, crowdWorkers), "FLEET=" + simulate(t, fleetStatus, fleetWorkers), "CHROMIUM=" + chromium, "SHOTS=" + shots,
	}
}

// simulate serves the console of a simulated cluster, and returns its address.
func simulate(t *testing.T, status Status, workers int) string {
	door := Door{Name: "operator", Status: status, Calls: map[string]Call{
		"Job/List": Answer(crowdList), "Aggregate/List": Answer(crowdAggregations), "Aggregate/Get": Answer(crowdAggregation), "Aggregate/ListHistories": Answer(crowdHistories),
		"Aggregate/GetHistory": Answer(crowdHeads), "Tenant/List": Answer(crowdTenants), "Tenant/Usage": Answer(crowdUsage),
		"Job/Get": Answer(crowdJob), "Job/GetActivity": Answer(activityOf(workers)), "Console/Statement": Answer(crowdStatement),
	}}
	WithHistory(crowdHistory)(&door)
	simulated := httptest.NewServer(door.routes(t.Context(), "", func(h http.Handler) http.Handler { return h }))
	t.Cleanup(simulated.Close)
	return simulated.URL
}

// clusterEnv builds the program, and returns the environment of the scripts that start a cluster in a folder.
func clusterEnv(t *testing.T, dir string) []string {
	run(t, nil, "go", "build", "-o", dir, "rpp-node/cmd/rpp-node")
	return []string{"PROGRAM=" + dir + "/rpp-node", "FOLDER=" + dir}
}

// run runs a command with additional environment variables, and returns its output.
func run(t *testing.T, env []string, name string, args ...string) string {
	c := testenv.Command(t, name, args...)
	c.Env = append(os.Environ(), env...)
	said, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	return string(said)
}

// TestConsoleGate runs web/gate, which checks every view of a cluster of five processes in Chromium with axe-core, light
// at desktop size and dark at 390 px. The test checks times only at full size, because a smaller run has too
// few samples.
func TestConsoleGate(t *testing.T) {
	testenv.Gate(t, "gate-console")
	dir := t.TempDir()
	writeHostileCircuit(t, dir+"/hostile")
	env := browserEnv(t, "../../../artifacts/console")
	said := run(t, append(env, clusterEnv(t, dir)...), "npm", "run", "--silent", "--prefix", "web", "gate")
	before, figures, _ := strings.Cut(said, "\nfigures ")
	t.Log(before)
	var views, faults, leader int
	var paint, update, idle cost
	if _, err := fmt.Sscan(figures, &views, &faults, &leader, &paint.measured, &paint.reference, &update.measured, &update.reference, &idle.measured, &idle.reference); err != nil {
		t.Fatal(err)
	}
	size := compressedKB(t)
	fmt.Printf("console views=%d faults=%d leader_ms=%d kb=%d first_paint_ms=%.0f update_ms=%.1f idle_core_percent=%.2f first_paint_ratio=%.2f update_ratio=%.2f idle_ratio=%.2f\n",
		views, faults, leader, size, paint.measured, update.measured, idle.measured, paint.ratio(), update.ratio(), idle.ratio())
	if views != 14 || faults > 0 || size >= sizeLimitKB {
		t.Errorf("want 14 views, no fault, and less than %d KB", sizeLimitKB)
	}
	inTime := leader <= leaderLimitMS && paint.ratio() <= paintLimit && update.ratio() <= updateLimit && idle.ratio() <= idleLimit
	if testenv.FullSize(t) && !inTime {
		t.Errorf("want at most leader_ms=%d first_paint_ratio=%v update_ratio=%v idle_ratio=%v", leaderLimitMS, paintLimit, updateLimit, idleLimit)
	}
}

// olderRelease is 0.6.0, the last release whose workers report no steps while they run.
const olderRelease = "d261b906"

// TestLiveGate runs web/gate/live.mts, which watches workers of this version and of olderRelease steal the shards of real proofs.
func TestLiveGate(t *testing.T) {
	testenv.Gate(t, "gate-console")
	dir, source := t.TempDir(), t.TempDir()
	env := append(browserEnv(t, "../../../artifacts/console"), clusterEnv(t, dir)...)
	run(t, nil, "git", "-C", "../..", "archive", "-o", source+"/source.tar", olderRelease)
	run(t, nil, "tar", "-xf", source+"/source.tar", "-C", source)
	run(t, nil, "go", "build", "-C", source, "-trimpath", "-o", dir+"/older", "./cmd/rpp-node")
	fmt.Print(run(t, append(env, "OLDER="+dir+"/older"), "npm", "run", "--silent", "--prefix", "web", "live"))
}
