package incident

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/state/keys"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/definition/spec"
	"rpp-node/scheduler"
)

// DiagCmd is 'rpp-node diag', the group of commands that diagnose performance problems.
type DiagCmd struct {
	Latency diagLatencyCmd `cmd:"" help:"Find out why proofs are slow: check CPU load, keys, witness sizes, disks, GPUs and device speeds."`
	Profile diagProfileCmd `cmd:"" help:"Fetch a CPU or heap profile of a node or a device."`
}

type diagLatencyCmd struct{ remote.Flags }

func (c *diagLatencyCmd) Help() string {
	return "The command queries every voter, and waits for a new report from every node that has devices. It prints its findings first, starting with the most likely cause: " +
		"health problems of the cluster (such as missing workers or a full disk), then nodes that did not " +
		"answer, nodes that are short of CPU time, keys that were evicted or do not fit, devices that are slower than the others, and witnesses that " +
		"have grown within one variant.\n\nExample:\n  rpp-node" +
		" diag latency --data a"
}

// latencyReport is what the command prints.
type latencyReport struct {
	Findings []string        `json:"findings"`
	Families []familyLatency `json:"families"`
	Variants []familyLatency `json:"variants"`
	Nodes    []nodeLatency   `json:"nodes"`
	Devices  []deviceLatency `json:"devices"`
}

// familyLatency is of the latest released jobs of a family, or of one of its variants.
type familyLatency struct {
	Family       string  `json:"family"`
	Variant      string  `json:"variant,omitempty"` // for a registered circuit, the beginning of its fingerprint
	Name         string  `json:"name,omitempty"`    // of a registered circuit
	Jobs         int     `json:"jobs"`
	P50          float64 `json:"p50_ms"` // from acceptance to release
	P95          float64 `json:"p95_ms"`
	WitnessBytes uint64  `json:"witness_bytes"`        // mean of the newer half
	WitnessWas   uint64  `json:"witness_bytes_before"` // mean of the older half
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
		first, err := remote.ClusterStatus(ctx, to)
		if err != nil {
			return err
		}
		if len(first.Unknown) > 0 { // The next call waits for a leader. If none comes, this is the whole diagnosis.
			for _, reason := range first.Reasons {
				_ = output.Line(e.Err, 0, "note: %s", reason)
			}
		}
		r, err := diagnose(ctx, to, min(remote.Stretched(answerTimeout), c.Timeout/2))
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, r)
		}
		return r.print(e)
	})
}

func diagnose(ctx context.Context, to *caller.Caller, timeout time.Duration) (*latencyReport, error) {
	jobs, err := to.Jobs.List(ctx, &rppv1.ListRequest{State: rppv1.JobState_JOB_STATE_RELEASED, Limit: 1000})
	if err != nil {
		return nil, err
	}
	s, asked, err := awaitReports(ctx, to, timeout)
	if err != nil {
		return nil, err
	}
	r := &latencyReport{
		Findings: append([]string{}, s.Reasons...), Families: familiesOf(jobs.Jobs), Variants: variantsOf(jobs.Jobs),
		Nodes: nodesOf(ctx, to, s, asked), Devices: devicesOf(s.Members),
	}
	r.find(s.Keys)
	return r, nil
}

// familiesOf groups jobs, which come newest first, by their family.
func familiesOf(jobs []*rppv1.Job) []familyLatency {
	return groupJobs(jobs, func(*rppv1.Job) string { return "" })
}

// variantsOf groups jobs by their variant or registered circuit. Only within such a group are witnesses comparable.
func variantsOf(jobs []*rppv1.Job) []familyLatency {
	return groupJobs(jobs, func(j *rppv1.Job) string {
		if j.Spec.GetFamily() == spec.Registered {
			return output.ShortHex(j.Spec.GetKeyFingerprint())
		}
		return j.Spec.GetVariant()
	})
}

func groupJobs(jobs []*rppv1.Job, variant func(*rppv1.Job) string) []familyLatency {
	type group struct{ family, variant string }
	names := map[group]string{}
	took, witness := map[group][]float64{}, map[group][]uint64{}
	for _, j := range jobs {
		g := group{j.Spec.GetFamily(), variant(j)}
		if g.variant != "" {
			names[g] = cmp.Or(names[g], j.CircuitName)
		}
		took[g] = append(took[g], float64(j.FinishedMs-j.AcceptedMs))
		witness[g] = append(witness[g], j.WitnessBytes)
	}
	list := []familyLatency{}
	for g, w := range witness {
		q, newer := output.QuantilesOf(took[g]), (len(w)+1)/2
		list = append(list, familyLatency{
			Family: g.family, Variant: g.variant, Name: names[g], Jobs: len(w), P50: q.P50, P95: q.P95,
			WitnessBytes: mean(w[:newer]), WitnessWas: mean(w[newer:]),
		})
	}
	slices.SortFunc(list, func(a, b familyLatency) int {
		return cmp.Or(cmp.Compare(a.Family, b.Family), cmp.Compare(a.Variant, b.Variant))
	})
	return list
}

