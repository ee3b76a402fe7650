//go:build linux

package process

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	promclient "github.com/prometheus/client_golang/prometheus"

	"rpp-node/cluster/internal/monitoring"
	"rpp-node/cluster/monitor/metrics"
	"rpp-node/prover/platform/testenv"
)

// pace has alerts that wait for minutes come within seconds.
const pace = monitoring.Pace(30)

// causes are the events of the monitoring gate. Each leaves the cluster healthy, with three voters and one worker.
var causes = []struct {
	name string
	run  func(*watched)
}{
	{"a worker joins", (*watched).workerJoins},
	{"jobs are proved", (*watched).jobsAreProved},
	{"jobs are stolen", (*watched).jobsAreStolen},
	{"proofs are split", (*watched).proofsAreSplit},
	{"witnesses are forged", (*watched).witnessesAreForged},
	{"proof files are forged", (*watched).filesAreForged},
	{"a request is slow to arrive", (*watched).requestIsSlow},
	{"a caller is absent", (*watched).callerIsAbsent},
	{"a device crashes, and is then slow", (*watched).deviceCrashes},
	{"the worker is gone", (*watched).workerIsGone},
	{"a worker shuts down", (*watched).workerShutsDown},
	{"a device is quarantined", (*watched).deviceIsQuarantined},
	{"two workers find faults", (*watched).twoWorkersFindFaults},
	{"an invalid proof is released", (*watched).invalidProofIsReleased},
	{"a proof is lost", (*watched).proofIsLost},
	{"a backup is overdue", (*watched).backupIsOverdue},
	{"the retention is limited", (*watched).retentionIsLimited},
	{"a machine is in bad shape", (*watched).machineIsInBadShape},
	{"voters are gone", (*watched).votersAreGone},
}

// causedInGPUGate are the metrics that need a GPU which computes. TestGPUWorkerGate causes them.
var causedInGPUGate = []string{"rpp_cluster_gpu_tasks_total", "rpp_cluster_gpu_fallbacks_total", "rpp_cluster_gpu_utilisation_ratio"}

// TestMonitoringGate has Prometheus scrape a cluster of processes, with the configuration of deploy/prometheus. It
// causes the event behind every metric and every alert, and expects exact counts and log lines. Every alert must
// clear, and every panel must then show the events.
func TestMonitoringGate(t *testing.T) {
	testenv.Gate(t, "gate-monitoring")
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	w := newWatched(ctx, t)
	for _, c := range causes {
		t.Log("cause:", c.name)
		logLines := w.logLines
		w.mark()
		c.run(w)
		if w.logLines == logLines {
			t.Errorf("the cause %q expects no log line", c.name)
		}
	}
	w.prometheus.cleared()
	names, alerts := metricNames(), monitoring.Alerts(pace)
	for _, name := range names {
		if !w.checked[name] && !slices.Contains(causedInGPUGate, name) {
			t.Errorf("no cause has checked %s", name)
		}
	}
	for _, a := range alerts {
		if !w.prometheus.caused[a.Name] {
			t.Errorf("no cause has raised %s", a.Name)
		}
	}
	panels := w.prometheus.checkPanels()
	fmt.Printf("monitoring causes=%d metrics=%d checked=%d in_gpu_gate=%d log_checks=%d alerts=%d fired=%d cleared=%[7]d panels=%d\n",
		len(causes), len(names), len(w.checked), len(causedInGPUGate), w.logLines, len(alerts), len(w.prometheus.caused), panels)
}

// The gate runs only for some changes, so this test makes the core of CI fail for a metric or an alert without a cause.
func TestEveryMetricAndAlertHasACause(t *testing.T) {
	read := func(pattern string) (all string) {
		files, _ := filepath.Glob(pattern) // The patterns are valid.
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			all += string(text)
		}
		return all
	}
	here, gpu := read("monitoring_causes_*_test.go"), read("gpu_test.go")
	names := metricNames()
	for _, a := range monitoring.Alerts(1) {
		names = append(names, a.Name)
	}
	for _, name := range names {
		source := here
		if slices.Contains(causedInGPUGate, name) {
			source = gpu
		}
		if !regexp.MustCompile("[\"`]" + name + `(_count|_sum|_bucket)?\b`).MatchString(source) {
			t.Errorf("%s has no test by its cause; add one to monitoring_causes_*_test.go", name)
		}
	}
}

// metricNames lists the metrics of a node.
func metricNames() (names []string) {
	descriptions := make(chan *promclient.Desc, 1000)
	metrics.New(metrics.Options{}).Describe(descriptions)
	close(descriptions)
	for d := range descriptions {
		_, name, _ := strings.Cut(d.String(), `fqName: "`)
		name, _, _ = strings.Cut(name, `"`)
		names = append(names, name)
	}
	return names
}
