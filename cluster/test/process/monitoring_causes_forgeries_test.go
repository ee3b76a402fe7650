//go:build linux

package process

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/transport"
	"rpp-node/prover/definition/container"
)

const tampered = "rpp_runtime_proof_generation_tamper_rejected_total"

func (w *watched) wantCode(err error, code fault.Code) {
	w.t.Helper()
	if err == nil || !fault.Is(api.FromError(err), code) {
		w.t.Fatalf("the error is %v, want %s", err, code)
	}
}

// submitForged changes the JSON of a sample, and requires that the cluster refuses it.
func (w *watched) submitForged(family, variant string, forge func(witness map[string]any)) {
	w.t.Helper()
	var witness map[string]any
	d := json.NewDecoder(bytes.NewReader(w.sample(family, variant).JSON()))
	d.UseNumber()
	w.must(d.Decode(&witness))
	forge(witness)
	forged, err := json.Marshal(witness)
	w.must(err)
	_, err = w.user.Submit(w.ctx, &rppv1.SubmitRequest{Family: family, Witness: forged})
	w.wantCode(err, fault.CodeWitness)
}

// copyField gives the first element of a list a field of the second.
func copyField(list, field string) func(map[string]any) {
	return func(witness map[string]any) {
		elements := witness[list].([]any)
		elements[0].(map[string]any)[field] = elements[1].(map[string]any)[field]
	}
}

// witnessesAreForged submits forged votes and transactions, and a file that is only malformed.
func (w *watched) witnessesAreForged() {
	for _, forge := range []func(map[string]any){
		copyField("ballots", "vrf"), copyField("ballots", "signature"), copyField("ballots", "validator"),
		func(witness map[string]any) { witness["ballots"] = witness["ballots"].([]any)[:1] },
		func(witness map[string]any) { delete(witness, "vote") },
	} {
		w.submitForged("consensus", "validators-8", forge)
	}
	w.submitForged("state", "block-4", copyField("transactions", "signature"))
	w.expect(
		w.grows(tampered+`{tamper="vrf"}`, 1), w.logs(1, "level=WARN", "tamper=vrf", "tenant=acme"),
		w.grows(tampered+`{tamper="quorum"}`, 3), w.logs(3, "level=WARN", "tamper=quorum", "tenant=acme"),
		w.grows(tampered+`{tamper="witness"}`, 1), w.logs(1, "level=WARN", "tamper=witness", "family=state"),
		w.grows(tampered, 5), w.logs(1, "a witness is malformed"),
	)
}

// filesAreForged asks the cluster to verify a changed proof, a proof for another key, and a truncated bundle.
func (w *watched) filesAreForged() {
	file, err := w.fetch(w.finish(w.submitBlock()).Id)
	w.must(err)
	changed := func(change func(*container.File)) []byte {
		f, err := container.Decode(bytes.Clone(file))
		w.must(err)
		change(f)
		return f.Encode()
	}
	var codes []string
	for _, forged := range [][]byte{
		changed(func(f *container.File) { f.Proof[len(f.Proof)/2] ^= 1 }), changed(func(f *container.File) { f.Fingerprint[0] ^= 1 }), []byte("RPPBNDL\x01\x02"),
	} {
		resp, err := w.user.Jobs.Verify(w.ctx, &rppv1.VerifyRequest{ProofFile: forged})
		w.must(err)
		codes = append(codes, resp.Code)
	}
	w.expect(
		w.grows(tampered+`{tamper="proof"}`, 2), w.logs(2, "level=WARN", "tamper=proof"), w.grows(tampered+`{tamper="key"}`, 1), w.logs(1, "level=WARN", "tamper=key"),
		w.grows(`rpp_runtime_proof_verification_failures_total{proof="pruning",reason="`+codes[0]+`"}`, 1), w.grows("rpp_runtime_proof_verification_failures_total", 1),
	)
}

// twoWorkersFindFaults has the causes for which the scheduler asks a second worker.
func (w *watched) twoWorkersFindFaults() {
	w.addWorker("second", func(*config.Config) {})
	w.tracesAreWrong()
	w.verifiersDisagree()
	w.workerLies()
	w.removeWorker()
}

// tracesAreWrong submits a user's circuit with the traces of another statement. That is a mistake, and no forgery.
func (w *watched) tracesAreWrong() {
	w.mark()
	if said, _ := w.run("submit", w.ownCircuit(), "--traces", w.ownCircuit()+".traces", "--as", w.userDir()); !strings.Contains(said, string(fault.CodeInvalidWitness)) {
		w.t.Fatalf("'submit' says %q about wrong traces", said)
	}
	w.expect(
		w.grows(`rpp_runtime_proof_generation_failures_total{proof="registered",reason="invalid-witness"}`, 2), w.logs(2, "proving failed", "outcome=OUTCOME_INVALID_WITNESS"),
		w.growsOnEachVoter(`rpp_cluster_jobs_total{state="failed"}`, 1), w.logs(1, "the traces of a job break its circuit"), w.grows(tampered, 0),
	)
}

