//go:build linux

package process

import (
	"context"
	"fmt"
	"math"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/transport"
)

func unixMillis(t time.Time) float64 { return float64(t.UnixMilli()) }

// jobsAreProved submits two blocks through a follower, whose key displaces a preloaded key. Two jobs of a user's circuit follow.
func (w *watched) jobsAreProved() {
	const submit = `{route="/rpp.v1.JobService/Submit"`
	w.operate("tenants", "set", "acme", "--stored", "1GiB")
	w.operate("validator", "proofs", "preload", "--family", "state", "--strict")
	w.mark()
	began, leader, worker := time.Now(), w.leader(), w.workers[0]
	through := w.callOnce(w.followers()[0], transport.TCP)
	var witnessBytes, proofBytes int
	for range 2 {
		resp, err := through.Submit(w.ctx, w.blockRequest())
		w.must(err)
		job := w.finish(resp.Job.Id)
		witnessBytes, proofBytes = witnessBytes+int(job.WitnessBytes), proofBytes+int(job.ProofBytes)
	}
	w.expect(
		w.grows(`rpp_api_requests_total`+submit+`,code="ok"}`, 2), w.grows(`rpp_api_request_latency_ms_count`+submit+`}`, 2),
		w.growsOnEachVoter(`rpp_cluster_jobs_total{state="accepted"}`, 2), w.growsOnEachVoter(`rpp_cluster_jobs_total{state="released"}`, 2),
		w.grows(`rpp_cluster_lease_events_total{event="grant"}`, 2), w.logs(2, "scheduler decision", "kind=grant"),
		w.grows(`rpp_cluster_queue_wait_seconds_count{class="pruning"}`, 2),
		w.grows(`rpp_runtime_proof_generation_latency_ms_count{proof="pruning"}`, 2), w.logs(2, "msg=proved", "family=pruning"),
		w.grows(`rpp_runtime_proof_generation_proof_bytes_sum{proof="pruning"}`, proofBytes),
		w.grows(`rpp_cluster_proof_latency_ms_count{proof="pruning"}`, 2), w.grows(`rpp_cluster_proof_bytes_sum{proof="pruning"}`, proofBytes),
		w.within(leader, "rpp_cluster_proof_last_success_ms", unixMillis(began), unixMillis(time.Now())),
		w.within(worker, "rpp_runtime_proof_generation_last_success_ms", unixMillis(began), unixMillis(time.Now())),
		w.grows(`rpp_runtime_proof_cache_misses_total{cache="circuit-keys",proof="pruning"}`, 1), w.logs(1, "key loaded", "family=pruning", "preload=false"),
		w.grows(`rpp_runtime_proof_cache_hits_total{cache="circuit-keys",proof="pruning"}`, 1),
		w.grows(`rpp_runtime_proof_cache_evictions_total{cache="circuit-keys",proof="state"}`, 1), w.logs(1, "keys evicted", "family=state", "count=1"),
		w.growsWithLog(`rpp_runtime_proof_verification_latency_ms_count{proof="pruning"}`, 4, 6, "msg=verified"),
		w.growsWithLog(`rpp_cluster_receipts_total{outcome="signed"}`, 4, 6, "a voter has answered", "outcome=signed"),
		w.grows(`rpp_cluster_receipts_total{outcome="unavailable"}`, 0),
		w.growsOnEachVoter(`rpp_tenant_jobs_total{tenant="acme"}`, 2), w.growsOnEachVoter(`rpp_tenant_proofs_total{tenant="acme"}`, 2),
		w.growsOnEachVoter(`rpp_tenant_witness_bytes_total{tenant="acme"}`, witnessBytes), w.growsOnEachVoter(`rpp_tenant_proof_bytes_total{tenant="acme"}`, proofBytes),
		w.is(leader, `rpp_tenant_stored_limit_bytes{tenant="acme"}`, 1<<30),
		w.within(leader, `rpp_tenant_stored_bytes{tenant="acme"}`, float64(proofBytes), math.Inf(1)),
		w.near(leader, `rpp_tenant_stored_bytes{tenant="acme"}`, 0, w.storedBytes),
		w.within(leader, `rpp_tenant_device_seconds_total{tenant="acme"}`, 0.001, math.Inf(1)),
		w.near(leader, `rpp_tenant_device_seconds_total{tenant="acme"}`, 1e-6, w.deviceSeconds),
		w.within(leader, "rpp_cluster_artifact_bytes", float64(proofBytes), math.Inf(1)),
		w.near(leader, "rpp_cluster_artifact_bytes", 0, func() float64 { return float64(w.nodeStatus(leader).Node.Disk.Artifacts) }),
		w.is(leader, `rpp_cluster_key_coverage_ratio{proof="pruning"}`, 1),
	)

	w.mark()
	for range 2 {
		w.command("submit", w.ownCircuit(), "--as", w.userDir())
	}
	w.expect(
		w.grows(`rpp_runtime_proof_generation_latency_ms_count{proof="registered"}`, 2), w.logs(2, "msg=proved", "family=registered"),
		w.grows(`rpp_runtime_proof_cache_misses_total{proof="registered"}`, 1), w.grows(`rpp_runtime_proof_cache_hits_total{proof="registered"}`, 1),
	)
}

