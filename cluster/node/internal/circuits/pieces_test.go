package circuits

import (
	"context"
	"errors"
	"math"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/extremes"
	"rpp-node/store/artifact"
)

// pieceCount is the smallest number of whole pieces that exceeds api.DefinitionBytesMax.
const pieceCount = 5

// uploader sends a circuit in pieces to a voter, and records until when a quorum has pinned each piece.
type uploader struct {
	*voter
	body        []byte
	values      []byte // piece i begins at byte i
	pieces      fsm.Pieces
	pinnedUntil map[fsm.Digest]time.Time
	unstorable  fsm.Digest // a piece that reaches only the leader
}

func newUploader(t *testing.T) *uploader {
	u := &uploader{
		voter: newVoter(t), body: extremes.WithValues(pieceCount * fsm.PieceBytes),
		values: make([]byte, fsm.PieceBytes+pieceCount), pinnedUntil: map[fsm.Digest]time.Time{},
	}
	u.Replica = u
	for i := range pieceCount {
		u.values[i] = byte(i + 1)
	}
	for i := range pieceCount {
		u.pieces += fsm.PiecesOf(u.values[i:][:fsm.PieceBytes])
	}
	return u
}

var errNoQuorum = errors.New("no quorum")

func (u *uploader) StorePieceFor(ctx context.Context, tenant string, d fsm.Digest, piece []byte) error {
	if tenant == "" || fsm.DigestOf(piece) != d {
		u.t.Errorf("a piece is stored for tenant %q, or under another digest", tenant)
	}
	u.check(u.voter.StorePieceFor(ctx, tenant, d, piece))
	if d == u.unstorable {
		return errNoQuorum
	}
	u.pinnedUntil[d] = u.now.Add(artifact.DefaultPin)
	return nil
}

func (u *uploader) Witness(_ context.Context, d fsm.Digest) ([]byte, error) {
	if !u.Has(d) {
		return nil, artifact.ErrNotFound
	}
	return u.files[d], nil
}

func (v *voter) Finish(ctx context.Context, caller api.Caller, c fsm.Command, note fsm.AuditNote, _ proto.Message) (*fsm.Result, error) {
	return v.Step(ctx, caller, c, note)
}

func (u *uploader) announce(tenant, name string) (*rppv1.RegisterCircuitResponse, error) {
	return u.Register(u.t.Context(), api.Caller{}, &rppv1.RegisterCircuitRequest{Tenant: tenant, Name: name, Body: u.body, PieceDigests: []byte(u.pieces)})
}

// wantMissing checks that a registration asks for these pieces, and that it succeeds only if there are none.
func (u *uploader) wantMissing(tenant string, want ...uint32) {
	u.t.Helper()
	resp, err := u.announce(tenant, "")
	u.check(err)
	if !slices.Equal(resp.MissingPieces, want) || (resp.Circuit != nil) != (len(want) == 0) {
		u.t.Fatalf("tenant %s gets %v, want the missing pieces %v", tenant, resp, want)
	}
}

func (u *uploader) send(tenant string, indices ...uint32) error {
	digest := u.pieces.Digest()
	for _, i := range indices {
		req := &rppv1.StorePieceRequest{Tenant: tenant, PiecesDigest: digest[:], Index: i, Data: u.values[i:][:fsm.PieceBytes]}
		if _, err := u.StorePiece(u.t.Context(), api.Caller{}, req); err != nil {
			return err
		}
	}
	return nil
}

// wantSpent checks how many bytes of its budget a tenant has used.
func (v *voter) wantSpent(tenant string, want int) {
	v.t.Helper()
	owed := max(v.budget.fullAt[tenant].Sub(v.now), 0)
	if got := int(math.Round(owed.Hours() * fsm.MaxTenantCircuitBytes)); got != want {
		v.t.Errorf("tenant %s has used %d bytes of its budget, want %d", tenant, got, want)
	}
}

func (v *voter) namesOf(tenant string) (names []string) {
	list, err := v.List(v.t.Context(), api.Caller{}, &rppv1.ListCircuitsRequest{Tenant: tenant})
	v.check(err)
	for _, c := range list.Circuits {
		names = append(names, c.Name)
	}
	return names
}

func TestCircuitIsRegisteredOnlyWithAllItsPieces(t *testing.T) {
	const discounted = pieceCount * fsm.PieceBytes / fsm.PiecesDiscount
	u := newUploader(t)
	u.wantMissing("a", 0, 1, 2, 3, 4)
	u.check(u.send("a", 4, 0, 1, 2))
	u.unstorable = u.pieces.At(3)
	if err := u.send("a", 3); !errors.Is(err, errNoQuorum) {
		t.Errorf("a piece without a quorum gives %v", err)
	}
	u.unstorable = fsm.Digest{}
	u.wantMissing("a", 3)
	u.wantSpent("a", discounted)
	if names := u.namesOf("a"); len(names) > 0 || len(u.reserved) > 0 {
		t.Errorf("the unfinished upload leaves the circuits %q and the reservations %v", names, u.reserved)
	}
	u.check(u.send("a", 3))
	u.wantMissing("a")
	u.wantSpent("a", discounted+leastCharge)

	// The digests of another tenant's values give neither these values nor their discount.
	u.wantMissing("b", 0, 1, 2, 3, 4)
	u.wantSpent("b", discounted)

	u.now = u.now.Add(2 * artifact.DefaultPin)
	u.wantMissing("a")
	registered := u.pieces
	u.pieces = registered[len(fsm.Digest{}):] + registered[:len(fsm.Digest{})]
	u.wantMissing("a", 0, 1, 2, 3, 4)
	u.pieces = registered

	u.now = u.now.Add(2 * artifact.DefaultPin)
	delete(u.files, u.pieces.At(4))
	u.wantMissing("a", 0, 1, 2, 3, 4)
	u.check(u.send("a", 0, 1, 2, 3, 4))
	u.wantMissing("a")
	u.wantSpent("a", 0)
}

