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

	"rpp-node/cluster/test/nodelog"
	"rpp-node/prover/platform/testenv"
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

// sizeLimitKB limits the gzipped page.
const sizeLimitKB = 150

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
	endpoint := Endpoint{Name: "operator", Status: status, Calls: map[string]Call{
		"Job/List": Answer(crowdList), "Aggregate/List": Answer(crowdAggregations), "Aggregate/Get": Answer(crowdAggregation), "Aggregate/ListHistories": Answer(crowdHistories),
		"Aggregate/GetHistory": Answer(crowdHeads), "Tenant/List": Answer(crowdTenants), "Tenant/Usage": Answer(crowdUsage),
		"Job/Get": Answer(crowdJob), "Job/GetActivity": Answer(activityOf(workers)), "Console/Statement": Answer(crowdStatement),
	}}
	WithHistory(crowdHistory)(&endpoint)
	simulated := httptest.NewServer(endpoint.routes(t.Context(), "", func(h http.Handler) http.Handler { return h }))
	t.Cleanup(simulated.Close)
	return simulated.URL
}

// clusterEnv builds the program, and returns the environment of the scripts that start a cluster in a folder.
func clusterEnv(t *testing.T, dir string) []string {
	nodelog.PrintOnFailure(t, dir+"/*.log")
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
// at desktop size and dark at 390 px.
func TestConsoleGate(t *testing.T) {
	testenv.Gate(t, "gate-console")
	dir := t.TempDir()
	writeHostileCircuit(t, dir+"/hostile")
	env := browserEnv(t, "../../../../artifacts/console")
	said := run(t, append(env, clusterEnv(t, dir)...), "npm", "run", "--silent", "--prefix", "web", "gate")
	before, figures, _ := strings.Cut(said, "\nfigures ")
	t.Log(before)
	var views, faults int
	if _, err := fmt.Sscan(figures, &views, &faults); err != nil {
		t.Fatal(err)
	}
	size := compressedKB(t)
	fmt.Printf("console views=%d faults=%d kb=%d\n", views, faults, size)
	if views != 14 || faults > 0 || size >= sizeLimitKB {
		t.Errorf("want 14 views, no fault, and less than %d KB", sizeLimitKB)
	}
}

// TestLiveGate runs web/gate/live.mts, which watches a worker steal the shards of a real proof.
func TestLiveGate(t *testing.T) {
	testenv.Gate(t, "gate-console")
	env := append(browserEnv(t, "../../../../artifacts/console"), clusterEnv(t, t.TempDir())...)
	fmt.Print(run(t, env, "npm", "run", "--silent", "--prefix", "web", "live"))
}