func (w *watched) storedBytes() float64 {
	resp, err := w.operator.Tenants.List(w.ctx, &rppv1.ListTenantsRequest{})
	w.must(err)
	return float64(resp.Tenants[0].StoredBytes)
}

func (w *watched) deviceSeconds() (total float64) {
	resp, err := w.operator.Tenants.Usage(w.ctx, &rppv1.UsageRequest{})
	w.must(err)
	for _, row := range resp.Usage {
		total += float64(row.DeviceMs) / 1000
	}
	return total
}

// haltingConn stops sending after a number of bytes, until resume is closed.
type haltingConn struct {
	net.Conn
	left   *atomic.Int64
	resume <-chan struct{}
}

func (c haltingConn) Write(b []byte) (int, error) {
	if c.left.Add(-int64(len(b))) < 0 {
		<-c.resume
	}
	return c.Conn.Write(b)
}

// requestIsSlow sends the first half of a malformed witness, and the rest later.
func (w *watched) requestIsSlow() {
	const size = 4 << 20 // The server sees only whole HTTP/2 frames, which have up to 512 KiB.
	var left atomic.Int64
	left.Store(size / 2)
	leader, resume, refusal := w.leader(), make(chan struct{}), make(chan error, 1)
	slow := w.callOnce(leader, func(ctx context.Context, address string) (net.Conn, error) {
		c, err := transport.TCP(ctx, address)
		return haltingConn{c, &left, resume}, err
	})
	go func() {
		_, err := slow.Submit(w.ctx, &rppv1.SubmitRequest{Family: "pruning", Witness: make([]byte, size)})
		refusal <- err
	}()
	func() {
		defer close(resume)
		w.expect(w.within(leader, "rpp_api_body_bytes", size/4, size+1024))
	}()
	w.wantCode(<-refusal, fault.CodeWitness)
	w.expect(
		w.is(leader, "rpp_api_body_bytes", 0), w.grows(`rpp_api_requests_total{code="C204-witness"}`, 1), w.logs(1, "a call ended with an error", "code=C204-witness"),
		w.grows("rpp_runtime_proof_generation_tamper_rejected_total", 0), w.grows("rpp_cluster_submissions_refused_total", 0),
	)
}

