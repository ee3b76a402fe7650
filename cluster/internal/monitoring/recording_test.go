package monitoring

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"go.yaml.in/yaml/v4"

	"rpp-node/cluster/monitor/metrics"
)

// A recording has one scrape of each target in each of these minutes.
const lastMinute = 36

// target is a node as Prometheus sees it. Its series are those of the product's own metrics.
type target struct {
	*metrics.Metrics
	name, address string
	labels        string // from the scrape configuration
	down          bool
	unlisted      bool
}

// recording has the values of each series, by minute.
type recording map[string]map[int]float64

var rawQueries = strings.Join(slices.Collect(maps.Values(allQueries(""))), " ") + string(RuleFile(nil))

func (r recording) add(series string, minute int, value float64) {
	if r[series] == nil {
		r[series] = map[int]float64{}
	}
	r[series][minute] = value
}

func (r recording) scrape(t *testing.T, n *target, minute int) {
	if n.unlisted {
		return
	}
	labels := fmt.Sprintf("%s,instance=%q", n.labels, n.address)
	if n.down {
		r.add("up{"+labels+"}", minute, 0)
		return
	}
	r.add("up{"+labels+"}", minute, 1)
	registry := prometheus.NewRegistry()
	registry.MustRegister(n.Metrics)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if !strings.Contains(rawQueries, f.GetName()) {
			continue
		}
		samples, err := expfmt.ExtractSamples(&expfmt.DecodeOptions{}, f)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range samples {
			if isIdle(s.Metric) {
				continue
			}
			if strings.Contains(labels, "cluster=") { // A target's label replaces the exported label.
				delete(s.Metric, "cluster")
			}
			name, own, _ := strings.Cut(strings.TrimSuffix(s.Metric.String(), "}"), "{")
			r.add(name+"{"+labels+","+own+"}", minute, float64(s.Value))
		}
	}
}

// isIdle selects the families and classes that no test uses. Leaving them out saves promtool most of its time.
func isIdle(m model.Metric) bool { return cmp.Or(m["proof"], m["class"], "state") != "state" }

// inputSeries is the recording in promtool's notation.
func (r recording) inputSeries() (list []map[string]string) {
	for series, byMinute := range r {
		var values []string
		for minute := range lastMinute + 1 {
			value, present := byMinute[minute]
			_, wasPresent := byMinute[minute-1]
			switch {
			case present:
				values = append(values, strconv.FormatFloat(value, 'f', -1, 64))
			case wasPresent:
				values = append(values, "stale")
			default:
				values = append(values, "_")
			}
		}
		list = append(list, map[string]string{"series": series, "values": strings.Join(values, " ")})
	}
	return list
}

// allQueries has the expression of every alert and every query of a panel, by name, for a reader who has chosen a cluster.
func allQueries(cluster string) map[string]string {
	fill := strings.NewReplacer(interval, "4m", step, "1m", period, "30m", "$proof", ".*", "$cluster", cluster)
	all := map[string]string{}
	shorten := strings.NewReplacer("[15m]", "[5m]", "offset 15m", "offset 5m") // The alerts then end within a recording.
	for _, a := range Alerts(1) {
		all[a.Name] = shorten.Replace(a.Expr)
	}
	for _, p := range allPanels() {
		for i, q := range p.Queries {
			all[queryName(p, i)] = fill.Replace(q.Expr)
		}
	}
	return all
}

func allPanels() (list []Panel) {
	for _, b := range Boards() {
		list = append(list, b.Figures...)
		for _, r := range b.Rows {
			list = append(list, r.Panels...)
		}
	}
	return list
}

func queryName(p Panel, i int) string { return fmt.Sprint(p.Title, " ", i) }

// probe is a query at a minute.
type probe struct {
	query  string
	minute int
}

// result has a query's values by their labels, such as `proof="state"`.
type result map[string]float64

func (r result) equal(other result) bool {
	return maps.EqualFunc(r, other, func(a, b float64) bool { return math.Abs(a-b) <= 1e-6*math.Abs(b) })
}

var printedSample = regexp.MustCompile(`\{(?:__name__="[^"]*", )?_probe="(\d+)"(?:, )?([^}]*)\} ([^,\s]+)`)

// evaluate has promtool run the recording rules and some queries on a recording. promtool prints a result only if it is
// unexpected, so each query expects none, and marks its samples with a label.
func (r recording) evaluate(t *testing.T, queries map[string]string, minutes ...int) map[probe]result {
	t.Helper()
	var probes []probe
	var tests []map[string]string
	for name, expr := range queries {
		for _, minute := range minutes {
			marked := fmt.Sprintf(`label_replace(%s, "_probe", "%d", "", "")`, expr, len(probes))
			tests = append(tests, map[string]string{"expr": marked, "eval_time": (time.Duration(minute) * time.Minute).String()})
			probes = append(probes, probe{name, minute})
		}
	}
	text, err := yaml.Marshal(map[string]any{
		"rule_files": []string{"rules.yml"}, "evaluation_interval": "1m",
		"tests": []any{map[string]any{"interval": "1m", "input_series": r.inputSeries(), "promql_expr_test": tests}},
	})
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, content := range map[string][]byte{"test.yml": text, "rules.yml": RuleFile(nil)} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out, _ := exec.Command(findPromtool(t), "test", "rules", filepath.Join(dir, "test.yml")).CombinedOutput() // See above.
	samples := printedSample.FindAllStringSubmatch(string(out), -1)
	if i := strings.Index(string(out), " err: "); i >= 0 || len(samples) == 0 {
		t.Fatalf("promtool: %.3000s", out[max(i-1500, 0):])
	}
	results := map[probe]result{}
	for _, m := range samples {
		number, _ := strconv.Atoi(m[1]) // The pattern admits only digits.
		value, err := strconv.ParseFloat(m[3], 64)
		if err != nil {
			t.Fatal(err)
		}
		if results[probes[number]] == nil {
			results[probes[number]] = result{}
		}
		results[probes[number]][m[2]] = value
	}
	return results
}
