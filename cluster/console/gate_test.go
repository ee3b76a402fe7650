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

// TestConsoleGate runs web/gate, and judges its figures: times at full size only, where nothing else is to run.
func TestConsoleGate(t *testing.T) {
	testenv.Gate(t, "gate-console")
	chromium, err := exec.LookPath(cmp.Or(os.Getenv("CHROMIUM"), "chromium"))
	if err != nil {
		t.Fatalf("%v: install it, or name it in CHROMIUM", err)
	}
	door := Door{Name: "operator", Status: crowd, Calls: map[string]Call{"Job/List": Answer(crowdList)}}
	WithHistory(crowdHistory)(&door)
	simulated := httptest.NewServer(door.routes(t.Context(), "", func(h http.Handler) http.Handler { return h }))
	t.Cleanup(simulated.Close)
	dir, said := t.TempDir(), []byte(nil)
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
	var paint, update, idle float64
	if _, err := fmt.Sscan(figures, &views, &faults, &leader, &paint, &update, &idle); err != nil {
		t.Fatal(err)
	}
	size := compressedKB(t)
	fmt.Printf("console views=%d faults=%d leader_ms=%d kb=%d first_paint_ms=%.0f update_ms=%.1f idle_core_percent=%.2f\n", views, faults, leader, size, paint, update, idle)
	inTime := leader <= 3000 && paint < 300 && update <= 8 && idle < 1
	if views != 6 || faults > 0 || size >= 150 || cmp.Or(os.Getenv("SCALE"), "1") == "1" && !inTime {
		t.Error("want 6 views, no fault, and at most 3000 ms, 150 KB, 300 ms, 8 ms, 1 %")
	}
}