// callerIsAbsent submits a job with attached traces. Its lease waits for the traces until a drain takes it back. The job
// then waits for its caller, which finally sends them.
func (w *watched) callerIsAbsent() {
	name, leader := w.ownCircuit(), w.leader()
	definition, err := caller.NewCircuit(w.readFile(name + ".circuit"))
	w.must(err)
	job, err := w.user.NewCircuitJob(caller.CircuitRequest{
		Circuit: definition, Statement: w.readFile(name + ".statement"), Traces: w.readFile(name + ".traces"), Delivery: caller.Attached,
	})
	w.must(err)
	_, err = job.Submit(w.ctx)
	w.must(err)
	w.expect(w.is(leader, "rpp_cluster_caller_absent_jobs", 0), w.is(leader, "rpp_cluster_unfed_leases", 1))
	w.operate("cluster", "drain", "worker")
	w.expect(w.is(leader, "rpp_cluster_caller_absent_jobs", 1), w.is(leader, "rpp_cluster_unfed_leases", 0))
	w.operate("cluster", "drain", "worker", "--undo")
	_, err = job.Wait(w.ctx, func(*rppv1.Job) error { return nil })
	w.must(err)
	w.expect(
		w.is(leader, "rpp_cluster_caller_absent_jobs", 0), w.is(leader, "rpp_cluster_unfed_leases", 0),
		w.grows(`rpp_cluster_lease_events_total{event="feed"}`, 1), w.logs(1, "traces received"),
	)
}

// deviceCrashes kills a device's process during a job. The next attempt takes longer than a proof may.
func (w *watched) deviceCrashes() {
	leader, worker := w.leader(), w.workers[0]
	began, process := time.Now(), childrenOf(worker.cmd.Process.Pid)[0]
	var job []byte
	w.prometheus.raises(func() {
		// The process dies when it reports its first stage. A death before it has the task would fail no proof.
		w.must(os.WriteFile(filepath.Join(w.switches, "kill-device"), fmt.Append(nil, process), 0o600))
		w.switchOn("slow-device")
		job = w.submitBlock()
	}, "RppProverFailing")
	w.expect(
		w.grows(`rpp_cluster_device_crashes_total{reason="crashed"}`, 1), w.logs(1, "device process failed"),
		w.grows(`rpp_runtime_proof_generation_failures_total{proof="pruning",reason="crashed"}`, 1), w.logs(1, "proving failed", "outcome=OUTCOME_CRASHED"),
		w.grows(`rpp_cluster_lease_events_total{event="suspicion"}`, 1), w.logs(1, "scheduler decision", "kind=suspect"),
		w.grows(`rpp_cluster_proof_failures_total{proof="pruning",reason="crashed"}`, 1),
		w.within(leader, "rpp_cluster_proof_last_error_ms", unixMillis(began), unixMillis(time.Now())),
		w.within(worker, "rpp_runtime_proof_generation_last_error_ms", unixMillis(began), unixMillis(time.Now())),
		w.grows(`rpp_cluster_lease_events_total{event="grant"}`, 2),
		w.is(leader, "rpp_cluster_running_jobs", 1), w.is(leader, "rpp_cluster_leases", 1), w.is(leader, "rpp_cluster_busy_workers", 1),
		w.is(leader, `rpp_tenant_unfinished_jobs{tenant="acme"}`, 1),
	)
	const why = "attempt 2 (the previous attempt on worker/0 ended: crashed"
	if said, _ := w.run("jobs", "watch", fmt.Sprintf("%x", job), "--max-wait", "6s", "--as", w.userDir()); !strings.Contains(said, why) {
		w.t.Errorf("'jobs watch' says %q, want %q", said, why)
	}
	w.prometheus.raises(func() {
		w.switchOff("slow-device")
		w.finish(job)
	}, "RppProvingSlow")
	w.expect(
		w.grows(`rpp_runtime_proof_generation_latency_ms_count`, 1), w.grows(`rpp_runtime_proof_generation_latency_ms_bucket{le="5500"}`, 0),
		w.grows(`rpp_runtime_proof_generation_latency_ms_bucket{le="3.6e+06"}`, 1),
		w.is(leader, "rpp_cluster_running_jobs", 0), w.is(leader, "rpp_cluster_leases", 0), w.is(leader, "rpp_cluster_busy_workers", 0),
	)
}
