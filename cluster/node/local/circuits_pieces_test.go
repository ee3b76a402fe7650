package local

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/engine"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit"
)

// piecesWidth gives wideCircuit 73 MiB of values, which are five pieces.
const piecesWidth = 292

func TestValuesInPiecesAreSentOnce(t *testing.T) {
	testenv.FullOnly(t, "moves 73 MiB between four nodes")
	ctx, w := start(t, 3, 1)
	w.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
	acme := w.validator(ctx, t, "acme")
	r, file := wideCircuit(t, piecesWidth)
	_, values, err := usercircuit.Parts(file)
	if err != nil {
		t.Fatal(err)
	}
	body := r.Circuit.Circuit().Body()
	// prove uses a new Circuit, as another process would.
	prove := func(what string, want rppv1.JobState, wantPieces int) {
		t.Helper()
		pieces := 0
		r.Circuit = must(caller.CircuitWith(body, values))(t)
		r.Uploading = func(int64, int64) { pieces++ }
		// An election makes the caller send pieces again.
		job := awaitCircuit(ctx, t, acme, r)
		if job.State != want || pieces < wantPieces || wantPieces == 0 && pieces > 0 {
			t.Fatalf("%s: %d pieces were sent, and the job is %s: %s %s", what, pieces, job.State, job.Code, job.Reason)
		}
		if want == rppv1.JobState_JOB_STATE_FAILED && !strings.Contains(job.Remedy, "export the definition again") {
			t.Errorf("%s: the remedy is %q", what, job.Remedy)
		}
	}
	values[len(values)-4] ^= 1
	prove("wrong values", rppv1.JobState_JOB_STATE_FAILED, 5)
	values[len(values)-4] ^= 1
	prove("the right values", rppv1.JobState_JOB_STATE_RELEASED, 5)
	r.Statement = zeros{logRows: 16}.statement(1)
	prove("a second proof", rppv1.JobState_JOB_STATE_RELEASED, 0)

	// A damaged file neither gets the released proof, nor replaces the right values.
	damaged := slices.Concat(body, []byte{1, 0, 0, 0}, values)
	damaged[len(damaged)-4] ^= 1
	bad := r
	bad.Circuit = must(caller.NewCircuit(damaged))(t)
	_, submitted := must(acme.NewCircuitJob(bad))(t).Submit(ctx)
	_, registered := acme.RegisterCircuit(ctx, bad.Circuit, "", "")
	if !errors.Is(submitted, engine.ErrCommitment) || !errors.Is(registered, engine.ErrCommitment) {
		t.Errorf("a damaged file: submitting gives %v, and registering gives %v", submitted, registered)
	}

	again := must(acme.RegisterShowing(ctx, r.Circuit, "", "named", nil))(t)
	if !again.Existing || again.Circuit.Name != "named" {
		t.Errorf("a second registration: %v", again)
	}
	digestsAreNotEnough(ctx, t, w.validator(ctx, t, "other"), body, values)
}

// digestsAreNotEnough checks that a tenant must send the pieces itself, although the voters have them.
func digestsAreNotEnough(ctx context.Context, t *testing.T, other *caller.Caller, body, values []byte) {
	t.Helper()
	pieces := fsm.PiecesOf(values)
	digest := pieces.Digest()
	store := func(index uint32, data []byte) error {
		return errorOf(other.Circuits.StorePiece(ctx, &rppv1.StorePieceRequest{PiecesDigest: digest[:], Index: index, Data: data}))
	}
	if err := store(0, values[:1]); !fault.Is(err, fault.CodeNoCircuit) {
		t.Errorf("a piece without a registration: %v", err)
	}
	resp := must(other.Circuits.Register(ctx, &rppv1.RegisterCircuitRequest{Body: body, PieceDigests: []byte(pieces)}))(t)
	if !slices.Equal(resp.MissingPieces, []uint32{0, 1, 2, 3, 4}) || len(circuitsOf(ctx, t, other)) > 0 {
		t.Errorf("a registration by digests: %v", resp)
	}
	for index, data := range map[uint32][]byte{0: values[:1], 1: values[:fsm.PieceBytes], 5: values[:1]} {
		if err := store(index, data); !fault.Is(err, fault.CodeCircuit) && !fault.Is(err, fault.CodeNoCircuit) { // The leader may be new.
			t.Errorf("wrong bytes for piece %d: %v", index, err)
		}
	}
}
