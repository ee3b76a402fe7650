package local

import (
	"bytes"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
)

// secretCounter returns a hiding circuit that counts from a secret, with the proof that local mode makes from the same seed.
func secretCounter(t *testing.T) golden { return secretCounterWith(t, system.Format08, 4, 4) }

func secretCounterWith(t *testing.T, format system.Format, salt, foldSalt int) golden {
	const logRows, secret = 7, 987654321
	f := field.KoalaBear
	b := air.NewBuilder(f, "counter", 1, 0)
	b.When(b.Transition(), func() { b.AssertEqual(b.Next(0), b.Main(0).Add(b.Const(1))) })
	params := fri.Params{LogBlowup: 2, MaxLogArity: 2, NumQueries: 16}
	protocol := system.DefaultProtocol(merkle.Poseidon2, params)
	protocol.Format, protocol.Hiding = format, system.Hiding{RandomCodewords: 4, Salt: salt, FoldSalt: foldSalt}
	packed := lookup.Pack(&air.Circuit{Field: f, Tables: []air.Table{b.Table()}}, []lookup.Rules{{Hiding: true}})
	s := must(system.NewCustom(packed, field.ExtOf(f, 4), merkle.Poseidon2, params, protocol))(t)
	trace := matrix.Matrix{Width: 1}
	for row := range uint64(1 << logRows) {
		trace.Values = append(trace.Values, f.FromUint(secret+row))
	}
	var traces bytes.Buffer
	if err := definition.WriteTraces(&traces, []matrix.Matrix{trace}); err != nil {
		t.Fatal(err)
	}
	statement := &verifier.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}}
	g := golden{definition: definition.Encode(s)}
	g.Name, g.Statement, g.Traces = "counter", definition.EncodeStatement(statement), traces.Bytes()
	g.AcceptWeaknesses = []string{"short-salt"}
	g.Circuit, g.Seed = must(caller.NewCircuit(g.definition))(t), (*[32]byte)([]byte("this seed stays off every voter."))

	cpu := device.NewCPU(1)
	local := must(engine.NewKey(g.system(t), cpu))(t)
	defer local.Release()
	local.Sys.Accepted = weakness.Of(weakness.ShortSalt)
	g.proof = must(engine.ProveUnchecked(local.Key, engine.NewWitness(local.Sys, statement, []matrix.Matrix{trace}, g.Seed), stark.Options{Device: cpu, Consume: true}))(t)
	return g
}

// awaitCircuit submits a job of either kind and waits for its end.
func awaitCircuit(ctx context.Context, t *testing.T, c *caller.Caller, r caller.CircuitRequest) *rppv1.Job {
	t.Helper()
	job := must(c.NewCircuitJob(r))(t)
	must(job.Submit(ctx))(t)
	return must(job.Wait(ctx, nil))(t)
}

