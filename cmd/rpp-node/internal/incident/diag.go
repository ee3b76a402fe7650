package incident

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"connectrpc.com/connect"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/health"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// DiagCmd is 'rpp-node diag', the group of commands that diagnose performance problems.
type DiagCmd struct {
	Latency diagLatencyCmd `cmd:"" help:"Find out why proofs are slow: check keys, witness sizes, disks, GPUs and device speeds."`
}

type diagLatencyCmd struct{ remote.Flags }

func (c *diagLatencyCmd) Help() string {
	return "The command queries every voter. It prints its findings first, starting with the most likely cause: " +
		"health problems of the cluster (such as missing workers or a full disk), then keys that had to be " +
		"reloaded, devices that are slower than the others, and witnesses that have grown.\n\nExample:\n  rpp-node" +
		" diag latency --data a"
}

// latencyReport is what the command prints.
type latencyReport struct {
	Findings []string        `json:"findings"`
	Families []familyLatency `json:"families"`
	Nodes    []nodeLatency   `json:"nodes"`
	Devices  []deviceLatency `json:"devices"`
}

// familyLatency is of the latest released jobs of a family.
type familyLatency struct {
	Family       string  `json:"family"`
	Jobs         int     `json:"jobs"`
	P50          float64 `json:"p50_ms"` // from acceptance to release
	P95          float64 `json:"p95_ms"`
	WitnessBytes uint64  `json:"witness_bytes"`        // mean of the newer half
	WitnessWas   uint64  `json:"witness_bytes_before"` // mean of the older half
}

type nodeLatency struct {
	Node      string  `json:"node"`
	Hits      float64 `json:"key_hits"`
	Misses    float64 `json:"key_misses"`
	Evictions float64 `json:"key_evictions"`
	Free      float64 `json:"disk_free_bytes"`
	Artifacts float64 `json:"artifact_bytes"`
	GPU       string  `json:"gpu"`
	VerifyP95 float64 `json:"verify_p95_ms"`
	Error     string  `json:"error,omitempty"` // it did not answer
}

type deviceLatency struct {
	Device  string  `json:"device"`
	Kind    string  `json:"kind"`
	Queued  uint32  `json:"queued"`
	Running string  `json:"running"`
	Speed   float64 `json:"speed"` // share of the median device's; 0 if it was never measured
}

// stragglerSpeed is the share of the median speed below which a device holds others up.
const stragglerSpeed = 0.5

func (c *diagLatencyCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		r, err := diagnose(ctx, to)
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, r)
		}
		return r.print(e)
	})
}

func diagnose(ctx context.Context, to *caller.Caller) (*latencyReport, error) {
	s, err := remote.ClusterStatus(ctx, to)
	if err != nil {
		return nil, err
	}
	jobs, err := to.Jobs.List(ctx, connect.NewRequest(&rppv1.ListRequest{State: rppv1.JobState_JOB_STATE_RELEASED, Limit: 1000}))
	if err != nil {
		return nil, err
	}
	r := &latencyReport{Findings: append([]string{}, s.Reasons...), Families: familiesOf(jobs.Msg.Jobs), Nodes: []nodeLatency{}, Devices: devicesOf(s.Members)}
	for _, m := range s.Members {
		if m.Role == "voter" {
			r.Nodes = append(r.Nodes, nodeOf(ctx, to, m))
		}
	}
	r.find()
	return r, nil
}

// familiesOf groups jobs, which come newest first.
func familiesOf(jobs []*rppv1.Job) []familyLatency {
	took, witness := map[string][]float64{}, map[string][]uint64{}
	for _, j := range jobs {
		f := j.Spec.GetFamily()
		took[f] = append(took[f], float64(j.FinishedMs-j.AcceptedMs))
		witness[f] = append(witness[f], j.WitnessBytes)
	}
	list := []familyLatency{}
	for _, f := range slices.Sorted(maps.Keys(took)) {
		q, w := output.QuantilesOf(took[f]), witness[f]
		newer := (len(w) + 1) / 2
		list = append(list, familyLatency{
			Family: f, Jobs: len(w), P50: q.P50, P95: q.P95,
			WitnessBytes: mean(w[:newer]), WitnessWas: mean(w[newer:]),
		})
	}
	return list
}

func mean(list []uint64) (m uint64) {
	for _, v := range list {
		m += v
	}
	return m / uint64(max(1, len(list)))
}

// devicesOf compares devices by the families that several were measured with.
func devicesOf(members []*rppv1.Member) []deviceLatency {
	rates := map[string][]float64{}
	for _, m := range members {
		for _, d := range m.Devices {
			for family, rate := range d.Rates {
				rates[family] = append(rates[family], rate)
			}
		}
	}
	for _, list := range rates {
		slices.Sort(list)
	}
	out := []deviceLatency{}
	for _, m := range members {
		for _, d := range m.Devices {
			l := deviceLatency{Device: d.Name, Kind: d.Kind, Queued: d.Queued}
			if len(d.Running) > 0 {
				l.Running = fmt.Sprintf("%.8x", d.Running)
			}
			for _, family := range slices.Sorted(maps.Keys(d.Rates)) {
				if median := rates[family][len(rates[family])/2]; median > 0 {
					l.Speed += d.Rates[family] / median / float64(len(d.Rates))
				}
			}
			out = append(out, l)
		}
	}
	slices.SortStableFunc(out, func(a, b deviceLatency) int { return cmp.Compare(a.Speed, b.Speed) })
	return out
}

