package local

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/trust"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
)

// This file has the checks of TestDataOfReleasesOpen for the data that releases store from log version 8 on.

// checkTrustRecords fails unless every stored node knows the three voters, and the removal of a voter and its operator.
func checkTrustRecords(t *testing.T, dir string) {
	t.Helper()
	for _, node := range []string{"voter-1", "voter-2", "voter-3", "worker-1"} {
		record := must(trust.Load(identity.OS, datadir.Dir(filepath.Join(dir, node)).TrustFile()))(t).Message()
		if len(record.Voters) != 3 || len(record.Removed) < 2 {
			t.Errorf("the trust record of %s has %d voters and %d removed members", node, len(record.Voters), len(record.Removed))
		}
	}
}

// keepsOutcomes repeats a request that the release has answered, and fails if the request takes effect again.
func (w *world) keepsOutcomes(ctx context.Context, t *testing.T) {
	t.Helper()
	request := &rppv1.SetTenantRequest{Tenant: "once", Weight: proto.Uint32(2)}
	must(w.op.Tenants.Set(api.WithHeader(ctx, api.HeaderRequestID, "request-of-the-release"), request))(t)
	tenants := must(w.op.Tenants.List(ctx, &rppv1.ListTenantsRequest{}))(t).Tenants
	if !slices.ContainsFunc(tenants, func(tenant *rppv1.Tenant) bool { return tenant.Name == "once" && tenant.Limits.GetWeight() == 5 }) {
		t.Errorf("the repeated request has replaced the later weight of 5: %v", tenants)
	}
}

// refusesRemovedOperator calls as the operator that the release removed with its voter.
func (w *world) refusesRemovedOperator(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	retired := must(w.caller(filepath.Join(dir, "retired-operator")))(t)
	defer retired.Close()
	poll.Until(ctx, t, "the voters refuse the removed operator's certificate", waitLimit, func() error {
		ctx, cancel := context.WithTimeout(ctx, time.Second) // The caller would try the other voters for ever.
		defer cancel()
		_, err := retired.Cluster.ListTokens(ctx, &rppv1.ListTokensRequest{})
		if err == nil {
			t.Fatal("the removed operator has listed the tokens")
		}
		if w.log.count(string(fault.CodeRevoked)) == 0 {
			return err
		}
		return nil
	})
}

// keepsSharedRecords fails unless each voter's audit log has one record of the release's restore. A voter that did not
// recognise its stored records would write them again when it applies the snapshot and the log.
func (w *world) keepsSharedRecords(t *testing.T) {
	t.Helper()
	for _, voter := range w.Names()[:3] {
		log, count := w.Node(voter).Audit(), 0
		for _, record := range must(log.Scan(1, int(log.Head().Sequence)))(t) {
			if record.Action == "cluster.restore" {
				count++
			}
		}
		if count != 1 {
			t.Errorf("%s has %d audit records of the restore, want 1", voter, count)
		}
	}
}

// restoresCircuitInPieces restores the release's backup of a circuit with values in pieces. It then has a job of that
// circuit proved for a caller that lacks the values.
func (w *world) restoresCircuitInPieces(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	read := func(name string) []byte { return must(os.ReadFile(filepath.Join(dir, "circuit-in-pieces", name)))(t) }
	file := must(backup.Open(bytes.NewReader(read("backup"))))(t)
	onlyProof := userFile(t, dir, "main.aggregate")
	report := must(file.Check(backup.Options{WithoutProofs: true}))(t)
	for _, item := range report.Intact {
		blob := must(report.Read(item))(t)
		request := &rppv1.RestoreProofRequest{Digest: item.Digest[:], ProofFile: blob, CircuitBlob: !bytes.Equal(blob, onlyProof)}
		must(w.op.Cluster.RestoreProof(ctx, request))(t)
	}
	state := must(io.ReadAll(file.Restorable()))(t)
	digest := fsm.DigestOf(state)
	w.restore(ctx, t, &rppv1.RestoreRequest{Digest: digest[:], Size: uint64(len(state)), Data: state})

	job := caller.CircuitRequest{Circuit: must(caller.CircuitWith(read("body"), nil))(t), Statement: read("statement"), Traces: read("traces")}
	if _, _, err := circuitProof(ctx, w.validator(ctx, t, "pieces"), job); err != nil {
		t.Errorf("a job of the restored circuit: %v", err)
	}
}
