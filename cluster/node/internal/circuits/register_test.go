package circuits

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// voter is a state machine and a replica in memory. It fails the test if a file is stored or registered without a reservation.
type voter struct {
	self.Committer
	*Service
	t     *testing.T
	index uint64
	now   time.Time

	refusal  error                 // of every reservation
	reserved map[string][]fsm.File // by tenant
	files    map[fsm.Digest][]byte
	writes   int
}

func newVoter(t *testing.T) *voter {
	v := &voter{t: t, index: 1, now: time.Unix(1000, 0), reserved: map[string][]fsm.File{}, files: map[fsm.Digest][]byte{}}
	v.Service = &Service{Machine: fsm.NewMachine("test", v.check), Slots: verify.NewFairQueue(1), Commit: v, Replica: v, Now: func() time.Time { return v.now }}
	v.Machine.SetVoters(1, []fsm.NodeID{{1}})
	for _, c := range []fsm.Command{&fsm.Finalise{Version: fsm.CommandVersion}, &fsm.SetCircuitPolicy{CircuitPolicy: fsm.CircuitPolicy{Enabled: true}}} {
		_, err := v.Step(t.Context(), api.Caller{}, c, fsm.AuditNote{})
		v.check(err)
	}
	return v
}

func (v *voter) check(err error) {
	v.t.Helper()
	if err != nil {
		v.t.Fatal(err)
	}
}

func (v *voter) Linearize(context.Context) error { return nil }

func (v *voter) Step(_ context.Context, _ api.Caller, c fsm.Command, _ fsm.AuditNote) (*fsm.Result, error) {
	if put, ok := c.(*fsm.PutCircuit); ok && !slices.Equal(v.reserved[put.Tenant], put.Files()) {
		v.t.Errorf("a circuit is registered with the reservation %v", v.reserved)
	}
	command, err := fsm.Encode(c)
	v.check(err)
	v.index++
	result := v.Machine.Apply(v.index, command).(fsm.Result)
	return &result, result.Err
}

func (v *voter) Reserve(tenant string, _ uint64, files ...fsm.File) (done func(), err error) {
	if v.refusal != nil {
		return nil, v.refusal
	}
	v.reserved[tenant] = files
	return func() { delete(v.reserved, tenant) }, nil
}

func (v *voter) StoreCircuitFor(ctx context.Context, tenant string, blobs fsm.CircuitBlobs, body, _ []byte) error {
	return v.StorePieceFor(ctx, tenant, blobs.Fingerprint, body)
}

func (v *voter) StorePieceFor(_ context.Context, tenant string, d fsm.Digest, piece []byte) error {
	if v.files[d] == nil && !slices.Contains(v.reserved[tenant], fsm.File{Kind: fsm.CircuitArtifact, Digest: d, Bytes: uint64(len(piece))}) {
		v.t.Errorf("a file is stored with the reservation %v", v.reserved)
	}
	v.files[d] = piece
	v.writes++
	return nil
}

func (v *voter) Has(d fsm.Digest) bool { return v.files[d] != nil }

func (v *voter) Witness(_ context.Context, d fsm.Digest) ([]byte, error) { return v.files[d], nil }

// register registers the first golden definition for a tenant.
func (v *voter) register(tenant string) (*rppv1.RegisterCircuitResponse, error) {
	paths, err := filepath.Glob("../../../../prover/definition/testdata/*.circuit")
	v.check(err)
	file, err := os.ReadFile(paths[0])
	v.check(err)
	return v.Register(v.t.Context(), api.Caller{}, &rppv1.RegisterCircuitRequest{Tenant: tenant, Body: file})
}

func TestRegistrationNeedsSpaceAndBudget(t *testing.T) {
	v := newVoter(t)
	v.refusal = errors.New("no space")
	if _, err := v.register("a"); !errors.Is(err, v.refusal) || v.writes > 0 {
		t.Errorf("%d files are stored beyond the quota: %v", v.writes, err)
	}
	v.refusal = nil
	v.check(v.budget.charge("a", fsm.MaxTenantCircuitBytes, v.now))
	if _, err := v.register("a"); !fault.Is(err, fault.CodeOverload) || v.writes > 0 {
		t.Errorf("%d files are stored beyond the budget: %v", v.writes, err)
	}
	_, err := v.register("b")
	v.check(err)
	if v.budget.charge("b", fsm.MaxTenantCircuitBytes, v.now) == nil {
		t.Error("a registration costs no budget")
	}
	v.budget.fullAt["b"] = v.now.Add(time.Hour)
	if resp, err := v.register("b"); err != nil || !resp.Existing || v.writes != 2 || len(v.reserved) > 0 {
		t.Errorf("registering the circuit again leaves %d writes and the reservations %v: %v", v.writes, v.reserved, err)
	}
}

