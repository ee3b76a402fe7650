package offline

import (
	"fmt"
	"io"
	"math"
	"time"

	"rpp-node/cluster/state/jobplan"
	"rpp-node/cmd/rpp-node/internal/callercost"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/engine"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/scheduler/costmodel"
)

// inspectedSplit says how a cluster would divide an attached job among equal workers.
type inspectedSplit struct {
	Blocks    int     `json:"blocks"`
	Repeated  float64 `json:"repeated"`
	BytesOf4  int64   `json:"memory_bytes_with_4_workers"`
	BytesOf16 int64   `json:"memory_bytes_with_16_workers"`
}

// inspectedCluster says what a cluster needs for an attached job, or why it would refuse the job.
type inspectedCluster struct {
	Refusal     string  `json:"refusal,omitempty"`
	Cells       uint64  `json:"cells,omitempty"`
	CPUSeconds  float64 `json:"cpu_seconds,omitempty"` // of one AVX2 core
	MemoryBytes int64   `json:"memory_bytes,omitempty"`
	FrugalBytes int64   `json:"frugal_memory_bytes,omitempty"`
	// Plans are the ways in which a worker proves the job, in the order in which the scheduler tries them.
	Plans []inspectedPlan `json:"plans,omitempty"`

	job *registered.Job // nil with a refusal
}

// inspectedPlan is a engine.ClusterPlan for a number of threads.
type inspectedPlan struct {
	Key         string `json:"key"`
	Mode        string `json:"mode"`
	MemoryBytes int64  `json:"memory_bytes"`
	BlockBytes  int64  `json:"memory_bytes_per_block,omitempty"` // of a split
	GPUBytes    int64  `json:"gpu_memory_bytes,omitempty"`
}

// inspectCluster makes the predictions of a cluster's leader, for devices with so many threads.
func inspectCluster(s custom.Circuit, st custom.Statement, threads int) (inspectedCluster, *inspectedSplit) {
	job, err := s.Estimate(st.Encode())
	if err != nil {
		return inspectedCluster{Refusal: err.Error()}, nil
	}
	plans := s.ClusterPlans(st.LogHeights(), job.Record())
	return inspectedCluster{
		Cells: job.Cost.Cells, CPUSeconds: float64(job.Cost.Cells) * engine.CellCost / 1e9,
		MemoryBytes: plans[0].BytesWith(threads), FrugalBytes: engine.LeastBytes(plans, threads), Plans: inspectPlans(plans, threads), job: &job,
	}, inspectSplit(job, plans, threads)
}

func inspectPlans(plans []engine.ClusterPlan, threads int) (list []inspectedPlan) {
	for i := range plans {
		p := &plans[i]
		list = append(list, inspectedPlan{
			Key: p.Key.Name(), Mode: p.Mode.Bits().String(), MemoryBytes: p.BytesWith(threads), BlockBytes: p.BlockBytes, GPUBytes: p.GPUBytes,
		})
	}
	return list
}

func (c inspectedCluster) String() string {
	if c.Refusal != "" {
		return "A cluster would refuse the job: " + plaintext.Screen(c.Refusal, output.MaxMessageBytes)
	}
	return fmt.Sprintf("On a cluster: about %s of CPU time; a single worker needs %s",
		twoDigits(time.Duration(c.CPUSeconds*float64(time.Second))), describeMemory(c.MemoryBytes, c.FrugalBytes))
}

// inspectSplit returns nil if a cluster would keep the job whole.
func inspectSplit(job registered.Job, plans []engine.ClusterPlan, threads int) *inspectedSplit {
	h := jobplan.SchedulerSplitProfile(jobplan.SplitProfileOf(job.Split))
	if !h.Valid() {
		return nil
	}
	each := func(workers int) int64 {
		least := uint64(math.MaxInt64)
		for _, p := range jobplan.SchedulerPlans(plans) {
			if p.Use == costmodel.AsMember {
				least = min(least, p.MemberSplitProfile(h, threads).ParticipantBytesOf(h.EvenCut(workers), 1))
			}
		}
		return int64(least)
	}
	return &inspectedSplit{Blocks: h.Blocks, Repeated: h.Repeated, BytesOf4: each(4), BytesOf16: each(16)}
}

// inspectedCaller says what a proof costs a Rust program on this machine. All figures are predictions.
type inspectedCaller []callercost.Figures

// inspectCaller predicts the figures for the program's own engine, and for one worker like this machine. It returns nil
// for a job beyond a cluster's limits, whose work is not counted.
func inspectCaller(s custom.Circuit, st custom.Statement, r *inspection) inspectedCaller {
	if r.Cluster.job == nil {
		return nil
	}
	c, m := callercost.Of(s, st, *r.Cluster.job), callercost.Machine{Threads: r.Threads, ProofMS: r.ExpectedMS}
	return append(c.Locally(m, r.ExpectedBytes), c.OnCluster(m, callercost.Cluster{Workers: 1, LatencyMS: r.ExpectedMS})...)
}

func (list inspectedCaller) print(w io.Writer) error {
	if len(list) == 0 {
		return nil
	}
	fmt.Fprintln(w, "\nPredicted for a Rust program and its engine, from the call to the verified proof, without the network:")
	describe := func(p callercost.Proof) string {
		memory := fmt.Sprintf("%d MiB", engine.Mebibytes(p.MemoryBytes))
		if p.MS == 0 {
			return memory
		}
		return fmt.Sprintf("%s, %s", twoDigits(time.Duration(p.MS*float64(time.Millisecond))), memory)
	}
	table := output.NewTable(w, "PROVER", "SET-UP", "FIRST PROOF", "LATER PROOF")
	for _, f := range list {
		prover := "this machine"
		if f.Workers > 0 {
			prover = "one such worker"
		}
		table.Row(prover, f.SetUp.Label(), describe(f.First), describe(f.Later))
	}
	return table.Flush()
}
