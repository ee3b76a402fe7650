package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/prover/platform/testenv"
)

// deployed returns a value of a YAML file below deploy as text, or "" if no document has it. In
// the dotted path, an element of a list is chosen by its name or its index.
func deployed(t *testing.T, file, path string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(deployDir, file))
	if err != nil {
		t.Fatal(err)
	}
	for in := yaml.NewDecoder(bytes.NewReader(b)); ; {
		var value any
		if err := in.Decode(&value); errors.Is(err, io.EOF) {
			return ""
		} else if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		for key := range strings.SplitSeq(path, ".") {
			value = element(value, key)
		}
		if value != nil {
			return fmt.Sprint(value)
		}
	}
}

func element(value any, key string) any {
	if list, ok := value.([]any); ok {
		for i, e := range list {
			if key == strconv.Itoa(i) || element(e, "name") == key {
				return e
			}
		}
	}
	fields, _ := value.(map[string]any)
	return fields[key]
}

// The settings on which restarts, rollouts and autoscaling depend. 'make gate-kubernetes' shows
// their effect on a real control plane.
func TestManifestsSurviveOperation(t *testing.T) {
	const pod, metric = "spec.template.spec.", "spec.metrics.0.external."
	cluster := deployed(t, "kubernetes/voters.yaml", pod+"containers.node.env.RPP_CLUSTER.value")
	namespace := deployed(t, "kubernetes/kustomization.yaml", "namespace")
	for _, c := range []struct{ file, path, want string }{
		{"voters.yaml", "spec.podManagementPolicy", "Parallel"},
		{"voters.yaml", pod + "containers.node.env.RPP_ADVERTISE.value", "$(POD).rpp-voter." + namespace + ".svc.cluster.local"},
		{"workers.yaml", "spec.replicas", ""},
		{"workers.yaml", pod + "containers.node.command.2", "--drain-timeout=61m"},
		{"../kubernetes-gpu/workers.yaml", pod + "containers.node.command.2", "--drain-timeout=61m"},
		{"workers.yaml", pod + "containers.node.ports.api.containerPort", "7400"},
		{"workers.yaml", pod + "containers.node.env.RPP_TOKEN_FILE.value", "/tokens/worker"},
		{"workers.yaml", pod + "containers.node.volumeMounts.joiner", ""},
		{"workers.yaml", pod + "volumes.joiner.secret.optional", "true"},
		{"workers.yaml", pod + "volumes.tokens.secret.optional", "true"},
		{"autoscaling.yaml", metric + "metric.name", "rpp_cluster_waiting_work_seconds"},
		{"autoscaling.yaml", metric + "target.type", "AverageValue"},
		{"kustomization.yaml", "images.rpp-node.newTag", buildinfo.Version},
		{"monitoring/kustomization.yaml", "images", deployed(t, "kubernetes/kustomization.yaml", "images")},
		{"backup/kustomization.yaml", "images", deployed(t, "kubernetes/kustomization.yaml", "images")},
		{"backup/kustomization.yaml", "namespace", namespace},
		{"backup-files/kustomization.yaml", "images", deployed(t, "kubernetes/kustomization.yaml", "images")},
		{"backup-files/kustomization.yaml", "namespace", namespace},
		{"recover/kustomization.yaml", "images", deployed(t, "kubernetes/kustomization.yaml", "images")},
		{"recover/kustomization.yaml", "namespace", namespace},
		{"recover/job.yaml", pod + "hostname", deployed(t, "kubernetes/voters.yaml", pod+"containers.node.env.RPP_FOUNDER.value")},
		{"recover/job.yaml", pod + "containers.recover.env.RPP_ADVERTISE.value", "rpp-voter-0.rpp-voter." + namespace + ".svc.cluster.local"},
		{"recover/volume.yaml", "spec", deployed(t, "kubernetes/voters.yaml", "spec.volumeClaimTemplates.0.spec")},
		{"voters.yaml", pod + "topologySpreadConstraints.0.topologyKey", "topology.kubernetes.io/zone"},
		{"monitoring/keda.yaml", "spec.triggers.0.metadata.query", deployed(t, "kubernetes/monitoring/adapter-rules.yml", "externalRules.0.metricsQuery")},
		{"backup/backup.yaml", "spec.jobTemplate." + pod + "containers.0.resources.requests.memory", "1280Mi"},
		{"backup-files/pod.yaml", "spec.containers.files.resources.requests.memory", "1792Mi"},
		{"recover/job.yaml", pod + "containers.recover.resources.requests.memory", "2Gi"},
		{"backup/backup.yaml", "spec.concurrencyPolicy", "Forbid"},
		{"monitoring/prometheus.yml", "scrape_configs.0.tls_config.server_name", cluster + ".rpp.internal"},
	} {
		if got := deployed(t, "kubernetes/"+c.file, c.path); got != c.want {
			t.Errorf("%s: %s is %q, want %q", c.file, c.path, got, c.want)
		}
	}
}

