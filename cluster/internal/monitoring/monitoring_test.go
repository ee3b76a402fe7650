package monitoring

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"rpp-node/cluster/monitor/metrics"
	"rpp-node/prover/platform/testenv"
)

const root = "../../../"

// exported are the names of all metrics of a node.
func exported() map[string]bool {
	descriptions := make(chan *prometheus.Desc, 1000)
	metrics.New(metrics.Options{}).Describe(descriptions)
	close(descriptions)
	names := map[string]bool{}
	for d := range descriptions {
		_, name, _ := strings.Cut(d.String(), `fqName: "`)
		name, _, _ = strings.Cut(name, `"`)
		names[name] = true
	}
	return names
}

var metric = regexp.MustCompile(`\brpp_[a-z0-9_]+`)

func TestMetricsExist(t *testing.T) {
	all := allQueries("")
	all["the recording rules"] = string(RuleFile(nil))
	names := exported()
	for _, expr := range all {
		found := metric.FindAllString(expr, -1)
		if len(found) == 0 && !strings.Contains(expr, "up == 0") && !strings.Contains(expr, provingFails) {
			t.Errorf("%s names no metric", expr)
		}
		for _, name := range found {
			for _, suffix := range []string{"_bucket", "_sum", "_count"} {
				name = strings.TrimSuffix(name, suffix)
			}
			if !names[name] {
				t.Errorf("%s: no node exports %s", expr, name)
			}
		}
	}
}

// The files that users import show a unit and a legend for every series, and open on all families.
func TestDashboardsAreReadable(t *testing.T) {
	for _, b := range Boards() {
		text, err := os.ReadFile(root + "docs/dashboards/" + b.File + ".json")
		if err != nil {
			t.Fatal(err)
		}
		var file struct {
			Panels []struct {
				Title, Type string
				FieldConfig struct{ Defaults struct{ Unit string } }
				Options     struct{ Legend struct{ ShowLegend bool } }
				Targets     []struct{ LegendFormat string }
			}
		}
		if err := json.Unmarshal(text, &file); err != nil {
			t.Fatal(err)
		}
		for _, p := range file.Panels {
			if unit := p.FieldConfig.Defaults.Unit; p.Type != "row" && (unit == "" || unit == "short" || unit == "ops") {
				t.Errorf("%s: the unit %q does not say what is shown", p.Title, unit)
			}
			for _, q := range p.Targets {
				if p.Type == "timeseries" && (!p.Options.Legend.ShowLegend || q.LegendFormat == "") {
					t.Errorf("%s: a series has no legend", p.Title)
				}
			}
		}
		if b.Proof && !bytes.Contains(text, []byte(`"$__all"`)) {
			t.Errorf("%s does not open on all families", b.File)
		}
	}
}

var title = regexp.MustCompile(`(?m)^#+ +(.+)$`)

// Every alert leads to a section of the runbook.
func TestSectionsExist(t *testing.T) {
	text, err := os.ReadFile(root + runbook)
	if err != nil {
		t.Fatal(err)
	}
	anchors := map[string]bool{}
	for _, m := range title.FindAllSubmatch(text, -1) {
		anchors[strings.ReplaceAll(strings.ToLower(string(m[1])), " ", "-")] = true
	}
	for _, a := range Alerts(1) {
		if !anchors[a.Section] {
			t.Errorf("%s: %s has no section #%s", a.Name, runbook, a.Section)
		}
		if a.Summary == "" || a.Description == "" || a.Severity != Critical && a.Severity != Warning {
			t.Errorf("%s lacks a summary, a description or a severity", a.Name)
		}
	}
}

// Another pace changes windows and the limit on a wait, and nothing else.
func TestPace(t *testing.T) {
	window := regexp.MustCompile(`\[\w+\]|offset \w+|_seconds\)+ > \d+`)
	fast := Alerts(30)
	for i, a := range Alerts(1) {
		if want := a.For / 30; fast[i].For != want {
			t.Errorf("%s: for %v, want %v", a.Name, fast[i].For, want)
		}
		if slow, fast := window.ReplaceAllString(a.Expr, "W"), window.ReplaceAllString(fast[i].Expr, "W"); slow != fast {
			t.Errorf("%s: %s became %s", a.Name, slow, fast)
		}
	}
	for d, want := range map[time.Duration]string{5 * time.Minute: "5m", 10 * time.Second: "10s", 2500 * time.Millisecond: "2500ms"} {
		if got := promDuration(d); got != want {
			t.Errorf("%v is %s, want %s", d, got, want)
		}
	}
}

func findPromtool(t *testing.T) string {
	t.Helper()
	path, err := exec.LookPath("promtool")
	if err != nil {
		testenv.SkipMissing(t, "promtool is not installed")
	}
	return path
}

// promtool runs Prometheus' own checker.
func promtool(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command(findPromtool(t), args...).CombinedOutput(); err != nil {
		t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

// The file in deploy/prometheus is what this package says; each alert comes and goes when it
// should.
func TestAlerts(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile(root + "deploy/prometheus/alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(file, RuleFile(Alerts(1))) {
		t.Error("deploy/prometheus/alerts.yml is behind the code: go generate ./cluster/internal/monitoring")
	}
	tests, err := os.ReadFile("testdata/alerts_test.yml")
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range Alerts(1) {
		if !bytes.Contains(tests, []byte("alertname: "+a.Name+"\n        exp_alerts:\n")) || !bytes.Contains(tests, []byte("alertname: "+a.Name+"\n        exp_alerts: []\n")) {
			t.Errorf("testdata/alerts_test.yml does not show when %s comes, and when not", a.Name)
		}
	}
	promtool(t, "test", "rules", "testdata/alerts_test.yml")
	promtool(t, "check", "config", "--syntax-only", root+"deploy/prometheus/prometheus.yml")
}
