package local

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"unicode"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/usercircuit/registered"
)

// circuitWorld is a cluster in which the tenant acme has proved every golden circuit.
type circuitWorld struct {
	*world
	acme *caller.Caller
	all  []golden
	jobs []*rppv1.Job // released, in the order of all
}

// The steps share one cluster, and each step leaves acme's circuits registered.
func TestRegisteredCircuits(t *testing.T) {
	t.Parallel()
	ctx, w := start(t, 3, 2)
	c := &circuitWorld{world: w, acme: w.validator(ctx, t, "acme"), all: goldens(t)}
	for _, step := range []struct {
		name string
		run  func(context.Context, *testing.T)
	}{
		{"refusals", c.refusals},
		{"the same bytes as Plonky3", c.sameBytes},
		{"a broken trace", c.brokenTrace},
		{"a second tenant", c.secondTenant},
		{"every call of a second tenant", c.everyCall},
		{"reports", c.reports},
		{"incident", c.incident},
		{"removal, backup and restore", c.removeAndRestore},
		{"a wiped voter", c.wipedVoter},
		{"an attached job without traces", c.unfedJob},
		{"borrowed traces", c.borrowedTraces},
		{"the three files as they are", c.wholeFiles},
		{"a failed fetch", c.failedFetch},
		{"traces that shrink", c.shrinkingTraces},
		{"a deadline and a priority", c.urgency},
		{"names that are not text", c.hostileNames},
		{"a large proof", c.largeProof},
		{"a false proof", c.falseProof},
	} {
		if !t.Run(step.name, func(t *testing.T) { step.run(ctx, t) }) {
			return
		}
	}
}

func (c *circuitWorld) refusals(ctx context.Context, t *testing.T) {
	g := c.all[0]
	settings := must(c.acme.Circuits.List(ctx, &rppv1.ListCircuitsRequest{}))(t).Settings
	if !settings.Enabled || settings.FloorConjecturedBits != 80 || settings.FloorProvenBits != 0 {
		t.Errorf("the settings of a new local cluster: %v", settings)
	}
	wantCode(t, "test parameters", errorOf(c.acme.SubmitCircuit(ctx, g.CircuitRequest)), fault.CodeFloor)
	c.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true, FloorProvenBits: 100})
	if _, err := c.acme.SubmitCircuit(ctx, g.CircuitRequest); !fault.Is(err, fault.CodeFloor) || !strings.Contains(err.Error(), "proven") {
		t.Errorf("a floor of proven bits: %v", err)
	}
	get := &rppv1.GetCircuitRequest{Fingerprint: g.fingerprint()}
	wantCode(t, "the circuit of refused jobs", errorOf(c.acme.Circuits.Get(ctx, get)), fault.CodeNoCircuit)
	must(c.acme.RegisterCircuit(ctx, g.Circuit, "", g.Name))(t)
	wantCode(t, "a registered circuit below the floor", errorOf(c.acme.SubmitCircuit(ctx, g.CircuitRequest)), fault.CodeFloor)
	c.configureCircuits(ctx, t, &rppv1.CircuitSettings{})
	wantCode(t, "a job while disabled", errorOf(c.acme.SubmitCircuit(ctx, g.CircuitRequest)), fault.CodeCircuitsOff)
	wantCode(t, "a registration while disabled", errorOf(c.acme.RegisterCircuit(ctx, c.all[1].Circuit, "", "")), fault.CodeCircuitsOff)
	enable := &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}}
	wantCode(t, "a tenant enables", errorOf(c.acme.Circuits.Configure(ctx, enable)), fault.CodeDenied)
	c.configureCircuits(ctx, t, enable.Settings)

	body := definition.EncodeBody(g.system(t))
	wantCode(t, "half a definition", errorOf(c.acme.Circuits.Register(ctx, &rppv1.RegisterCircuitRequest{Body: body[:len(body)/2]})), fault.CodeCircuit)
	greedy := g.system(t)
	greedy.FRI.NumQueries = registered.MaxQueries + 1
	wantCode(t, "too many queries", errorOf(c.acme.Circuits.Register(ctx, &rppv1.RegisterCircuitRequest{Body: definition.EncodeBody(greedy)})), fault.CodeTooBig)
	wantCode(t, "half of the traces", errorOf(c.acme.Jobs.Submit(ctx, &rppv1.SubmitRequest{
		CircuitFingerprint: g.fingerprint(), Witness: registered.EncodeWitness(g.Statement, g.Traces[:len(g.Traces)/2]),
	})), fault.CodeWitness)
}

