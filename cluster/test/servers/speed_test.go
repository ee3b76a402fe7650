//go:build linux

package servers

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"rpp-node/prover/testenv"
)

const (
	serverCores = 16
	linkBits    = 10e9
)

// groupShares measures several groups in one proof. memberOf has the place that stands for a member of each group.
var (
	groupShares = []int{2, 2, 4, 8, 16}
	memberOf    = map[int]int{16: 1, 8: 2, 4: 3, 2: 4}
)

// measure returns the latency without a network, by the number of workers.
func measure(j *Job, warm bool) map[int]Terms {
	whole := j.Run(Group{Cores: serverCores, Warm: warm})[0]
	runs := j.Run(Group{Cores: serverCores, Warm: warm, Shares: groupShares})
	latencies := map[int]Terms{1: TermsOf(whole, whole)}
	for workers, place := range memberOf {
		latencies[workers] = TermsOf(runs[0], runs[place])
	}
	j.t.Logf("by workers: %v", latencies)
	return latencies
}

func ratio(part, whole time.Duration) float64 { return float64(part) / float64(whole) }

// report prints the whole latencies relative to a proof on the caller's own server, without a network and with one.
func report(name string, j *Job, latencies map[int]Terms) {
	local := latencies[1].Sum()
	line := fmt.Sprintf("servers shape=%s local_s=%.2f", name, local.Seconds())
	for _, workers := range slices.Sorted(maps.Keys(latencies)) {
		took := latencies[workers].Sum()
		line += fmt.Sprintf(" on%d=%.2f/%.2f", workers, ratio(took, local), ratio(took+j.Transfers(workers, linkBits), local))
	}
	fmt.Println(line)
}

// TestServersSpeed measures splits among workers with 16 cores, relative to one such machine. The figures of shape A are
// the medians of PAIRS rounds.
func TestServersSpeed(t *testing.T) {
	testenv.Gate(t, "compare-shards")
	rounds, err := strconv.Atoi(cmp.Or(os.Getenv("PAIRS"), "5"))
	if err != nil || rounds < 1 {
		t.Fatalf("PAIRS must be a positive number (%v)", err)
	}
	ratios := map[string][]float64{}
	add := func(name string, took time.Duration, whole Terms) {
		ratios[name] = append(ratios[name], ratio(took, whole.OverRows()))
	}
	a := shapes["A"](t)
	for range rounds {
		latencies := measure(a, false)
		open := a.Run(Group{Cores: serverCores, Shares: []int{32}})[0]
		add("a4", latencies[4].OverRows(), latencies[1])
		add("a16", latencies[16].OverRows(), latencies[1])
		add("unjoined", TermsOf(open, open).OverRows(), latencies[1])
	}
	h := recursionJob(t, 17)
	latencies := measure(h, true)
	report("H", h, latencies)
	add("heavy16", latencies[16].OverRows()+h.Transfers(16, linkBits), latencies[1])

	line := "servers"
	limits := map[string]float64{"a4": 0.6, "a16": 0.33, "heavy16": 0.15, "unjoined": 1.3}
	for _, name := range []string{"a4", "a16", "heavy16", "unjoined"} {
		median := slices.Sorted(slices.Values(ratios[name]))[len(ratios[name])/2]
		line += fmt.Sprintf(" %s=%.2f", name, median)
		if math.Round(100*median) > math.Round(100*limits[name]) {
			t.Errorf("%s=%.2f, want at most %.2f", name, median, limits[name])
		}
	}
	fmt.Println(line)
}
