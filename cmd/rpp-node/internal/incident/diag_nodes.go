package incident

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

const (
	// answerTimeout is how long a node may take to report, or make no progress with a page. Nodes report every two seconds.
	answerTimeout = 5 * time.Second
	// reportPause is the time between two checks for new reports.
	reportPause = 250 * time.Millisecond
)

// nodeLatency has the figures of one node. The counts of keys are those of the node's devices if it has devices,
// and otherwise those of its own cache.
type nodeLatency struct {
	Node      string  `json:"node"`
	Role      string  `json:"role"`
	Devices   int     `json:"devices"`
	Hits      float64 `json:"key_hits"`
	Misses    float64 `json:"key_misses"`
	Loads     float64 `json:"key_loads"` // by devices, for jobs and for preloading
	Evictions float64 `json:"key_evictions"`
	// RecentEvictions omits the evictions that a preload has followed.
	RecentEvictions float64 `json:"recent_key_evictions"`
	Free            float64 `json:"disk_free_bytes"`
	Artifacts       float64 `json:"artifact_bytes"`
	GPU             string  `json:"gpu"`
	VerifyP95       float64 `json:"verify_p95_ms"`   // 0 if the node has verified nothing recently
	LoadPerCore     float64 `json:"load_per_core"`   // the machine's load average; 0 if it is unknown
	ProofCores      float64 `json:"proof_cores"`     // CPU time divided by wall time of the latest proofs; 0 if it is unknown
	Error           string  `json:"error,omitempty"` // why the figures are unknown

	silent bool // The figures are unknown because the node did not answer.
}

func (n nodeLatency) evictionsSince() string {
	if n.Devices > 0 {
		return "since its start or the latest preload"
	}
	return "since its start"
}

func proves(m *rppv1.Member) bool {
	return m.Liveness != "left" && (m.Role == "worker" || len(m.Devices) > 0)
}

// awaitReports returns the first status in which every running node with devices has reported since the time asked,
// or the last status after the timeout. The reports also come from workers that accept no connections.
func awaitReports(ctx context.Context, to *caller.Caller, timeout time.Duration) (s *rppv1.StatusResponse, asked int64, err error) {
	due := func(m *rppv1.Member) bool { return proves(m) && m.Liveness != "dead" && m.Prover.GetAtMs() < asked }
	for end := time.Now().Add(timeout); ; time.Sleep(reportPause) {
		if s, err = remote.ClusterStatus(ctx, to); err != nil {
			return nil, 0, err
		}
		if asked == 0 {
			asked = s.NowMs
		}
		if len(s.Unknown) == 0 && !slices.ContainsFunc(s.Members, due) || time.Now().After(end) {
			return s, asked, nil
		}
	}
}

// nodesOf returns the figures of the voters and of the nodes with devices.
func nodesOf(ctx context.Context, to *caller.Caller, s *rppv1.StatusResponse, asked int64) []nodeLatency {
	ctx = api.WithStallLimit(ctx, api.StallLimit{After: remote.Stretched(answerTimeout)})
	members := slices.DeleteFunc(slices.Clone(s.Members), func(m *rppv1.Member) bool { return m.Role != "voter" && !proves(m) })
	list := make([]nodeLatency, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		n := &list[i]
		*n = nodeLatency{Node: m.Name, Role: m.Role, Devices: len(m.Devices)}
		asking.Go(func() {
			if m.Role == "voter" {
				if err := n.askVoter(ctx, to, m.ApiAddress); err != nil {
					n.Error, n.silent = err.Error(), true
					return
				}
			}
			if proves(m) {
				n.readReport(s, m, asked)
			}
		})
	}
	asking.Wait()
	return list
}

// readReport takes the figures of a node's devices from its report to the leader.
func (n *nodeLatency) readReport(s *rppv1.StatusResponse, m *rppv1.Member, asked int64) {
	p := m.Prover
	switch {
	case len(s.Unknown) > 0:
		n.Error = s.Unknown[health.FieldMembers]
	case p == nil && m.Liveness == "alive":
		n.Error = "it has not reported to this leader"
	case p.GetAtMs() < asked:
		n.Error, n.silent = "it has sent no new report to the leader", true
	}
	if n.Error != "" {
		return
	}
	n.Hits, n.Misses, n.Loads = float64(p.KeyHits), float64(p.KeyMisses), float64(p.KeyLoads)
	n.Evictions, n.RecentEvictions = float64(p.KeyEvictions), float64(p.RecentKeyEvictions)
	n.LoadPerCore, n.ProofCores = p.LoadPerCore, p.ProofCores
	n.Free, n.Artifacts = float64(m.DiskFreeBytes), float64(p.ArtifactBytes)
	switch {
	case len(p.Gpus) == 0:
		n.GPU = "off: " + p.GpuReason
	case p.GpuReason == "":
		n.GPU = "used"
	default:
		n.GPU = fmt.Sprintf("used: only %s; %s", strings.Join(p.Gpus, ", "), p.GpuReason)
	}
}

