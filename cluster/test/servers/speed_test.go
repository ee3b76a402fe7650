//go:build linux

package servers

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/platform/testenv/paired"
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
func measure(j *Job, cores int, warm bool) map[int]Terms {
	whole := j.Run(Group{Cores: cores, Warm: warm})[0]
	runs := j.Run(Group{Cores: cores, Warm: warm, Shares: groupShares})
	latencies := map[int]Terms{1: TermsOf(whole, whole)}
	for workers, place := range memberOf {
		latencies[workers] = TermsOf(runs[0], runs[place])
	}
	j.t.Logf("by workers: %v", latencies)
	return latencies
}

func ratio(part, whole time.Duration) float64 { return float64(part) / float64(whole) }

// recordLatencies records the latencies relative to a proof on the caller's own server, without a network and with one.
func recordLatencies(name string, j *Job, cores int, latencies map[int]Terms) {
	local := latencies[1].Sum()
	paired.Record(j.t, name+"-local", local.Seconds())
	for workers, terms := range latencies {
		on := fmt.Sprintf("%s-on%d", name, workers)
		if workers > 1 {
			paired.Record(j.t, on, ratio(terms.Sum(), local))
		}
		paired.Record(j.t, on+"-link", ratio(terms.Sum()+j.Transfers(workers, cores, linkBits), local))
	}
}

// TestMeasureServers computes the latencies of splits among workers with 16 cores, and of the scheduler's choices.
func TestMeasureServers(t *testing.T) {
	paired.Only(t)
	for _, name := range slices.Sorted(maps.Keys(shapes)) {
		t.Run(name, func(t *testing.T) {
			j := shapes[name](t)
			for range paired.Count(t) {
				latencies := measure(j, serverCores, false)
				recordLatencies(name, j, serverCores, latencies)
				paired.Record(t, name+"-choice", worstChoice(j, latencies))
			}
		})
	}
}

// TestMeasureServersHeavy computes the latencies of shape H, whose workers have its key.
func TestMeasureServersHeavy(t *testing.T) {
	paired.Only(t)
	h := recursionJob(t, 17)
	for range paired.Count(t) {
		recordLatencies("H", h, serverCores, measure(h, serverCores, true))
	}
}

// TestMeasureServersOneCore models the later proofs that the measurements split-* time, which shows the error of the model.
func TestMeasureServersOneCore(t *testing.T) {
	paired.Only(t)
	for name, job := range map[string]func(*testing.T) *Job{
		"H": func(t *testing.T) *Job { return recursionJob(t, 14) }, "A": shapes["A"], "B": shapes["B"],
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t)
			for range paired.Count(t) {
				recordLatencies(name, j, 1, measure(j, 1, true))
			}
		})
	}
}

// TestMeasureServersUnjoined compares a proof of shape A that stays open to helpers, but gets none, with a whole proof.
func TestMeasureServersUnjoined(t *testing.T) {
	paired.Only(t)
	a := shapes["A"](t)
	with := func(shares []int) func() paired.Times {
		return func() paired.Times {
			run := a.Run(Group{Cores: serverCores, Shares: shares})[0]
			return paired.Times{"unjoined": TermsOf(run, run).OverRows()}
		}
	}
	paired.Run(t, with([]int{32}), with(nil))
}
