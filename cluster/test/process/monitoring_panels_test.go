//go:build linux

package process

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// curve is one series of a graph.
type curve struct {
	Metric map[string]string
	Values [][2]any // time, and value as a text
}

// queryRange evaluates a query from a time until now.
func (p *prometheus) queryRange(expr string, from time.Time) ([]curve, error) {
	var data struct{ Result []curve }
	err := p.get(fmt.Sprintf("query_range?step=2&start=%s&end=%d&query=%s", from.UTC().Format(time.RFC3339Nano), time.Now().Unix()+1, url.QueryEscape(expr)), &data)
	return data.Result, err
}

// only reports whether a curve has no other value than the given values.
func (c curve) only(values ...any) bool {
	return !slices.ContainsFunc(c.Values, func(v [2]any) bool { return !slices.Contains(values, v[1]) })
}

var legendLabel = regexp.MustCompile(`\{\{\w+\}\}`)

// legend fills in a legend as Grafana does.
func (c curve) legend(format string) string {
	return legendLabel.ReplaceAllStringFunc(format, func(label string) string { return c.Metric[strings.Trim(label, "{}")] })
}

// panel is a panel of a dashboard's file.
type panel struct {
	Title, Type string
	Targets     []struct{ Expr, LegendFormat string }
}

// allFamilies is the value of $proof when a dashboard opens.
const allFamilies = ".*"

// checkPanels evaluates the dashboards that users import over the whole run, for all families and for users' circuits
// alone. It returns the number of panels.
func (p *prometheus) checkPanels() (count int) {
	files, err := filepath.Glob(sourceRoot + "/docs/dashboards/*.json")
	if err != nil || len(files) == 0 {
		p.t.Fatal("no dashboards: ", err)
	}
	for _, file := range files {
		var board struct{ Panels []panel }
		text, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(text, &board)
		}
		if err != nil {
			p.t.Fatalf("%s: %v", file, err)
		}
		for _, shown := range slices.DeleteFunc(board.Panels, func(x panel) bool { return x.Type == "row" }) {
			count++
			p.checkPanel(shown, allFamilies)
			if strings.Contains(shown.Targets[0].Expr, "$proof") {
				p.checkPanel(shown, "registered")
			}
		}
	}
	return count
}

// checkPanel requires data for the first query, and with all families for every query. In a graph,
// each series needs a legend of its own, and a value above zero at some time.
func (p *prometheus) checkPanel(shown panel, families string) {
	period := fmt.Sprintf("%.0fs", time.Since(p.started).Seconds())
	fill := strings.NewReplacer("$__rate_interval", "20s", "$__interval", "2s", "$__range", period, "$cluster", "fleet", "$proof", families)
	from := p.started.Truncate(2 * time.Second) // As in Grafana, the points are those of the subqueries.
	if shown.Type == "stat" {                   // A figure shows the present value.
		from = time.Now()
	}
	legends := map[string]bool{}
	for i, q := range shown.Targets {
		curves, err := p.queryRange(fill.Replace(q.Expr), from)
		needsGPU := slices.ContainsFunc(causedInGPUGate, func(name string) bool { return strings.Contains(q.Expr, name) })
		if err != nil || len(curves) == 0 && !needsGPU && (i == 0 || families == allFamilies) {
			p.t.Errorf("%s has no data for %s (error: %v): %s", shown.Title, families, err, q.Expr)
		}
		for _, c := range curves {
			legend := c.legend(q.LegendFormat)
			if strings.Contains(legend, "127.0.0.1") {
				p.t.Errorf("%s: the legend %q names a node by its address", shown.Title, legend)
			}
			if c.only("NaN") || shown.Type != "stat" && (legend == "" || legends[legend] || c.only("0", "NaN")) {
				p.t.Errorf("%s: the series %v with the legend %q is always zero, or its legend is not its own", shown.Title, c.Metric, legend)
			}
			legends[legend] = true
		}
	}
}