func (c *circuitWorld) sameBytes(ctx context.Context, t *testing.T) {
	for _, g := range c.all {
		job, file, err := circuitProof(ctx, c.acme, g.CircuitRequest)
		if err != nil {
			t.Fatalf("%s: %v", g.Name, err)
		}
		g.check(t, file)
		c.checkPublicValues(ctx, t, g, job)
		c.jobs = append(c.jobs, job)
		_, want, err := registered.Prepare(must(registered.Open(definition.EncodeBody(g.system(t))))(t), "acme", registered.EncodeWitness(g.Statement, g.Traces))
		if err != nil || job.ProvenBits != want.Cost.Bits || job.ConjecturedBits != want.ConjecturedBits {
			t.Errorf("%s: %g proven and %g conjectured bits, want %+v (%v)", g.Name, job.ProvenBits, job.ConjecturedBits, want, err)
		}
		if int64(len(file)) > want.ProofBytesMax {
			t.Errorf("%s: the proof file has %d bytes, but %d were reserved", g.Name, len(file), want.ProofBytesMax)
		}
	}
	g := c.all[0]
	if again := must(c.acme.SubmitCircuit(ctx, g.CircuitRequest))(t); !again.Existing {
		t.Error("the same request made a second job")
	}
	if again := must(c.acme.RegisterCircuit(ctx, g.Circuit, "", ""))(t); !again.Existing || again.Circuit.Name != g.Name || again.Circuit.FinishedJobs != 1 {
		t.Errorf("the same registration again: %v", again)
	}
	wantCode(t, "a proof of another circuit", errorOf(c.acme.FetchCircuitProof(ctx, c.all[1].Circuit, c.jobs[0].Id, c.jobs[0])), fault.CodeProofRejected)

	program := must(client.Open(c.validatorDir("acme"), c.Addresses()...))(t)
	defer program.Close()
	circuit := must(client.NewCircuit(g.definition))(t)
	if err := program.RegisterCircuit(ctx, circuit, ""); err != nil || circuit.Fingerprint() != g.Circuit.Fingerprint() {
		t.Errorf("the Go client's registration: %v", err)
	}
	g.check(t, must(program.ProveCircuit(ctx, client.CircuitRequest{Circuit: circuit, Statement: g.Statement, Traces: g.Traces}))(t))
	g.check(t, must(program.Fetch(ctx, client.ID(c.jobs[0].Id)))(t)) // with the cluster's copy of the definition
	g.check(t, must(program.FetchCircuit(ctx, circuit, client.ID(c.jobs[0].Id)))(t))
	other := must(client.NewCircuit(c.all[1].definition))(t)
	wantCode(t, "FetchCircuit with another circuit", errorOf(program.FetchCircuit(ctx, other, client.ID(c.jobs[0].Id))), fault.CodeProofRejected)
	wantCode(t, "FetchCircuit of an unknown job", errorOf(program.FetchCircuit(ctx, circuit, client.ID{1})), fault.CodeNoJob)
}

func (c *circuitWorld) brokenTrace(ctx context.Context, t *testing.T) {
	g := c.all[0]
	// More jobs fail than may crash devices before the tenant's intake is closed.
	for number := range 4 {
		r := g.job(t, number)
		r.Traces = bytes.Clone(r.Traces)
		for at := len(r.Traces) / 2 &^ 3; at < len(r.Traces); at += 4 {
			copy(r.Traces[at:], []byte{byte(at), 1, 2, 3})
		}
		job, _, err := circuitProof(ctx, c.acme, r)
		if job.GetState() != rppv1.JobState_JOB_STATE_FAILED || job.Code != string(fault.CodeInvalidWitness) || !strings.Contains(job.Reason, "row ") {
			t.Fatalf("a broken trace: %v", err)
		}
	}
	if q := must(c.op.Cluster.ListQuarantine(ctx, &rppv1.ListQuarantineRequest{}))(t).Entries; len(q) != 0 {
		t.Errorf("quarantined: %v", q)
	}
	if _, _, err := circuitProof(ctx, c.acme, g.job(t, 0)); err != nil {
		t.Errorf("the same statement with valid traces: %v", err)
	}
}