// The adapter's query asks for the busy workers, and at most one more for each waiting job, but at least for the
// needed workers. Both figures may be missing. The lack of one worker is never within the autoscaler's tolerance.
func TestAutoscalingQuery(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		testenv.SkipMissing(t, "promtool is not installed")
	}
	query := deployed(t, "kubernetes/monitoring/adapter-rules.yml", "externalRules.0.metricsQuery")
	target := deployed(t, "kubernetes/autoscaling.yaml", "spec.metrics.0.external.target.averageValue")
	// In minute m, m+1 workers run, and one more is needed. Kubernetes acts only on a ratio above 1.1.
	exceedsTolerance := fmt.Sprintf("min_over_time(((%s) / %s / (time() / 60 + 1) > bool 1.1)[1024m:1m])", query, target)
	test := filepath.Join(t.TempDir(), "test.yml")
	text := fmt.Sprintf(`
tests:
  - interval: 1m
    input_series:
      - {series: 'rpp_cluster_waiting_work_seconds{job="rpp",instance="leader"}', values: 40 600 0 869 0 0}
      - {series: 'rpp_cluster_waiting_work_seconds{job="rpp",instance="other"}', values: 0 0 0 0 0 0}
      - {series: 'rpp_cluster_queue_jobs{job="rpp",class="state"}', values: 100 1 0 1 0 1}
      - {series: 'rpp_cluster_busy_workers{job="rpp",instance="leader"}', values: _ _ _ 3 3 1}
      - {series: 'rpp_cluster_needed_workers{job="rpp",instance="leader"}', values: _ _ _ 3 3 5}
    promql_expr_test:
      - {expr: '%[1]s', eval_time: 0m, exp_samples: [{value: 40}]}
      - {expr: '%[1]s', eval_time: 1m, exp_samples: [{value: %[2]s}]}
      - {expr: '%[1]s', eval_time: 2m, exp_samples: [{value: 0}]}
      - {expr: '(%[1]s) / %[2]s', eval_time: 3m, exp_samples: [{value: 4}]}
      - {expr: '(%[1]s) / %[2]s', eval_time: 4m, exp_samples: [{value: 3}]}
      - {expr: '(%[1]s) / %[2]s', eval_time: 5m, exp_samples: [{value: 5}]}
  - interval: 1m
    input_series:
      - {series: 'rpp_cluster_waiting_work_seconds{job="rpp"}', values: 0.1x1023}
      - {series: 'rpp_cluster_queue_jobs{job="rpp"}', values: 1x1023}
      - {series: 'rpp_cluster_busy_workers{job="rpp"}', values: 1+1x1023}
    promql_expr_test:
      - {expr: '%[3]s', eval_time: 1023m, exp_samples: [{value: 1}]}
  - interval: 1m
    input_series:
      - {series: 'rpp_cluster_waiting_work_seconds{job="rpp"}', values: 0x1023}
      - {series: 'rpp_cluster_queue_jobs{job="rpp"}', values: 0x1023}
      - {series: 'rpp_cluster_needed_workers{job="rpp"}', values: 2+1x1023}
    promql_expr_test:
      - {expr: '%[3]s', eval_time: 1023m, exp_samples: [{value: 1}]}
`, query, target, exceedsTolerance)
	if err := os.WriteFile(test, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("promtool", "test", "rules", test).CombinedOutput(); err != nil {
		t.Errorf("promtool: %v\n%s", err, out)
	}
}
