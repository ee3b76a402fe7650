package monitoring

import (
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	sharedJob = `job="rpp"`
	// The outages of the two clusters begin in these minutes.
	prodOutage, stagingOutage = 5, 18
)

func isAlert(query string) bool { return strings.HasPrefix(query, "Rpp") }

// Whatever a second cluster does, it changes no panel and no alert of the first cluster.
func TestNoQueryMixesClusters(t *testing.T) {
	for name, c := range map[string]struct{ chosen, prodLabels, stagingLabels string }{
		"one job":       {"prod", sharedJob, sharedJob},
		"two jobs":      {"prod", sharedJob, `job="staging"`},
		"target labels": {"blue", sharedJob + `,cluster="blue"`, sharedJob + `,cluster="green"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			minutes := []int{prodOutage + troubleEnds, prodOutage + leaderIsOut, stagingOutage + troubleEnds, stagingOutage + leaderIsOut}
			queries := allQueries(c.chosen)
			prod, staging := newCluster("prod", c.prodLabels), newCluster("staging", c.stagingLabels)
			r := prod.record(t, recording{}, prod.outage(prodOutage))
			alone := r.evaluate(t, queries, minutes...)
			together := staging.record(t, r, staging.outage(stagingOutage)).evaluate(t, queries, minutes...)
			for query := range queries {
				shown := false
				for _, minute := range minutes {
					want, got := alone[probe{query, minute}], together[probe{query, minute}]
					if isAlert(query) {
						maps.DeleteFunc(got, func(labels string, _ float64) bool { return !strings.Contains(labels, `cluster="`+c.chosen+`"`) })
					}
					if !got.equal(want) {
						t.Errorf("%s in minute %d: %v beside staging, but %v alone", query, minute, got, want)
					}
					if isAlert(query) && minute > stagingOutage && len(got) > 0 {
						t.Errorf("%s is raised after the outage: %v", query, got)
					}
					shown = shown || len(want) > 0
				}
				if !shown {
					t.Errorf("%s shows nothing of the outage; add its cause to trouble", query)
				}
			}
		})
	}
}

// neverZero has the graphs of what even an idle cluster has.
var neverZero = []string{
	"Nodes", "Raft term", "Raft log", "Nodes that store all keys", "Time until certificates expire", "Disk space above the reserve",
	"Proofs rejected", "Tampered inputs rejected", // since the node's start
}

// A graph has no line before its first event, shows that event, and returns to zero. Its legends name no address.
func TestGraphsReturnToZero(t *testing.T) {
	t.Parallel()
	const before, first, during, after = prodOutage - 1, prodOutage, prodOutage + troubleEnds, prodOutage + 20
	c := newCluster("prod", sharedJob)
	results := c.record(t, recording{}, c.outage(prodOutage)).evaluate(t, allQueries("prod"), before, first, during, after)
	for _, b := range Boards() {
		for _, row := range b.Rows {
			for _, p := range row.Panels {
				for i := range p.Queries {
					at := func(minute int) result { return results[probe{queryName(p, i), minute}] }
					checkGraph(t, p, at(before), at(first), at(during), at(after))
				}
			}
		}
	}
	for name, want := range map[probe]result{
		{"Workers connected 0", after}:            {"": 0},
		{"Voters alive 0", after}:                 {`state="all"`: 3},
		{"Voters alive 0", during}:                {`state="some are down"`: 2},
		{"Jobs accepted by tenant 0", first}:      {`tenant="acme"`: 0.25},
		{"RppSubmissionsRefused", first}:          {`cluster="prod", code="C306-no-device"`: 1},
		{"Load of the busiest machines 0", first}: {`node_name="w"`: 3},
	} {
		if !results[name].equal(want) {
			t.Errorf("%v: %v, want %v", name, results[name], want)
		}
	}
}

func checkGraph(t *testing.T, p Panel, before, first, during, after result) {
	idleIsZero := !slices.Contains(neverZero, p.Title)
	if idleIsZero && len(before) > 0 {
		t.Errorf("%s has lines before anything has happened: %v", p.Title, before)
	}
	for labels, value := range during {
		if strings.Contains(labels, "instance=") || strings.Contains(labels, ":7400") {
			t.Errorf("%s names a node by its address: %s", p.Title, labels)
		}
		if value == 0 || first[labels] == 0 {
			t.Errorf("%s: {%s} is %v after the first event, and %v after more", p.Title, labels, first[labels], value)
		}
		last, present := after[labels]
		if !p.Measurements && (!present || idleIsZero && last != 0) {
			t.Errorf("%s: {%s} does not return to zero: %v", p.Title, labels, after)
		}
	}
}

// Each minute, a worker of a pool joins, makes a slow proof, fails once and leaves. The leader changes meanwhile.
func TestPoolIsCountedOnce(t *testing.T) {
	for name, scraped := range map[string]bool{"nobody scrapes the pool": false, "the pool is scraped": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const election, end = 10, 20
			prod := newCluster("prod", sharedJob)
			results := prod.record(t, recording{}, func(minute int) {
				if minute == election {
					prod.leader = prod.voters[1]
				}
				if minute > end {
					return
				}
				if minute%7 == 0 { // A worker is scraped once before its first proof.
					w := prod.newNode(string(rune('p'+minute/7)), false)
					w.unlisted = !scraped
					prod.workers = append(prod.workers, w)
				}
				w := prod.workers[1+max(minute-1, 0)/7]
				prod.prove(w, minute, 65*time.Second)
				prod.fail(w, minute)
				for _, former := range prod.workers[1:slices.Index(prod.workers, w)] {
					former.unlisted = true
				}
			}).evaluate(t, allQueries("prod"), election+2, end)
			for _, minute := range []int{election + 2, end} {
				for query, want := range map[string]result{
					"Proofs generated 0": {`proof="state"`: 1}, "Proving failures 0": {`proof="state", reason="crashed"`: 1},
					"Device crashes 0": {`reason="crashed"`: 1}, "Proving time 3": {`proof="state"`: 65_000}, "Proof size 3": {`proof="state"`: 300 << 10},
					"RppNodeUnreachable": nil, "RppNoLeader": nil,
				} {
					if got := results[probe{query, minute}]; !got.equal(want) {
						t.Errorf("%s in minute %d: %v, want %v", query, minute, got, want)
					}
				}
				if got := results[probe{"Proving time, p95 0", minute}][`proof="state"`]; math.Abs(got-65_000) > 6500 {
					t.Errorf("the p95 of proofs of 65 s is %v ms", got)
				}
				for _, alert := range []string{"RppProvingSlow", "RppProverFailing"} {
					if got := results[probe{alert, minute}]; len(got) != 1 {
						t.Errorf("%s in minute %d: %v", alert, minute, got)
					}
				}
			}
		})
	}
}

// Two listed workers shut down cleanly, and the cluster forgets them. One returns, and later crashes. At last, all nodes are down.
func TestOnlyACleanShutdownRaisesNoAlert(t *testing.T) {
	t.Parallel()
	c := newCluster("prod", sharedJob)
	gone, returning := c.workers[0], c.newNode("x", false)
	c.workers = append(c.workers, returning)
	r := recording{}
	c.record(t, r, func(minute int) {
		switch minute {
		case 3:
			gone.down, returning.down = true, true
			c.stopped[gone], c.stopped[returning] = true, true
		case 5:
			c.workers = nil
		case 26:
			c.workers, c.stopped[returning], returning.down = []*target{returning}, false, false
		case 28:
			returning.down = true
		case 32:
			c.voters[0].down, c.voters[1].down = true, true
		}
		for _, w := range []*target{gone, returning} {
			if !slices.Contains(c.workers, w) {
				r.scrape(t, w, minute)
			}
		}
	})
	results := r.evaluate(t, allQueries("prod"), 3, 25, 30, 34)
	for name, want := range map[probe]result{
		{"RppNodeUnreachable", 3}: nil, {"RppNodeUnreachable", 25}: nil, {"Nodes that cannot be scraped 0", 25}: {"": 0},
		{"RppNodeUnreachable", 30}:             {`cluster="prod", instance="prod-x:7400", job="rpp", node_name="x"`: 0},
		{"Nodes that cannot be scraped 0", 30}: {"": 1},
		{"RppNoLeader", 34}:                    {`cluster="prod"`: 0}, {"Voters alive 0", 34}: {`state="no majority"`: 0},
	} {
		if !results[name].equal(want) {
			t.Errorf("%v: %v, want %v", name, results[name], want)
		}
	}
}

func alertQueries() map[string]string {
	queries := allQueries("")
	maps.DeleteFunc(queries, func(name, _ string) bool { return !isAlert(name) })
	return queries
}

// Only a proof ends the alert. Neither the loss of the leader nor an election does.
func TestFailingProverOutlastsAnElection(t *testing.T) {
	t.Parallel()
	c := newCluster("prod", sharedJob)
	w := c.workers[0]
	w.unlisted = true
	results := c.record(t, recording{}, func(minute int) {
		switch minute {
		case 2:
			c.fail(w, minute)
		case 4:
			c.voters[0].down, c.leader = true, nil
		case 6:
			c.voters[0].down, c.leader = false, c.voters[1]
		case 30:
			c.prove(w, minute, time.Second)
		case 32:
			c.leader = c.voters[0]
		}
	}).evaluate(t, alertQueries(), 1, 3, 5, 29, 31, 34)
	for minute, want := range map[int]int{1: 0, 3: 1, 5: 1, 29: 1, 31: 0, 34: 0} {
		if got := results[probe{"RppProverFailing", minute}]; len(got) != want {
			t.Errorf("minute %d: %v, want %d alerts", minute, got, want)
		}
	}
}

func TestNoLeaderWhileAllNodesAreDown(t *testing.T) {
	for name, c := range map[string]struct {
		labels, cluster string
		from            int
	}{
		"for a long time":        {sharedJob, "prod", 2},
		"since the first scrape": {sharedJob + `,cluster="blue"`, "blue", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			prod := newCluster("prod", c.labels)
			results := prod.record(t, recording{}, func(minute int) {
				for _, n := range prod.nodes() {
					n.down = minute >= c.from
				}
			}).evaluate(t, alertQueries(), lastMinute)
			if got := results[probe{"RppNoLeader", lastMinute}]; !got.equal(result{`cluster="` + c.cluster + `"`: 0}) {
				t.Errorf("RppNoLeader: %v", got)
			}
		})
	}
}

// Kubernetes lists no target for a pending pod. The alert must outlast the 20 minutes for which a node is remembered.
func TestNoLeaderAfterAllTargetsHaveVanished(t *testing.T) {
	for name, c := range map[string]struct {
		from   int
		beside bool
		want   result
	}{
		"the only cluster":        {2, false, result{`cluster="prod"`: 0}},
		"one of two clusters":     {2, true, result{`cluster="prod"`: 0}},
		"before the first scrape": {0, false, result{"": 0}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := recording{"other": {0: 1}}
			if c.beside {
				newCluster("staging", sharedJob).record(t, r, func(int) {})
			}
			prod := newCluster("prod", sharedJob)
			results := prod.record(t, r, func(minute int) {
				for _, n := range prod.nodes() {
					n.unlisted = minute >= c.from
				}
			}).evaluate(t, map[string]string{"alert": lacksLeader()}, 1, 4, lastMinute)
			for minute, want := range map[int]result{1: nil, 4: c.want, lastMinute: c.want} {
				if got := results[probe{"alert", minute}]; !got.equal(want) {
					t.Errorf("minute %d: %v, want %v", minute, got, want)
				}
			}
		})
	}
}

// The pods of two Kubernetes clusters have the same names.
func TestAlertsSeparateTargetsOfOneName(t *testing.T) {
	t.Parallel()
	blue, green := newCluster("prod", sharedJob+`,cluster="blue"`), newCluster("prod", sharedJob+`,cluster="green"`)
	r := green.record(t, blue.record(t, recording{}, blue.outage(prodOutage)), func(int) {})
	minutes := []int{prodOutage + troubleEnds, prodOutage + leaderIsOut}
	results := r.evaluate(t, alertQueries(), minutes...)
	for alert := range alertQueries() {
		raised := result{}
		for _, minute := range minutes {
			maps.Copy(raised, results[probe{alert, minute}])
		}
		if len(raised) == 0 {
			t.Errorf("%s is not raised", alert)
		}
		for labels := range raised {
			if !strings.Contains(labels, `cluster="blue"`) {
				t.Errorf("%s is raised for {%s}", alert, labels)
			}
		}
	}
}