// nodeOf asks a voter for its metrics and its own view of itself.
func nodeOf(ctx context.Context, to *caller.Caller, m *rppv1.Member) nodeLatency {
	n := nodeLatency{Node: m.Name}
	text, err := to.Page(ctx, m.ApiAddress, "/metrics")
	if err != nil {
		n.Error = err.Error()
		return n
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	all, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		n.Error = err.Error()
		return n
	}
	for name, to := range map[string]*float64{
		"rpp_runtime_proof_cache_hits_total": &n.Hits, "rpp_runtime_proof_cache_misses_total": &n.Misses,
		"rpp_runtime_proof_cache_evictions_total": &n.Evictions, "rpp_cluster_disk_free_bytes": &n.Free, "rpp_cluster_artifact_bytes": &n.Artifacts,
	} {
		*to = total(all[name])
	}
	page, err := to.Page(ctx, m.ApiAddress, "/status/node")
	var s struct {
		Backend map[string]health.Backend `json:"backend_health"`
	}
	if err == nil {
		err = json.Unmarshal(page, &s)
	}
	if err != nil {
		n.Error = err.Error()
		return n
	}
	b := s.Backend["plonky3"]
	n.VerifyP95, n.GPU = b.VerifierSLA.Latency, "used"
	if !b.GPU.Enabled {
		n.GPU = "off: " + b.GPU.Reason
	}
	return n
}

func total(f *dto.MetricFamily) (t float64) {
	for _, m := range f.GetMetric() {
		t += m.GetCounter().GetValue() + m.GetGauge().GetValue()
	}
	return t
}

// find adds what stands out, after the problems of the cluster's health, which explain more.
func (r *latencyReport) find() {
	add := func(format string, args ...any) { r.Findings = append(r.Findings, fmt.Sprintf(format, args...)) }
	for _, n := range r.Nodes {
		switch {
		case n.Error != "":
			add("%s does not answer: %s", n.Node, n.Error)
		case n.Evictions > 0:
			add("%s has evicted keys from memory %.0f times: raise store.key_cache, or preload the keys again", n.Node, n.Evictions)
		}
	}
	for _, d := range r.Devices {
		if d.Speed > 0 && d.Speed < stragglerSpeed {
			add("%s runs at %.0f %% of the median speed: check what else is running on its machine, or drain it", d.Device, 100*d.Speed)
		}
	}
	for _, f := range r.Families {
		if f.WitnessWas > 0 && f.WitnessBytes > f.WitnessWas*3/2 {
			add("witnesses of %s have grown from %d to %d bytes", f.Family, f.WitnessWas, f.WitnessBytes)
		}
	}
}

func (r *latencyReport) print(e *cli.Env) error {
	for _, f := range r.Findings {
		fmt.Fprintln(e.Out, f)
	}
	if len(r.Findings) == 0 {
		fmt.Fprintln(e.Out, "no likely cause was found")
	}
	fmt.Fprintln(e.Out)
	t := output.NewTable(e.Out, "FAMILY", "JOBS", "P50 MS", "P95 MS", "WITNESS", "BEFORE")
	for _, f := range r.Families {
		t.Row(f.Family, fmt.Sprint(f.Jobs), fmt.Sprintf("%.0f", f.P50), fmt.Sprintf("%.0f", f.P95), fmt.Sprint(f.WitnessBytes), fmt.Sprint(f.WitnessWas))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	fmt.Fprintln(e.Out)
	t = output.NewTable(e.Out, "NODE", "KEY HITS", "MISSES", "DROPPED", "DISK FREE MIB", "STORED MIB", "VERIFY P95 MS", "GPU")
	for _, n := range r.Nodes {
		t.Row(n.Node, fmt.Sprint(n.Hits), fmt.Sprint(n.Misses), fmt.Sprint(n.Evictions), fmt.Sprintf("%.0f", n.Free/(1<<20)),
			fmt.Sprintf("%.0f", n.Artifacts/(1<<20)), fmt.Sprintf("%.1f", n.VerifyP95), n.GPU)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	fmt.Fprintln(e.Out)
	t = output.NewTable(e.Out, "DEVICE", "KIND", "QUEUED", "RUNNING", "SPEED")
	for _, d := range r.Devices {
		speed := ""
		if d.Speed > 0 {
			speed = fmt.Sprintf("%.0f %%", 100*d.Speed)
		}
		t.Row(d.Device, d.Kind, fmt.Sprint(d.Queued), d.Running, speed)
	}
	return t.Flush()
}
