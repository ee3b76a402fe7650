package local

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	client "github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"rpp-node/cluster/internal/monitoring"
	"rpp-node/cluster/metrics"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/testenv"
)

// findPrometheus skips a test if Prometheus is not installed.
func findPrometheus(t *testing.T) string {
	t.Helper()
	path, err := exec.LookPath("prometheus")
	if err != nil {
		testenv.SkipMissing(t, "prometheus is not installed")
	}
	return path
}

// prometheus is a process of it.
type prometheus struct {
	api   string
	fired map[string]bool  // alerts by name
	other *metrics.Metrics // of a node that does not exist; see harness
}

// startPrometheus runs Prometheus with the configuration of deploy/prometheus, as the auditor
// whose data is in a folder. Only addresses, names and times are other ones.
func startPrometheus(ctx context.Context, t *testing.T, auditor string, targets []string) *prometheus {
	t.Helper()
	dir := t.TempDir()
	text, err := os.ReadFile("../../deploy/prometheus/prometheus.yml")
	if err != nil {
		t.Fatal(err)
	}
	c := strings.NewReplacer("/var/lib/prometheus/rpp", auditor, "prod.rpp.internal", "test.rpp.internal", "_interval: 15s", "_interval: 500ms").Replace(string(text))
	c = regexp.MustCompile(`(?m)^alerting:\n( .*\n)+`).ReplaceAllString(c, "") // nobody listens
	c = regexp.MustCompile(`(?m)^( +- )10\.0\..*\n`).ReplaceAllString(c, "")
	for _, a := range targets {
		c += "          - " + a + "\n"
	}
	other, otherAddress := harness(t)
	c += "  - job_name: harness\n    static_configs: [{targets: ['" + otherAddress + "']}]\n"
	config := filepath.Join(dir, "prometheus.yml")
	for file, b := range map[string][]byte{config: []byte(c), filepath.Join(dir, "alerts.yml"): monitoring.RuleFile(monitoring.Alerts(pace))} {
		if err := os.WriteFile(file, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := l.Addr().String()
	l.Close()
	var log strings.Builder
	cmd := testenv.Command(t, findPrometheus(t), "--config.file="+config, "--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+address, "--log.level=warn")
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
		if t.Failed() {
			t.Log(lastLines(log.String(), 20))
		}
	})
	p := &prometheus{api: "http://" + address + "/api/v1/", fired: map[string]bool{}, other: other}
	poll.Until(ctx, t, "Prometheus scrapes every node", 40*time.Second, func() error {
		var up []sample
		if err := p.query(ctx, `up == 1`, &up); err != nil {
			return err
		}
		if len(up) != len(targets)+1 {
			return fmt.Errorf("%d of %d targets are up", len(up), len(targets)+1)
		}
		return nil
	})
	return p
}

// harness exports the metrics of a node that has accepted a tampered proof, has seen the verifiers disagree, and has
// set a GPU aside. This cluster causes none of that; the tests of package node, TestAggregates and TestGPUWorkerGate do.
func harness(t *testing.T) (m *metrics.Metrics, address string) {
	m = metrics.New(metrics.Options{})
	m.TamperAccepted()
	m.VerifiersDisagreed()
	m.SetGPU("0", 0.5)
	m.GPUWork("0", 30, 1)
	m.SetGPUAside("0", true)
	registry := client.NewRegistry()
	registry.MustRegister(m)
	s := httptest.NewServer(promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	t.Cleanup(s.Close)
	return m, s.Listener.Addr().String()
}

// get asks Prometheus' API.
func (p *prometheus) get(ctx context.Context, path string, data any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, p.api+path, nil)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", resp.Status, body)
	}
	return json.Unmarshal(body, &struct {
		Data any `json:"data"`
	}{data})
}

// sample is one series at one time.
type sample struct {
	Value [2]any // time, value as a text
}

func (p *prometheus) query(ctx context.Context, expr string, result *[]sample) error {
	return p.get(ctx, "query?query="+url.QueryEscape(expr), &struct{ Result *[]sample }{result})
}

// hasData says whether a query gives a number.
func (p *prometheus) hasData(ctx context.Context, t *testing.T, expr string) bool {
	t.Helper()
	var list []sample
	if err := p.query(ctx, expr, &list); err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	for _, s := range list {
		if s.Value[1] != "NaN" {
			return true
		}
	}
	return false
}

// firing are the alerts that fire, by name.
func (p *prometheus) firing(ctx context.Context) (map[string]bool, error) {
	var all struct {
		Alerts []struct {
			State  string
			Labels map[string]string
		}
	}
	err := p.get(ctx, "alerts", &all)
	now := map[string]bool{}
	for _, a := range all.Alerts {
		if a.State == "firing" {
			now[a.Labels["alertname"]], p.fired[a.Labels["alertname"]] = true, true
		}
	}
	return now, err
}

// fires waits until alerts fire.
func (p *prometheus) fires(ctx context.Context, t *testing.T, names ...string) {
	t.Helper()
	poll.Until(ctx, t, "alerts", time.Minute, func() error {
		now, err := p.firing(ctx)
		for _, name := range names {
			if !now[name] && err == nil {
				err = fmt.Errorf("%s does not fire", name)
			}
		}
		return err
	})
}

// cleared waits until no alert fires.
func (p *prometheus) cleared(ctx context.Context, t *testing.T) {
	t.Helper()
	poll.Until(ctx, t, "alerts", time.Minute, func() error {
		now, err := p.firing(ctx)
		if err == nil && len(now) > 0 {
			err = fmt.Errorf("%v still fire", now)
		}
		return err
	})
}

// panelQuery is a query of a dashboard's panel.
type panelQuery struct{ panel, expr string }

// readBoards reads the dashboards that users import, with their variables filled in, and
// counts the panels.
func readBoards(t *testing.T) (list []panelQuery, panels int) {
	t.Helper()
	files, err := filepath.Glob("../../docs/dashboards/*.json")
	if err != nil || len(files) == 0 {
		t.Fatal("no dashboards: ", err)
	}
	fill := strings.NewReplacer("$__rate_interval", "20s", "$proof", "consensus")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var board struct {
			Title  string
			Panels []struct {
				Title   string
				Type    string
				Targets []struct{ Expr string }
			}
		}
		if err := json.Unmarshal(text, &board); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		for _, p := range board.Panels {
			if p.Type == "row" { // A row is only a heading. Its panels follow it in this list.
				continue
			}
			panels++
			if len(p.Targets) == 0 {
				t.Errorf("%s, %s: no query", board.Title, p.Title)
			}
			for _, q := range p.Targets {
				list = append(list, panelQuery{board.Title + ", " + p.Title, fill.Replace(q.Expr)})
			}
		}
	}
	return list, panels
}