func (c *circuitWorld) secondTenant(ctx context.Context, t *testing.T) {
	spy, g, id := c.validator(ctx, t, "spy"), c.all[0], c.jobs[0].Id
	// Each call is made with acme's digests and with digests that nobody has. The answers differ only in the digest.
	unknown := bytes.Repeat([]byte{7}, 32)
	same := func(what string, code fault.Code, digest []byte, call func(digest []byte) error) {
		t.Helper()
		known, other := call(digest), call(unknown)
		wantCode(t, what, known, code)
		if got := strings.ReplaceAll(fmt.Sprint(known), fmt.Sprintf("%x", digest), fmt.Sprintf("%x", unknown)); got != fmt.Sprint(other) {
			t.Errorf("%s: %v, but for an unknown digest: %v", what, known, other)
		}
	}
	same("get the circuit", fault.CodeNoCircuit, g.fingerprint(), func(d []byte) error {
		return errorOf(spy.Circuits.Get(ctx, &rppv1.GetCircuitRequest{Fingerprint: d, WithBody: true}))
	})
	same("get the circuit in acme's name", fault.CodeDenied, g.fingerprint(), func(d []byte) error {
		return errorOf(spy.Circuits.Get(ctx, &rppv1.GetCircuitRequest{Tenant: "acme", Fingerprint: d}))
	})
	same("remove the circuit", fault.CodeNoCircuit, g.fingerprint(), func(d []byte) error {
		return errorOf(spy.Circuits.Remove(ctx, &rppv1.RemoveCircuitRequest{Fingerprint: d}))
	})
	same("use the circuit", fault.CodeNoCircuit, g.fingerprint(), func(d []byte) error {
		return errorOf(spy.Jobs.Submit(ctx, &rppv1.SubmitRequest{CircuitFingerprint: d, Witness: registered.EncodeWitness(g.Statement, g.Traces)}))
	})
	same("get the job", fault.CodeNoJob, id, func(d []byte) error {
		return errorOf(spy.Jobs.Get(ctx, &rppv1.GetRequest{Id: d, Timeline: true}))
	})
	same("watch the job", fault.CodeNoJob, id, func(d []byte) error { return errorOf(watch(ctx, spy, d)) })
	same("fetch the proof", fault.CodeNoJob, id, func(d []byte) error { return errorOf(spy.FetchFile(ctx, d, nil)) })
	jobs := must(spy.Jobs.List(ctx, &rppv1.ListRequest{Family: "registered"}))(t).Jobs
	if circuits := circuitsOf(ctx, t, spy); len(circuits)+len(jobs) != 0 {
		t.Errorf("the second tenant sees %v and %v", circuits, jobs)
	}

	// A tenant that has the same files gets its own registration and its own job.
	if must(spy.RegisterCircuit(ctx, g.Circuit, "", ""))(t).Existing {
		t.Error("the registration reveals that another tenant has the circuit")
	}
	job, _, err := circuitProof(ctx, spy, g.CircuitRequest)
	if err != nil || bytes.Equal(job.Id, id) {
		t.Fatalf("the second tenant's own job: %v, %v", job, err)
	}
	auditor := c.callAt(t, c.person(ctx, t, "auditor"), c.Addresses()...)
	if n := len(circuitsOf(ctx, t, auditor)); n != len(c.all)+1 {
		t.Errorf("an auditor sees %d circuits, want %d", n, len(c.all)+1)
	}
	must(spy.Circuits.Remove(ctx, &rppv1.RemoveCircuitRequest{Fingerprint: g.fingerprint()}))(t)
	g.check(t, must(auditor.FetchProofOf(ctx, id, c.jobs[0], 0))(t))
}