func TestTenantSeesOnlyItsOwnCircuits(t *testing.T) {
	v := newVoter(t)
	registered, err := v.register("a")
	v.check(err)
	for tenant, want := range map[string]int{"a": 1, "b": 0} {
		list, err := v.List(t.Context(), api.Caller{}, &rppv1.ListCircuitsRequest{Tenant: tenant})
		v.check(err)
		_, err = v.Get(t.Context(), api.Caller{}, &rppv1.GetCircuitRequest{Tenant: tenant, Fingerprint: registered.Circuit.Fingerprint})
		if len(list.Circuits) != want || fault.Is(err, fault.CodeNoCircuit) != (want == 0) {
			t.Errorf("tenant %s lists %d circuits, and gets %v", tenant, len(list.Circuits), err)
		}
	}
}

func TestPieceNeedsItsTenantsUploadAndSpace(t *testing.T) {
	v, piece := newVoter(t), []byte("piece")
	d := fsm.DigestOf(piece)
	blobs := fsm.CircuitBlobs{ValuesDigest: fsm.Pieces(d[:]).Digest(), ValuesBytes: uint64(len(piece)), Pieces: fsm.Pieces(d[:])}
	send := func(tenant string, index uint32, data string) error {
		_, err := v.StorePiece(t.Context(), api.Caller{}, &rppv1.StorePieceRequest{Tenant: tenant, PiecesDigest: blobs.ValuesDigest[:], Index: index, Data: []byte(data)})
		return err
	}
	wantMissing := func(when, tenant string, want int) {
		t.Helper()
		if missing, err := v.missingPieces(tenant, blobs); err != nil || len(missing) != want {
			t.Errorf("%s: tenant %s must send the pieces %v: %v", when, tenant, missing, err)
		}
	}
	wantMissing("at first", "a", 1)
	for name, err := range map[string]error{"another tenant": send("b", 0, "piece"), "other bytes": send("a", 0, "peace"), "another index": send("a", 1, "piece")} {
		if err == nil {
			t.Errorf("a piece with %s is accepted", name)
		}
	}
	v.refusal = errors.New("no space")
	if err := send("a", 0, "piece"); !errors.Is(err, v.refusal) || v.writes > 0 {
		t.Errorf("%d pieces are stored beyond the quota: %v", v.writes, err)
	}
	v.refusal = nil
	v.check(send("a", 0, "piece"))
	wantMissing("after the upload", "a", 0)
	wantMissing("after another tenant's upload", "b", 1)
	if v.budget.charge("b", fsm.MaxTenantCircuitBytes, v.now) == nil || len(v.reserved) > 0 {
		t.Errorf("an upload costs no budget, or leaves the reservations %v", v.reserved)
	}
	v.now = v.now.Add(artifact.DefaultPin)
	wantMissing("after the pin has ended", "a", 1)
}

func TestCircuitThatTheStateRefusesIsNotStored(t *testing.T) {
	v := newVoter(t)
	_, err := v.Step(t.Context(), api.Caller{}, &fsm.SuspendTenant{Name: "a"}, fsm.AuditNote{})
	v.check(err)
	if _, err := v.register("a"); !fault.Is(err, fault.CodeSuspended) || v.writes > 0 {
		t.Errorf("%d files of a suspended tenant are stored: %v", v.writes, err)
	}
}

func TestEachTenantRegainsItsBudgetButNoMore(t *testing.T) {
	var b budget
	now := time.Unix(1000, 0)
	for _, c := range []struct {
		after   time.Duration
		tenant  string
		bytes   uint64
		refused bool
	}{
		{0, "a", fsm.MaxTenantCircuitBytes, false}, {0, "b", 1, false}, {0, "a", 1, true},
		{9 * time.Hour, "a", fsm.MaxTenantCircuitBytes, false}, {0, "a", 1, true},
	} {
		now = now.Add(c.after)
		if err := b.charge(c.tenant, c.bytes, now); (err != nil) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
