//go:build linux

package process

import (
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"syscall"

	"rpp-node/cluster/config"
)

// decided expects the scheduler to make a kind of decision so many times.
func (w *watched) decided(kind string, count int) expectation {
	counted := w.grows(fmt.Sprintf("rpp_cluster_lease_events_total{event=%q}", kind), count)
	logged := w.logs(count, "scheduler decision", "kind="+kind+" ")
	return func(now readings) error { return errors.Join(counted(now), logged(now)) }
}

// jobsAreStolen gives two jobs to a worker that does not finish the first. A new worker steals the second job, and
// then makes a second attempt at the first.
func (w *watched) jobsAreStolen() {
	victim := w.workers[0].cmd.Process
	w.switchOn("slow-first-worker")
	w.must(victim.Signal(syscall.SIGSTOP)) // A device that is already late would get no second job.
	first, second := w.submitBlock(), w.submitBlock()
	w.must(victim.Signal(syscall.SIGCONT))
	w.expect(w.is(w.leader(), "rpp_cluster_leases", 2))
	thief := w.addWorker("thief", func(*config.Config) {})
	w.finish(first)
	w.finish(second)
	w.expect(
		w.decided("steal", 1), w.decided("hedge", 1), w.decided("steal-abandoned", 0), w.decided("split", 0),
		w.is(w.leader(), "rpp_cluster_leases", 0), w.growsOnEachVoter(`rpp_cluster_jobs_total{state="released"}`, 2),
		w.growsOn([]*instance{thief}, "rpp_runtime_proof_generation_latency_ms_count", 2), w.grows("rpp_runtime_proof_generation_latency_ms_count", 2),
		w.grows("rpp_runtime_proof_generation_failures_total", 0),
	)
	w.switchOff("slow-first-worker")
	w.removeWorker()
}

// proofsAreSplit has a worker join a running proof. Both workers then share the next proof from its start.
func (w *watched) proofsAreSplit() {
	w.addWorker("helper", func(*config.Config) {})
	w.operate("cluster", "drain", "helper")
	w.switchOn("hold-first-worker") // The proof must not end before the helper has joined.
	job := w.submitLong()
	w.expect(w.is(w.leader(), "rpp_cluster_leases", 1), w.decided("split", 0))
	w.operate("cluster", "drain", "helper", "--undo")
	w.expect(w.is(w.leader(), "rpp_cluster_leases", 2), w.is(w.leader(), "rpp_cluster_running_jobs", 1))
	w.switchOff("hold-first-worker")
	w.finish(job)
	w.expect(w.decided("join", 1), w.grows(`rpp_cluster_lease_events_total{event="split"}`, 1), w.provedOnce())

	w.mark()
	w.finish(w.submitLong())
	w.expect(w.decided("join", 0), w.decided("split", 1), w.provedOnce())
	w.removeWorker()
}

// provedOnce expects one proof to be counted, however many workers have shared it.
func (w *watched) provedOnce() expectation {
	return func(now readings) error {
		return errors.Join(
			w.is(w.leader(), "rpp_cluster_leases", 0)(now), w.grows("rpp_runtime_proof_generation_latency_ms_count", 1)(now),
			w.growsOnEachVoter(`rpp_tenant_proofs_total{tenant="acme"}`, 1)(now),
		)
	}
}

// submitLong submits a job that is large enough to be split, and takes long enough to be joined.
func (w *watched) submitLong() []byte {
	w.t.Helper()
	said := w.command("submit", w.ownCircuit("--log-rows", "19", "--columns", "30"), "--store", "--detach", "--json", "--as", w.userDir())
	found := regexp.MustCompile(`"id": "(\w{64})"`).FindStringSubmatch(said)
	if found == nil {
		w.t.Fatalf("'submit' names no job: %s", said)
	}
	id, err := hex.DecodeString(found[1])
	w.must(err)
	return id
}