func (c *circuitWorld) reports(ctx context.Context, t *testing.T) {
	job := c.jobs[0]
	listed := must(c.acme.Jobs.List(ctx, &rppv1.ListRequest{Family: "registered", State: rppv1.JobState_JOB_STATE_RELEASED}))(t).Jobs
	if len(listed) != len(c.all)+2 || listed[0].Spec.Tenant != "acme" || len(listed[0].Spec.LogHeights) == 0 {
		t.Errorf("the released jobs: %v", listed)
	}
	poll.Until(ctx, t, "the job's timeline", waitLimit, func() error {
		if len(spansOf(ctx, t, c.acme, job.Id, "lease")) == 0 {
			return errors.New("it has no lease")
		}
		return nil
	})
	file := must(c.acme.FetchFile(ctx, job.Id, job.ProofDigest))(t)
	wantCode(t, "the Verify call", errorOf(c.acme.Jobs.Verify(ctx, &rppv1.VerifyRequest{ProofFile: file})), fault.CodeField)
	wantCode(t, "a bundle", errorOf(c.acme.Jobs.GetBundle(ctx, &rppv1.GetBundleRequest{Ids: [][]byte{job.Id}})), fault.CodeField)

	const verified = `rpp_runtime_proof_verification_latency_ms_count{backend="plonky3",proof="registered"} `
	counted, records := false, map[string]int{}
	for _, name := range c.names[:3] {
		page := get(t, "http://"+c.Node(name).HTTPAddress()+"/metrics")
		counted = counted || strings.Contains(page, verified) && !strings.Contains(page, verified+"0\n")
		for _, action := range []string{"circuit.configure", "circuit.register", "circuit.remove"} {
			records[action] += c.audited(t, name, action)
		}
	}
	if !counted || records["circuit.configure"] == 0 || records["circuit.register"] < len(c.all) || records["circuit.remove"] != 1 {
		t.Errorf("verifications are counted: %v; audit records: %v", counted, records)
	}
}

func (c *circuitWorld) incident(ctx context.Context, t *testing.T) {
	incident := must(c.op.Incidents.Contain(ctx, &rppv1.ContainRequest{Family: "registered", Reason: "a test", SinceMs: 1}))(t).Incident
	wantCode(t, "a job during an incident", errorOf(c.acme.SubmitCircuit(ctx, c.all[0].job(t, 100))), fault.CodeFrozen)
	// The second tenant's proof was removed with its circuit.
	if checked := c.recheck(ctx, t, incident.Id); int(checked.GetProofs()) != len(c.all)+2 || checked.Unchecked != 0 || len(checked.Suspects) != 0 {
		t.Errorf("the recheck: %v", checked)
	}
	must(c.op.Incidents.Lift(ctx, &rppv1.LiftRequest{Id: incident.Id}))(t)
}

func (c *circuitWorld) removeAndRestore(ctx context.Context, t *testing.T) {
	backup := c.backup(ctx, t)
	for _, g := range c.all[:2] {
		must(c.acme.Circuits.Remove(ctx, &rppv1.RemoveCircuitRequest{Fingerprint: g.fingerprint()}))(t)
	}
	g, job := c.all[0], c.jobs[0]
	wantCode(t, "the proof of a removed circuit", errorOf(c.acme.FetchCircuitProof(ctx, g.Circuit, job.Id, job)), fault.CodeNoJob)
	if _, _, err := circuitProof(ctx, c.acme, c.all[1].job(t, 200)); err != nil {
		t.Errorf("a job of a removed circuit, which the client registers again: %v", err)
	}

	c.restore(ctx, t, backup)
	if n := len(circuitsOf(ctx, t, c.acme)); n != len(c.all) {
		t.Fatalf("%d circuits after the restore, want %d", n, len(c.all))
	}
	g.check(t, must(c.acme.FetchProofOf(ctx, job.Id, job, 0))(t))
}

