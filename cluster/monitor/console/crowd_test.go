package console

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/zeebo/blake3"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/circuit"
)

// A simulated cluster, in which each worker ends a job every four seconds. One more worker has stopped.
const crowdWorkers, crowdJobs = 64, 10_000

func jobID(n int64) []byte {
	id := blake3.Sum256(fmt.Append(nil, n))
	return id[:]
}

func crowd(context.Context) (*rppv1.StatusResponse, error) {
	return crowdOf(crowdWorkers, crowdJobs), nil
}

func crowdOf(workers int64, jobs uint32) *rppv1.StatusResponse {
	now := time.Now().UnixMilli()
	rng := rand.New(rand.NewPCG(uint64(now), 0))
	s := &rppv1.StatusResponse{
		Cluster: "example", Leader: "voter-1", Health: "healthy", NowMs: now, CommitIndex: uint64(now),
		Queue:    &rppv1.Queue{Waiting: jobs - uint32(workers), Running: uint32(workers), OldestUnprovenMs: rng.Int64N(9e4)},
		Capacity: &rppv1.Capacity{WindowMs: 9e5, ProofsPerHour: 57e3 + 600*rng.Float64(), MostPerHour: 58e3, Utilisation: 0.98},
		Quorum:   &rppv1.Quorum{Voters: 3, Reachable: 3, MayFail: new(uint32(1))},
	}
	held := map[string]string{}
	for i := range 3 + workers {
		m := &rppv1.Member{Name: fmt.Sprint("voter-", i+1), Role: "voter", Liveness: "alive", Health: "healthy", SeenMs: now, CertificateEndMs: (now/1e8+2)*1e8 + i}
		m.ApiAddress, m.Version, m.DiskFreeBytes = fmt.Sprintf("10.0.0.%d:7400", i+1), "1.0.0", uint64(400e9+i*1e9)
		if at := now + 61*i; i >= 3 {
			m.Name, m.Role = fmt.Sprint("worker-", i-2), "worker"
			m.Devices = []*rppv1.Device{{
				Name: m.Name + "/0", Kind: "cpu-avx512", Threads: 16, MemoryBytes: 56 << 30, Queued: 1,
				Running: jobID(at/4000*100 + i), Load: float64(min(rng.IntN(20), 1)), LeftMs: 4000 - at%4000,
			}}
			m.Machine, m.Prover = &rppv1.Machine{Cores: []byte{0xff, 0xff}}, &rppv1.ProverReport{ResidentBytes: uint64(9e9 + at/4000%7*1e8)}
			// A mean over 900 s moves by a per cent in 9 s at most.
			s.Capacity.Workers = append(s.Capacity.Workers, &rppv1.WorkerCapacity{Name: m.Name, Utilisation: 0.9 + float64((now/1000+i)%90)/900, ProofsPerHour: 900, AnotherPerHour: 900})
			s.Decisions = append(s.Decisions, &rppv1.Decision{
				AtMs: now, Kind: "steal", Job: jobID(i), Device: m.Name + "/0", From: fmt.Sprintf("worker-%d/0", 1+rng.Int64N(workers)), Reason: "of tenant acme",
			})
		}
		s.Members, held[m.Name] = append(s.Members, m), "ready"
	}
	s.Members = append(s.Members, &rppv1.Member{Name: fmt.Sprint("worker-", workers+1), Role: "worker", Liveness: "left", SeenMs: now/36e5*36e5 - 6e5})
	for _, f := range circuit.Families() {
		s.Keys = append(s.Keys, &rppv1.KeyCoverage{Family: f.Name, Nodes: held})
		s.Queue.Classes = append(s.Queue.Classes, &rppv1.ClassQueue{Class: f.Name, Waiting: 1900 + rng.Uint32N(200), WaitP50Ms: 2e4 * rng.Float64(), WaitP95Ms: 3e4})
	}
	return s
}

// crowdList is a page of its jobs. Each changes its state every four seconds. One job has failed.
func crowdList(_ context.Context, req *rppv1.ListRequest) (*rppv1.ListResponse, error) {
	const every = 4000 / crowdWorkers
	newest := time.Now().UnixMilli() / every
	first, _ := strconv.ParseInt(cmp.Or(req.Page, fmt.Sprint(newest)), 10, 64)
	switch req.State {
	case rppv1.JobState_JOB_STATE_QUARANTINED:
		return &rppv1.ListResponse{}, nil
	case rppv1.JobState_JOB_STATE_FAILED:
		j := listedJob(1, "worker-7")
		j.State, j.FinishedMs = req.State, newest*every-4e5
		j.Code, j.Reason = string(fault.CodeDeadline), "the job was not released before its deadline"
		return &rppv1.ListResponse{Jobs: []*rppv1.Job{j}}, nil
	}
	resp := &rppv1.ListResponse{Page: fmt.Sprint(first), NextPage: fmt.Sprint(first - int64(req.Limit))}
	for i := range int64(min(req.Limit, crowdJobs)) {
		n, worker := first-i, cmp.Or(req.Worker, fmt.Sprint("worker-", 1+(first-i)%crowdWorkers))
		j := listedJob(n, worker)
		j.State, j.AcceptedMs = rppv1.JobState(1+(newest-n)/crowdWorkers%4), n*every
		if req.Worker != "" {
			j.State, j.FinishedMs = rppv1.JobState_JOB_STATE_RELEASED, first*every-4000*i
			j.AcceptedMs = j.FinishedMs - 4100 - n*37%900
		} else if j.State == rppv1.JobState_JOB_STATE_ACCEPTED {
			j.Workers, j.WorkerNames = 0, nil
		}
		resp.Jobs = append(resp.Jobs, j)
	}
	return resp, nil
}

// listedJob is the job with the number n. Every third job has a built-in circuit, and every fourth job is split.
func listedJob(n int64, worker string) *rppv1.Job {
	tenant := fmt.Sprint("tenant-", n%7)
	j := &rppv1.Job{
		Id: jobID(n), Workers: 1, WorkerNames: []string{worker},
		Spec:          &rppv1.Spec{Family: "state", Variant: "block-512", Publics: []*rppv1.Values{{Elements: slices.Repeat([]uint32{1 << 30}, 41)}}},
		Subscriptions: []*rppv1.Subscription{{Tenant: tenant, IdempotencyKey: fmt.Sprint("block-", n%crowdJobs)}},
	}
	if n%3 != 0 {
		j.Spec, j.CircuitName = &rppv1.Spec{Family: "registered", Tenant: tenant, KeyFingerprint: jobID(n % 3)}, []string{"keccak", "fibonacci"}[n%3-1]
	}
	if n%4 == 0 {
		j.Workers, j.WorkerNames = 4, append(j.WorkerNames, "worker-61", "worker-62", "worker-63")
	}
	return j
}

// crowdHistory is a full hour with one burst, and a minute without a leader.
func crowdHistory(context.Context, *rppv1.HistoryQuery) (*rppv1.History, error) {
	h := &rppv1.History{EveryMs: 10_000}
	for i := range int64(360) {
		burst := math.Exp(-math.Pow(float64(i-220)/30, 2))
		if waiting := 2000 + 8000*burst; i < 90 || i > 96 {
			h.Samples = append(h.Samples, &rppv1.HistorySample{
				AtMs: time.Now().UnixMilli() - (359-i)*h.EveryMs, Waiting: uint32(waiting), Running: crowdWorkers, Released: 160,
				Refused: uint32(max(200*burst-120, 0)), LatencyP50Ms: 2 * waiting, LatencyP95Ms: 3*waiting + float64(i%7*300),
			})
		}
	}
	return h, nil
}