func (f familyLatency) name() string {
	if f.Name != "" {
		return fmt.Sprintf("%s (%.8s)", f.Name, f.Variant)
	}
	return strings.TrimSuffix(f.Family+"/"+f.Variant, "/")
}

func mean(list []uint64) (m uint64) {
	for _, v := range list {
		m += v
	}
	return m / uint64(max(1, len(list)))
}

// devicesOf compares devices by the families that several were measured with. A CPU is not compared with a GPU.
func devicesOf(members []*rppv1.Member) []deviceLatency {
	type peerGroup struct {
		gpu    bool
		family string
	}
	rates := map[peerGroup][]float64{}
	for _, m := range members {
		for _, d := range m.Devices {
			for family, rate := range d.Rates {
				g := peerGroup{scheduler.IsGPU(d.Kind), family}
				rates[g] = append(rates[g], rate)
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
				peers := rates[peerGroup{scheduler.IsGPU(d.Kind), family}]
				if median := peers[len(peers)/2]; median > 0 {
					l.Speed += d.Rates[family] / median / float64(len(d.Rates))
				}
			}
			out = append(out, l)
		}
	}
	slices.SortStableFunc(out, func(a, b deviceLatency) int { return cmp.Compare(a.Speed, b.Speed) })
	return out
}

// find adds what stands out, after the problems of the cluster's health, which explain more.
func (r *latencyReport) find(coverage []*rppv1.KeyCoverage) {
	add := func(format string, args ...any) { r.Findings = append(r.Findings, fmt.Sprintf(format, args...)) }
	for _, n := range r.Nodes {
		if n.silent {
			add("%s does not answer: %s", n.Node, n.Error)
		} else if n.Error != "" {
			add("the figures of %s are unknown: %s", n.Node, n.Error)
		}
	}
	for _, n := range r.Nodes {
		if shortage := n.cpuShortage(); shortage != "" {
			add("%s", shortage)
		}
	}
	for _, g := range keycmd.Gaps(coverage) {
		if g.State == keys.Evicted || g.State == keys.NoCapacity || g.State == keys.LoadFailed {
			add("%s", g)
		}
	}
	for _, n := range r.Nodes {
		if n.RecentEvictions > 0 {
			add("%s has evicted keys from memory %.0f times %s; if this continues, raise store.key_cache", n.Node, n.RecentEvictions, n.evictionsSince())
		}
	}
	for _, d := range r.Devices {
		if d.Speed > 0 && d.Speed < stragglerSpeed {
			add("%s runs at %.0f %% of the median speed: check what else is running on its machine, and drain it if it stays slow", d.Device, 100*d.Speed)
		}
	}
	for _, f := range r.Variants {
		if f.WitnessWas > 0 && f.WitnessBytes > f.WitnessWas*3/2 {
			add("witnesses of %s have grown from %d to %d bytes", f.name(), f.WitnessWas, f.WitnessBytes)
		}
	}
}

func (r *latencyReport) print(e *cli.Env) error {
	for _, f := range r.Findings {
		_ = output.Line(e.Out, 0, "%s", f)
	}
	if len(r.Findings) == 0 {
		fmt.Fprintln(e.Out, "no likely cause was found")
	}
	if len(r.Variants) == 0 {
		fmt.Fprintln(e.Out, "latencies and witness sizes are unknown, because the cluster retains no released job")
	}
	fmt.Fprintln(e.Out)
	t := output.NewTable(e.Out, "VARIANT", "JOBS", "P50 MS", "P95 MS", "WITNESS", "BEFORE")
	for _, f := range r.Variants {
		before := ""
		if f.Jobs > 1 {
			before = fmt.Sprint(f.WitnessWas)
		}
		t.Row(f.name(), fmt.Sprint(f.Jobs), fmt.Sprintf("%.0f", f.P50), fmt.Sprintf("%.0f", f.P95), fmt.Sprint(f.WitnessBytes), before)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	fmt.Fprintln(e.Out)
	if err := printNodes(e.Out, r.Nodes); err != nil {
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