func TestUploadNeedsSpaceAndBudgetBeforeItsFirstPiece(t *testing.T) {
	u := newUploader(t)
	u.refusal = errors.New("no space")
	if _, err := u.announce("a", ""); !errors.Is(err, u.refusal) {
		t.Errorf("an upload beyond the quota gives %v", err)
	}
	u.refusal = nil
	u.check(u.budget.charge("a", fsm.MaxTenantCircuitBytes, u.now))
	if _, err := u.announce("a", ""); !fault.Is(err, fault.CodeOverload) {
		t.Errorf("an upload beyond the budget gives %v", err)
	}
	if err := u.send("a", 0); !fault.Is(err, fault.CodeNoCircuit) || u.writes > 0 {
		t.Errorf("%d pieces of a refused upload are stored: %v", u.writes, err)
	}
}

func TestSmallValuesCountInFull(t *testing.T) {
	v, values := newVoter(t), make([]byte, 1<<20)
	body := extremes.WithValues(len(values))
	_, err := v.Register(t.Context(), api.Caller{}, &rppv1.RegisterCircuitRequest{Tenant: "a", Body: body, PieceDigests: []byte(fsm.PiecesOf(values))})
	if !fault.Is(err, fault.CodeField) {
		t.Errorf("small values in pieces give %v", err)
	}
	for _, tenant := range []string{"a", "b", "a"} {
		_, err = v.Register(t.Context(), api.Caller{}, &rppv1.RegisterCircuitRequest{Tenant: tenant, Body: body, Values: values})
		v.check(err)
		v.wantSpent(tenant, len(body)+len(values))
	}
}

func TestSlowUploadKeepsItsPiecesPinned(t *testing.T) {
	u := newUploader(t)
	u.wantMissing("a", 0, 1, 2, 3, 4)
	for next := range uint32(pieceCount) {
		u.now = u.now.Add(artifact.DefaultPin * 2 / 5)
		for i := range int(next) {
			if !u.pinnedUntil[u.pieces.At(i)].After(u.now) {
				t.Errorf("piece %d has lost its pin before piece %d", i, next)
			}
		}
		u.check(u.send("a", next))
	}
	u.wantMissing("a")
}

func TestPieceThatCannotBeRenewedIsRequestedAgain(t *testing.T) {
	u := newUploader(t)
	u.wantMissing("a", 0, 1, 2, 3, 4)
	u.check(u.send("a", 0, 1, 2))
	u.now = u.now.Add(pieceRenewal + time.Second)
	lost := u.files[u.pieces.At(0)]
	delete(u.files, u.pieces.At(0))
	u.unstorable = u.pieces.At(2)
	if err := u.send("a", 3); !errors.Is(err, errNoQuorum) {
		t.Errorf("a renewal without a quorum gives %v", err)
	}
	u.files[u.pieces.At(0)] = lost // The leader's own copy says nothing about the other voters.
	u.wantMissing("a", 0, 4)
	u.now = u.now.Add(pieceLifetime - pieceRenewal)
	u.wantMissing("a", 0, 2, 4)

	u.Machine.SetVoters(u.index+1, []fsm.NodeID{{1}, {2}})
	u.wantMissing("a", 0, 1, 2, 3, 4)
}

func TestRenamingAndRemovalAffectOnlyTheirTenant(t *testing.T) {
	v, values := newVoter(t), make([]byte, 1<<20)
	body := extremes.WithValues(len(values))
	for _, step := range []struct{ tenant, name, want string }{{"a", "first", "first"}, {"b", "other", "other"}, {"a", "", "first"}, {"a", "second", "second"}} {
		resp, err := v.Register(t.Context(), api.Caller{}, &rppv1.RegisterCircuitRequest{Tenant: step.tenant, Name: step.name, Body: body, Values: values})
		v.check(err)
		if stored := v.namesOf(step.tenant); resp.Circuit.Name != step.want || !slices.Equal(stored, []string{step.want}) {
			t.Errorf("%+v: the answer has the name %q, and the state has %q", step, resp.Circuit.Name, stored)
		}
	}
	fingerprint := fsm.DigestOf(body)
	_, err := v.Remove(t.Context(), api.Caller{}, &rppv1.RemoveCircuitRequest{Tenant: "a", Fingerprint: fingerprint[:]})
	v.check(err)
	if left := v.namesOf(""); !slices.Equal(left, []string{"other"}) {
		t.Errorf("the removal leaves %q", left)
	}
}