func (c *circuitWorld) wipedVoter(ctx context.Context, t *testing.T) {
	victim := "voter-2"
	if c.leaderName(ctx, t) == victim {
		victim = "voter-3"
	}
	if err := errors.Join(c.Kill(victim), os.RemoveAll(filepath.Join(c.opt.Dir, victim))); err != nil {
		t.Fatal(err)
	}
	c.remove(ctx, t, victim)
	poll.Until(ctx, t, victim+" joins again", waitLimit, func() error { return c.join(ctx, victim) })
	if err := errors.Join(c.Restart(ctx, victim), c.AwaitAll(ctx)); err != nil {
		t.Fatal(err)
	}
	var blobs []fsm.Digest
	for _, g := range c.all {
		blobs = append(blobs, g.Circuit.Fingerprint())
		if values := definition.EncodeValues(g.system(t)); len(values) > 0 {
			blobs = append(blobs, fsm.DigestOf(values))
		}
	}
	// RestoreProof without a file says whether the leader stores a digest, and fetches nothing.
	poll.Until(ctx, t, victim+" leads and has every circuit", waitLimit, func() error {
		if !c.Node(victim).Leading() {
			_, err := c.op.Cluster.TransferLeadership(ctx, &rppv1.TransferLeadershipRequest{Node: victim})
			return errors.Join(errors.New("it does not lead"), err)
		}
		for _, blob := range blobs {
			resp, err := c.op.Cluster.RestoreProof(ctx, &rppv1.RestoreProofRequest{Digest: blob[:]})
			if err != nil || !resp.Stored {
				return fmt.Errorf("blob %s is missing (%v)", blob, err)
			}
		}
		return nil
	})
	if _, _, err := circuitProof(ctx, c.acme, c.all[0].job(t, 300)); err != nil {
		t.Errorf("a job under the new leader: %v", err)
	}
}

// hostileNames breaks the trace of a table whose name has control characters.
func (c *circuitWorld) hostileNames(ctx context.Context, t *testing.T) {
	const escape, forged = "\x1b[2J", "\nlevel=ERROR forged"
	r := zeros{name: escape + forged + "\u202e"}.request(t)
	wantCode(t, "a circuit's name", errorOf(c.acme.RegisterCircuit(ctx, r.Circuit, "", escape)), fault.CodeField)
	r.Traces[len(r.Traces)-4] = 1
	job, _, err := circuitProof(ctx, c.acme, r)
	if !strings.Contains(job.GetReason(), "row 3") || strings.ContainsFunc(job.Reason, func(r rune) bool { return !unicode.IsPrint(r) }) {
		t.Errorf("the reason is %q (%v)", job.GetReason(), err)
	}
	if c.log.count(escape)+c.log.count(forged) != 0 {
		t.Error("the table's name has reached a log as it is")
	}
}

func (c *circuitWorld) largeProof(ctx context.Context, t *testing.T) {
	g := squares(t, 9, 1600, 900)
	if len(g.proof) <= api.ProofBytesMax {
		t.Fatalf("the proof has only %d bytes, which a built-in family may have too", len(g.proof))
	}
	job, _, err := circuitProof(ctx, c.acme, g.CircuitRequest)
	if err != nil {
		t.Fatal(err)
	}
	for _, address := range c.Addresses() {
		g.check(t, must(c.callAt(t, c.validatorDir("acme"), address).FetchFile(ctx, job.Id, job.ProofDigest))(t))
	}
}

// falseProof has a device return one well-formed file with a false proof. The voters reject it, and the job is proved again.
func (c *circuitWorld) falseProof(ctx context.Context, t *testing.T) {
	var lied atomic.Bool
	c.rules.set(func(_ string, _ *worker.Task, made *worker.Result) error {
		f, err := container.Decode(bytes.Clone(made.ProofFile))
		if err == nil && !lied.Swap(true) {
			f.Proof[len(f.Proof)/2] ^= 1
			made.ProofFile = f.Encode()
		}
		return nil
	})
	defer c.rules.set(nil)
	if _, _, err := circuitProof(ctx, c.acme, c.all[0].job(t, 400)); err != nil || !lied.Load() {
		t.Errorf("a device has lied: %v; the job: %v", lied.Load(), err)
	}
}

// refusesCircuits checks a cluster that has not enabled registered circuits.
func (w *world) refusesCircuits(ctx context.Context, t *testing.T) {
	t.Helper()
	acme, g := w.validator(ctx, t, "acme"), goldens(t)[0]
	wantCode(t, "a registration", errorOf(acme.RegisterCircuit(ctx, g.Circuit, "", "")), fault.CodeCircuitsOff)
	wantCode(t, "a job of a registered circuit", errorOf(acme.SubmitCircuit(ctx, g.CircuitRequest)), fault.CodeCircuitsOff)
}