func TestAttachedTraces(t *testing.T) {
	t.Parallel()
	ctx, w := start(t, 1, 1)
	w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
	acme := w.validator(ctx, t, "acme")
	prove := func(t *testing.T, g golden) *rppv1.Job {
		t.Helper()
		job := awaitCircuit(ctx, t, acme, g.CircuitRequest)
		if job.State != rppv1.JobState_JOB_STATE_RELEASED {
			t.Fatalf("%s: the job is %s: %s %s", g.Name, job.State, job.Code, job.Reason)
		}
		g.check(t, must(acme.FetchCircuitProof(ctx, g.Circuit, job.Id, job))(t))
		return job
	}

	t.Run("the same bytes as Plonky3", func(t *testing.T) {
		for _, g := range goldens(t) {
			var fed caller.Feeding
			g.Delivery, g.Progress = caller.Attached, func(f caller.Feeding) { fed = f }
			if job := prove(t, g); !job.Spec.Attached || fed.Sent == 0 || fed.Sent != fed.Total {
				t.Errorf("%s: attached: %t, progress: %+v", g.Name, job.Spec.Attached, fed)
			}
		}
	})

	t.Run("hiding in format 0.7 with unusual salts", func(t *testing.T) { prove(t, secretCounterWith(t, system.Format07, 32, 1)) })

	t.Run("a broken trace", func(t *testing.T) {
		g := squares(t, 6, 1, 8)
		g.Delivery = caller.Attached
		broken := g.CircuitRequest
		broken.Traces = bytes.Clone(g.Traces)
		broken.Traces[len(broken.Traces)-4*field.WordBytes] ^= 1
		job := awaitCircuit(ctx, t, acme, broken)
		if job.Code != string(fault.CodeInvalidWitness) || !strings.Contains(job.Reason, `table "squares": constraint 0 does not vanish on row 60`) {
			t.Errorf("the job is %s: %s %s", job.State, job.Code, job.Reason)
		}
		if v := job.Violation; v.GetTable() != "squares" || v.Row != 60 {
			t.Errorf("the violation is %v", v)
		}
		if q := must(w.op.Cluster.ListQuarantine(ctx, &rppv1.ListQuarantineRequest{}))(t).Entries; len(q) != 0 {
			t.Errorf("quarantined: %v", q)
		}
		prove(t, g)
	})

	t.Run("a hiding circuit", func(t *testing.T) {
		g := secretCounter(t)
		// A voter encrypts the witnesses that it stores, so a search of its files alone would miss them.
		stores := func(job *rppv1.Job) bool {
			return must(w.op.Cluster.RestoreProof(ctx, &rppv1.RestoreProofRequest{Digest: job.Spec.WitnessDigest}))(t).Stored
		}
		if job := prove(t, g); !job.Spec.Attached || stores(job) {
			t.Errorf("attached: %t; the voter stores the witness: %t", job.Spec.Attached, stores(job))
		}
		secrets := [][]byte{g.Seed[:], g.Traces[len(g.Traces)-16:]}
		err := filepath.WalkDir(w.opt.Dir, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.Type().IsRegular() {
				return nil // a running node replaces its files
			}
			contents, _ := os.ReadFile(path)
			for _, secret := range secrets {
				if bytes.Contains(contents, secret) {
					t.Errorf("%s contains a secret", path)
				}
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
		g.Delivery = caller.Stored
		user := w.validator(ctx, t, "acme")
		witness := slices.Concat(must(g.Circuit.Circuit().WitnessPieces(g.Statement, g.Traces, g.Seed))(t)...)
		for form, req := range map[string]*rppv1.SubmitRequest{
			"files":       {CircuitFingerprint: g.fingerprint(), Statement: g.Statement, Traces: g.Traces, Seed: g.Seed[:]},
			"one witness": {CircuitFingerprint: g.fingerprint(), Witness: witness},
		} {
			_, err := user.Jobs.Submit(ctx, req)
			digest := blake3.Sum256(witness)
			isStored := stores(&rppv1.Job{Spec: &rppv1.Spec{WitnessDigest: digest[:]}})
			if !fault.Is(err, fault.CodeField) || !strings.Contains(fault.Of(err).Remedy, "store_hiding_traces") || isStored {
				t.Errorf("a call with %s, and without consent: %v; the voter stores the witness: %t", form, err, isStored)
			}
		}
		if job := prove(t, g); job.Spec.Attached || !stores(job) {
			t.Errorf("on request: attached: %t; the voter stores the witness: %t", job.Spec.Attached, stores(job))
		}
	})

	t.Run("a program draws a seed for each proof", func(t *testing.T) {
		g := secretCounter(t)
		program := must(client.Open(w.validatorDir("acme"), w.Addresses()...))(t)
		defer program.Close()
		r := client.CircuitRequest{Circuit: must(client.NewCircuit(g.definition))(t), Statement: g.Statement, Traces: g.Traces}
		if bytes.Equal(must(program.ProveCircuit(ctx, r))(t), must(program.ProveCircuit(ctx, r))(t)) {
			t.Error("two hiding proofs are equal")
		}
	})
}

// Every certificate of a new cluster has the founder's issuer in its chain, and a worker must still accept the caller.
func TestAttachedJobAfterTheFounderIsRemoved(t *testing.T) {
	t.Parallel()
	const founder = "voter-1"
	ctx, w := start(t, 3, 2)
	w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
	acme := w.validator(ctx, t, "acme")
	credential := must(identity.OpenDir(identity.OS, filepath.Join(w.opt.Dir, founder, "identity")).Load("test"))(t)
	asFounder := transport.NewDialer(transport.DialerConfig{
		Base: transport.TCP, Credentials: credential,
		Verifier: identity.NewVerifier(identity.Trust{Cluster: "test", Roots: credential.Roots(), Now: time.Now}),
	}).HTTPClient(nil)
	defer asFounder.CloseIdleConnections()
	callWorker := func(worker string) error {
		c := api.NewClient(api.ClientConfig{HTTP: asFounder, Addresses: []string{w.Node(worker).APIAddress()}, Once: true})
		_, err := c.Cluster.Status(ctx, &rppv1.StatusRequest{})
		return err
	}
	poll.Until(ctx, t, "a worker accepts the founder", waitLimit, func() error { return callWorker("worker-1") })

	w.Stop(founder)
	w.leaderName(ctx, t)
	w.remove(ctx, t, founder)
	for _, worker := range []string{"worker-1", "worker-2"} {
		poll.True(t, worker+" knows of the removal", func() bool { return callWorker(worker) != nil })
	}

	g := squares(t, 6, 1, 8)
	g.Delivery = caller.Attached
	if job := awaitCircuit(ctx, t, acme, g.CircuitRequest); job.State != rppv1.JobState_JOB_STATE_RELEASED {
		t.Errorf("the attached job is %s: %s %s", job.State, job.Code, job.Reason)
	}
}
