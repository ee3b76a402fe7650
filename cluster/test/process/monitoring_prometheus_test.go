//go:build linux

package process

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/internal/monitoring"
	"rpp-node/prover/platform/testenv"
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
	ctx     context.Context
	t       *testing.T
	api     string
	targets string // the file that lists the nodes
	started time.Time
	caused  map[string]bool // the alerts that a cause has raised
}

// startPrometheus runs Prometheus with the configuration of deploy/prometheus, as the auditor
// whose data is in a folder. Only addresses, names and times are other ones.
func startPrometheus(ctx context.Context, t *testing.T, auditor string) *prometheus {
	t.Helper()
	dir := t.TempDir()
	p := &prometheus{ctx: ctx, t: t, targets: filepath.Join(dir, "targets.json"), started: time.Now(), caused: map[string]bool{}}
	text, err := os.ReadFile(sourceRoot + "/deploy/prometheus/prometheus.yml")
	if err != nil {
		t.Fatal(err)
	}
	c := strings.NewReplacer("/var/lib/prometheus/rpp", auditor, "prod.rpp.internal", "fleet.rpp.internal", "_interval: 15s", "_interval: 2s").Replace(string(text))
	c = regexp.MustCompile(`(?m)^alerting:\n( .*\n)+`).ReplaceAllString(c, "") // nobody listens
	c = c[:strings.LastIndex(c, "static_configs:")] + "file_sd_configs: [{files: ['" + p.targets + "'], refresh_interval: 2s}]\n"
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
			t.Logf("Prometheus: %.2000s", &log)
		}
	})
	p.api = "http://" + address + "/api/v1/"
	return p
}

// scrape sets the nodes that Prometheus scrapes, and waits until it has reached them all.
func (p *prometheus) scrape(nodes []*instance) {
	p.t.Helper()
	var addresses []string
	for _, n := range nodes {
		addresses = append(addresses, n.listen.API)
	}
	text, err := json.Marshal([]map[string][]string{{"targets": addresses}})
	if err == nil {
		err = errors.Join(os.WriteFile(p.targets+".new", text, 0o600), os.Rename(p.targets+".new", p.targets)) // Prometheus must not read half a file.
	}
	if err != nil {
		p.t.Fatal(err)
	}
	p.until(func() error {
		var all struct{ ActiveTargets []struct{ Health string } }
		err := p.get("targets", &all)
		if err == nil && (len(all.ActiveTargets) != len(nodes) || slices.ContainsFunc(all.ActiveTargets, func(t struct{ Health string }) bool { return t.Health != "up" })) {
			err = fmt.Errorf("the targets are %v, want %d that are up", all.ActiveTargets, len(nodes))
		}
		return err
	})
}

func (p *prometheus) until(holds func() error) {
	p.t.Helper()
	for end := time.Now().Add(watchTimeout); ; time.Sleep(watchPause) {
		err := holds()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			p.t.Fatal(err)
		}
	}
}

// get asks Prometheus' API.
func (p *prometheus) get(path string, data any) error {
	req, err := http.NewRequestWithContext(p.ctx, http.MethodGet, p.api+path, nil)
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

// firing lists the alerts that fire.
func (p *prometheus) firing() (names []string, err error) {
	var all struct {
		Alerts []struct {
			State  string
			Labels map[string]string
		}
	}
	err = p.get("alerts", &all)
	for _, a := range all.Alerts {
		if a.State == "firing" {
			names = append(names, a.Labels["alertname"])
		}
	}
	return names, err
}

// raises waits until none of the alerts fires, runs their cause, and waits until each of them has fired.
func (p *prometheus) raises(cause func(), names ...string) {
	p.t.Helper()
	p.until(func() error {
		now, err := p.firing()
		if err == nil && slices.ContainsFunc(names, func(name string) bool { return slices.Contains(now, name) }) {
			err = fmt.Errorf("%v fire before the cause of %v", now, names)
		}
		return err
	})
	began := time.Now()
	cause()
	p.until(func() error {
		for _, name := range names {
			fired, err := p.queryRange(`ALERTS{alertstate="firing",alertname="`+name+`"}`, began)
			if err != nil || len(fired) == 0 {
				return fmt.Errorf("%s has not fired (error: %v)", name, err)
			}
			p.caused[name] = true
		}
		return nil
	})
}

// cleared waits until no alert fires.
func (p *prometheus) cleared() {
	p.t.Helper()
	p.until(func() error {
		now, err := p.firing()
		if err == nil && len(now) > 0 {
			err = fmt.Errorf("%v still fire", now)
		}
		return err
	})
}
