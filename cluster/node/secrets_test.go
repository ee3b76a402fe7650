package node

import (
	"bytes"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/usercircuit/shapetest"
)

func wantWiped(t *testing.T, what string, buffers ...[]byte) {
	t.Helper()
	if all := slices.Concat(buffers...); len(all) == 0 || bytes.Count(all, []byte{0}) != len(all) {
		t.Errorf("%s: its %d bytes are not wiped", what, len(all))
	}
}

// Every way out of a submission wipes the witness, but only after the slowest voter has received it.
func TestVotersWipeAStoredWitness(t *testing.T) {
	file := func(ending string) []byte {
		b, err := os.ReadFile("../../prover/usercircuit/testdata/08-batch-goldilocks2-poseidon2w8-hiding-salt4." + ending)
		check(t, err)
		return b
	}
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		defer w.held()()
		w.setDelay(time.Millisecond, 20*time.Millisecond)
		setFloor := func(bits uint32) {
			settings := &rppv1.CircuitSettings{Enabled: true, FloorProvenBits: bits}
			_, err := w.op.Circuits.Configure(ctx, &rppv1.ConfigureCircuitsRequest{Settings: settings})
			check(t, err)
		}
		setFloor(0)
		circuit, err := w.validator("acme").Circuits.Register(ctx, &rppv1.RegisterCircuitRequest{Body: file("circuit")})
		check(t, err)
		submit := func(what, tenant string, seed byte) (*rppv1.SubmitResponse, error) {
			req := &rppv1.SubmitRequest{
				Tenant: tenant, CircuitFingerprint: circuit.Circuit.Fingerprint,
				Statement: file("statement"), Traces: file("traces"), Seed: shapetest.Seed(seed)[:], StoreHidingTraces: true,
			}
			resp, err := w.leader().services.jobs.Submit(ctx, api.Caller{}, req)
			time.Sleep(time.Second)
			synctest.Wait()
			wantWiped(t, what, req.Witness, req.Traces, req.Seed)
			return resp, err
		}

		accepted, err := submit("a new job", "acme", 1)
		check(t, err)
		for _, name := range w.names[:3] {
			stored, err := w.node(name).stores.Artifacts.Get([32]byte(accepted.Job.Spec.WitnessDigest))
			if err != nil || !bytes.Contains(stored, file("traces")) {
				t.Errorf("%s has not stored the traces: %v", name, err)
			}
		}
		if again, err := submit("a repeated job", "acme", 1); err != nil || !again.Existing {
			t.Errorf("the repeated job: %v, %v", again, err)
		}
		_, err = submit("a job of an unknown circuit", "other", 2)
		wantCode(t, "an unknown circuit", err, fault.CodeNoCircuit)
		setFloor(100)
		_, err = submit("a job below the floor", "acme", 3)
		wantCode(t, "a job below the floor", err, fault.CodeFloor)

		follower := replica.Server{Replica: w.node("voter-2").replica}
		for what, digest := range map[string]fsm.Digest{"a replicated witness": fsm.DigestOf(file("traces")), "a damaged witness": {}} {
			req := &internalv1.StoreWitnessRequest{Witness: file("traces"), Digest: digest[:]}
			if _, err := follower.StoreWitness(ctx, api.Caller{}, req); (err == nil) != (digest != fsm.Digest{}) {
				t.Errorf("%s: %v", what, err)
			}
			wantWiped(t, what, req.Witness)
		}
	})
}