// askVoter reads a voter's metrics and its status page.
func (n *nodeLatency) askVoter(ctx context.Context, to *caller.Caller, address string) error {
	text, err := to.Page(ctx, address, "/metrics")
	if err != nil {
		return err
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	all, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return err
	}
	for name, to := range map[string]*float64{
		"rpp_runtime_proof_cache_hits_total": &n.Hits, "rpp_runtime_proof_cache_misses_total": &n.Misses,
		"rpp_runtime_proof_cache_evictions_total": &n.Evictions, "rpp_cluster_disk_free_bytes": &n.Free, "rpp_cluster_artifact_bytes": &n.Artifacts,
		"rpp_cluster_machine_load_ratio": &n.LoadPerCore,
	} {
		*to = total(all[name])
	}
	page, err := to.Page(ctx, address, "/status/node")
	if err != nil {
		return err
	}
	var s health.NodeStatus
	if err := json.Unmarshal(page, &s); err != nil {
		return err
	}
	b := s.Backend["plonky3"]
	n.RecentEvictions, n.VerifyP95, n.GPU = n.Evictions, b.VerifierSLA.Latency, "used"
	if !b.GPU.Enabled {
		n.GPU = "off: " + b.GPU.Reason
	}
	return nil
}

func total(f *dto.MetricFamily) (t float64) {
	for _, m := range f.GetMetric() {
		t += m.GetCounter().GetValue() + m.GetGauge().GetValue()
	}
	return t
}

func printNodes(w io.Writer, nodes []nodeLatency) error {
	t := output.NewTable(w, "NODE", "ROLE", "KEY HITS", "MISSES", "EVICTED", "DISK FREE MIB", "STORED MIB", "VERIFY P95 MS", "LOAD/CORE", "CORES/PROOF", "GPU")
	whole := func(x float64) string { return fmt.Sprintf("%.0f", x) }
	for _, n := range nodes {
		const unknown = "unknown"
		if n.Error != "" {
			t.Row(n.Node, n.Role, unknown, unknown, unknown, unknown, unknown, unknown, unknown, unknown, unknown)
			continue
		}
		free, verify, gpu := unknown, "", ""
		if n.Free > 0 {
			free = whole(n.Free / (1 << 20))
		}
		if n.VerifyP95 > 0 {
			verify = fmt.Sprintf("%.1f", n.VerifyP95)
		}
		if n.Devices > 0 {
			gpu = n.GPU
		}
		t.Row(n.Node, n.Role, whole(n.Hits), whole(n.Misses), whole(n.Evictions), free, whole(n.Artifacts/(1<<20)), verify, ifKnown(n.LoadPerCore), ifKnown(n.ProofCores), gpu)
	}
	return t.Flush()
}

// ifKnown writes a figure for which 0 means that it is unknown.
func ifKnown(x float64) string {
	if x == 0 {
		return ""
	}
	return fmt.Sprintf("%.2f", x)
}

const (
	// starvedCores is the CPU use below which a proof has waited for a core. Even a proof on one thread would use a whole core.
	starvedCores = 0.7
	// overloadedLoad is the load for each core above which processes wait longer than they run.
	overloadedLoad = 2
)

// cpuShortage describes a node that gets too little CPU time. It is empty for any other node.
func (n nodeLatency) cpuShortage() string {
	var signs []string
	if n.ProofCores > 0 && n.ProofCores < starvedCores {
		signs = append(signs, fmt.Sprintf("its latest proofs got only %.0f %% of one core", 100*n.ProofCores))
	}
	if n.LoadPerCore > overloadedLoad {
		signs = append(signs, fmt.Sprintf("its machine has a load of %.1f for each core", n.LoadPerCore))
	}
	if len(signs) == 0 {
		return ""
	}
	return fmt.Sprintf("%s is short of CPU time: %s; check what else is running on that machine, and the node's CPU quota", n.Node, strings.Join(signs, ", and "))
}
