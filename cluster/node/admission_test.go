package node

import (
	"context"
	"flag"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/cluster/test/extremes"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/weakness"
)

var firstDefinition = flag.Uint64("first-definition", 0, "the first seed of TestAdmissionGate")

// admissions calls the leader's services directly, so a measurement leaves out only the transfer of a request.
type admissions struct {
	*world
	ctx context.Context
	// measure runs a call, which is "register" or "submit", and returns the call's error.
	measure func(call string, c extremes.Case, run func() error) error
}

// startAdmissions starts a leader with idle workers, among which the scheduler plans each accepted job.
func startAdmissions(t *testing.T) *admissions {
	_, w := start(t, 1, 2)
	w.held()
	_, err := w.op.Circuits.Configure(t.Context(), &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}})
	check(t, err)
	return &admissions{world: w, ctx: t.Context()}
}

// try registers a case for a new tenant, and submits its job. It returns how far the case has come.
func (a *admissions) try(tenant string, c extremes.Case) (outcome string) {
	n := a.leader()
	req := &rppv1.RegisterCircuitRequest{Tenant: tenant, Body: c.Body}
	if int64(len(c.Body))+c.ValuesBytes < api.DefinitionBytesMax-4 {
		req.Body = c.File() // A whole file is the costliest form.
	} else {
		req.PieceDigests = []byte(strings.Repeat("a digest of thirty-two bytes, no", int((c.ValuesBytes+fsm.PieceBytes-1)/fsm.PieceBytes)))
	}
	var registered *rppv1.RegisterCircuitResponse
	err := a.measure("register", c, func() (err error) {
		registered, err = n.services.circuits.Register(a.ctx, api.Caller{}, req)
		return err
	})
	if err != nil {
		return a.refused("registration", err)
	}
	fingerprint := fsm.DigestOf(c.Body)
	if registered.Circuit != nil {
		fingerprint = fsm.Digest(registered.Circuit.Fingerprint)
	} else { // Admission does not read the values, so the test saves their upload.
		a.registerWithoutPieces(tenant, c.Body, fsm.Pieces(req.PieceDigests))
	}
	var resp *rppv1.SubmitResponse
	err = a.measure("submit", c, func() (err error) {
		resp, err = n.services.jobs.Submit(a.ctx, api.Caller{}, &rppv1.SubmitRequest{
			Tenant: tenant, CircuitFingerprint: fingerprint[:], Statement: c.Statement, WitnessDigest: fingerprint[:],
			AcceptWeaknesses: weakness.Leaks.Strings(),
		})
		return err
	})
	if outcome = "accepted"; err != nil {
		outcome = a.refused("job", err)
	} else {
		check(a.t, n.Say(a.ctx, &fsm.CancelJob{Tenant: tenant, Job: fsm.JobID(resp.Job.Id)}, a.now().UnixMilli()))
	}
	check(a.t, n.Say(a.ctx, &fsm.DropCircuit{Tenant: tenant, Fingerprint: fingerprint}, a.now().UnixMilli()))
	return outcome
}

func (a *admissions) registerWithoutPieces(tenant string, body []byte, pieces fsm.Pieces) {
	n := a.leader()
	blobs, err := keys.OpenInPieces(body, pieces)
	check(a.t, err)
	check(a.t, n.replica.StoreCircuitFor(a.ctx, tenant, blobs, body, nil))
	check(a.t, n.Say(a.ctx, &fsm.PutCircuit{Tenant: tenant, CircuitBlobs: blobs}, a.now().UnixMilli()))
}

func (a *admissions) refused(what string, err error) string {
	if fault.Is(err, fault.CodeInternal) {
		a.t.Errorf("the %s: %v", what, err)
	}
	return fmt.Sprintf("%s_%.4s", what, fault.Of(err).Code)
}

// tryExtremes tries the corner cases and some random definitions. A quarter of the jobs must be accepted.
func (a *admissions) tryExtremes(count uint64) (outcomes map[string]int) {
	outcomes = map[string]int{}
	corners := 0
	for c := range extremes.Corners() {
		corners++
		outcomes[a.try(fmt.Sprint("corner-", corners), c)]++
	}
	for seed := *firstDefinition; seed < *firstDefinition+count; seed++ {
		outcomes[a.try(fmt.Sprint("seed-", seed), extremes.Random(seed))]++
		if seed%20 == 0 {
			check(a.t, a.leader().CollectIn(a.ctx, 3*time.Hour))
			a.t.Logf("seed %d: %v", seed, outcomes)
		}
	}
	if outcomes["accepted"] < int(count)/4 {
		a.t.Errorf("too few jobs have passed all steps of admission: %v", outcomes)
	}
	return outcomes
}

// allocatedBy returns the bytes that the whole process allocates during a call. They stand for the call's work, because
// they do not depend on the machine.
func allocatedBy(run func() error) (bytes uint64, err error) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	err = run()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc, err
}

// TestAdmissionGate limits the bytes that the leader allocates to register an extreme circuit, and to admit its job.
func TestAdmissionGate(t *testing.T) {
	testenv.Gate(t, "gate-tenants")
	// The costliest corner case allocates 256 MiB, for a definition of 16 MiB.
	const limitBytes = 384 << 20
	count := uint64(testenv.Scaled(t, 1000))
	synctest.Test(t, func(t *testing.T) {
		a := startAdmissions(t)
		most, shapes := map[string]uint64{}, map[string]string{}
		a.measure = func(call string, c extremes.Case, run func() error) error {
			bytes, err := allocatedBy(run)
			if bytes > limitBytes {
				t.Errorf("%s has allocated %d MiB, want at most %d: %s", call, bytes>>20, limitBytes>>20, c.Shape)
			}
			if bytes > most[call] {
				most[call], shapes[call] = bytes, c.Shape
			}
			return err
		}
		outcomes := a.tryExtremes(count)
		fmt.Printf("admission definitions=%d register_max_mib=%d submit_max_mib=%d outcomes=%v\n", count, most["register"]>>20, most["submit"]>>20, outcomes)
		fmt.Printf("admission costliest to register: %s\nadmission costliest to submit: %s\n", shapes["register"], shapes["submit"])
	})
}

// The work of admission must not be the product of the chunks, the cosets and the numbers of threads.
func TestAdmissionVisitsTheChunksOnlyAFewTimes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := startAdmissions(t)
		a.measure = func(call string, _ extremes.Case, run func() error) error {
			bytes, err := allocatedBy(run)
			if mebibytes := bytes >> 20; mebibytes > 128 {
				t.Errorf("%s has allocated %d MiB", call, mebibytes)
			}
			return err
		}
		if outcome := a.try("acme", extremes.MostChunks()); outcome != "accepted" {
			t.Errorf("the outcome is %s", outcome)
		}
	})
}