// verifiersDisagree aggregates a released proof, which the devices then refuse.
func (w *watched) verifiersDisagree() {
	job := w.finish(w.submitBlock())
	w.mark()
	w.prometheus.raises(func() {
		w.switchOn("refuse-children")
		_, err := w.user.SubmitAggregation(w.ctx, &rppv1.SubmitAggregationRequest{Inputs: []*rppv1.AggregationInput{{Job: job.Id}}})
		w.must(err)
	}, "RppVerifiersDisagree")
	w.expect(
		w.grows("rpp_cluster_verifier_disagreements_total", 1), w.logs(1, "level=ERROR", "a node of an aggregation refused a proof"),
		w.is(w.leader(), `rpp_cluster_aggregations{state="failed"}`, 1), w.is(w.leader(), "rpp_cluster_aggregations", 1),
	)
	w.switchOff("refuse-children")
}

// workerLies has a device return a wrong proof of a user's circuit, which is then proved again.
func (w *watched) workerLies() {
	w.mark()
	w.switchOn("flip-one-proof")
	w.command("submit", w.ownCircuit(), "--as", w.userDir())
	w.expect(
		w.grows(tampered+`{tamper="worker"}`, 1), w.logs(1, "level=WARN", "tamper=worker"), w.grows(tampered, 1),
		w.growsWithLog(`rpp_cluster_receipts_total{outcome="rejected"}`, 2, 3, "a voter has answered", "outcome=rejected"),
		w.growsWithLog(`rpp_runtime_proof_verification_failures_total{proof="registered"}`, 2, 3, "msg=verified", "code=J001-proof-file"),
		w.grows(`rpp_cluster_lease_events_total{event="device-quarantined"}`, 1), w.logs(1, "scheduler decision", "kind=quarantine-device"),
		w.is(w.leader(), `rpp_cluster_quarantined{kind="device"}`, 1),
	)
	resp, err := w.operator.Cluster.ListQuarantine(w.ctx, &rppv1.ListQuarantineRequest{})
	w.must(err)
	w.operate("cluster", "quarantine", "lift", "device", resp.Entries[0].Subject)
}

// invalidProofIsReleased has all voters sign for a wrong proof. An incident then freezes the family, and finds the
// proof twice.
func (w *watched) invalidProofIsReleased() {
	w.switchOn("credulous-voters")
	w.switchOn("flip-one-proof")
	job := w.finish(w.submitBlock())
	w.expect(w.logs(3, "msg=verified", fmt.Sprintf("job=%x", job.Id)))
	w.switchOff("credulous-voters")
	w.prometheus.raises(func() {
		for range 2 { // The exit code says that there is a suspect.
			if said, _ := w.run("incident", "contain", "--id", "drill", "--family", "pruning", "--since", "1h", "--reason", "a drill", "--data", w.voters[0].data); !strings.Contains(said, fmt.Sprintf("%x", job.Id[:8])) {
				w.t.Fatalf("'incident contain' does not name the job: %s", said)
			}
		}
		_, err := w.user.Submit(w.ctx, w.blockRequest())
		w.wantCode(err, fault.CodeFrozen)
	}, "RppTamperedProofAccepted", "RppFamilyFrozen", "RppSubmissionsRefused")
	w.expect(
		w.grows("rpp_runtime_proof_generation_tamper_unexpected_total", 1), w.logs(1, "level=ERROR", "a job was released with an invalid proof"),
		w.is(w.leader(), `rpp_cluster_family_frozen{proof="pruning"}`, 1), w.is(w.leader(), "rpp_cluster_family_frozen", 1), w.logsAtTimes("a family is frozen"),
		w.grows(`rpp_cluster_submissions_refused_total{code="C409-family-frozen"}`, 1), w.logs(1, "submissions are refused", "code=C409-family-frozen"),
	)
	w.operate("incident", "lift", "drill")
	w.expect(w.is(w.leader(), "rpp_cluster_family_frozen", 0))
}

// replicatedProof has a block proved, and waits until every voter has the proof. It returns each voter's file.
func (w *watched) replicatedProof() (*rppv1.Job, map[*instance]string) {
	job, files := w.finish(w.submitBlock()), map[*instance]string{}
	w.expect(func(readings) error {
		for _, v := range w.voters {
			found, _ := filepath.Glob(filepath.Join(v.data, "data", "files", fmt.Sprintf("%x*", job.ProofDigest))) // The pattern is valid.
			if len(found) != 1 {
				return fmt.Errorf("%s has the proof in the files %q", v.name, found)
			}
			files[v] = found[0]
		}
		return nil
	})
	return job, files
}

// deleteProof deletes files of a proof, and has the cluster notice that it cannot serve the proof.
func (w *watched) deleteProof(job *rppv1.Job, files map[*instance]string) {
	for _, file := range files {
		w.must(os.Remove(file))
	}
	_, err := w.callOnce(w.leader(), transport.TCP).Jobs.FetchProof(w.ctx, &rppv1.FetchProofRequest{Id: job.Id})
	if err == nil {
		w.t.Fatal("a deleted proof was served")
	}
}

// proofIsLost deletes the file of a proof from the disks of all voters.
func (w *watched) proofIsLost() {
	job, files := w.replicatedProof()
	w.prometheus.raises(func() { w.deleteProof(job, files) }, "RppFilesLost")
	leader := w.leader()
	w.expect(w.is(leader, "rpp_cluster_files_lost", 1), w.logsAtTimes("no voter has a file", fmt.Sprintf("job=%x", job.Id)))
	w.command("jobs", "delete", fmt.Sprintf("%x", job.Id), "--as", w.userDir())
	w.expect(w.is(leader, "rpp_cluster_files_lost", 0))
}
