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

const (
	// leaderLimitMS follows from the election timeout and from the interval of the page's updates.
	leaderLimitMS = 3000
	sizeLimitKB   = 150
	// The limits of the ratios. web/gate/budgets.mts describes the references.
	paintLimit, updateLimit, idleLimit = 3.0, 0.4, 1.25
)

// TestConsoleGate runs web/gate and checks its figures. It checks times only at full size, because
// a smaller run has too few samples.
func TestConsoleGate(t *testing.T) {
	testenv.Gate(t, "gate-console")
	chromium, err := exec.LookPath(cmp.Or(os.Getenv("CHROMIUM"), "chromium"))
	if err != nil {
		testenv.SkipMissing(t, "chromium is not installed, and CHROMIUM names no browser")
	}
	door := Door{Name: "operator", Status: crowd, Calls: map[string]Call{
		"Job/List": Answer(crowdList), "Aggregate/List": Answer(crowdAggregations), "Aggregate/Get": Answer(crowdAggregation), "Aggregate/ListHistories": Answer(crowdHistories),
		"Aggregate/GetHistory": Answer(crowdHeads), "Tenant/List": Answer(crowdTenants), "Tenant/Usage": Answer(crowdUsage),
		"Job/Get": Answer(crowdJob), "Console/Statement": Answer(crowdStatement),
	}}
	WithHistory(crowdHistory)(&door)
	simulated := httptest.NewServer(door.routes(t.Context(), "", func(h http.Handler) http.Handler { return h }))
	t.Cleanup(simulated.Close)
	dir, said := t.TempDir(), []byte(nil)
	writeHostileCircuit(t, dir+"/hostile")
	for _, words := range [][]string{{"go", "build", "-o", dir, "rpp-node/cmd/rpp-node"}, {"npm", "run", "--silent", "--prefix", "web", "gate"}} {
		c := exec.Command(words[0], words[1:]...)
		c.Env = append(os.Environ(), "PROGRAM="+dir+"/rpp-node", "FOLDER="+dir, "SIMULATED="+simulated.URL, "CHROMIUM="+chromium, "SHOTS=../../../artifacts/console")
		if said, err = c.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, said)
		}
	}
	before, figures, _ := strings.Cut(string(said), "\nfigures ")
	t.Log(before)
	var views, faults, leader int
	var paint, update, idle cost
	if _, err := fmt.Sscan(figures, &views, &faults, &leader, &paint.measured, &paint.reference, &update.measured, &update.reference, &idle.measured, &idle.reference); err != nil {
		t.Fatal(err)
	}
	size := compressedKB(t)
	fmt.Printf("console views=%d faults=%d leader_ms=%d kb=%d first_paint_ms=%.0f update_ms=%.1f idle_core_percent=%.2f first_paint_ratio=%.2f update_ratio=%.2f idle_ratio=%.2f\n",
		views, faults, leader, size, paint.measured, update.measured, idle.measured, paint.ratio(), update.ratio(), idle.ratio())
	if views != 12 || faults > 0 || size >= sizeLimitKB {
		t.Errorf("want 12 views, no fault, and less than %d KB", sizeLimitKB)
	}
	inTime := leader <= leaderLimitMS && paint.ratio() <= paintLimit && update.ratio() <= updateLimit && idle.ratio() <= idleLimit
	if testenv.FullSize(t) && !inTime {
		t.Errorf("want at most leader_ms=%d first_paint_ratio=%v update_ratio=%v idle_ratio=%v", leaderLimitMS, paintLimit, updateLimit, idleLimit)
	}
}
