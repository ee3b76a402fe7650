package pipe

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/largecircuit"
	"rpp-node/prover/decode"
	"rpp-node/prover/shapetest"
)

// These clients belong to a cluster that never answers.
type (
	silentJobs     struct{ rppv1connect.JobServiceClient }
	silentCircuits struct {
		rppv1connect.CircuitServiceClient
	}
)

func (silentJobs) List(ctx context.Context, _ *connect.Request[rppv1.ListRequest]) (*connect.Response[rppv1.ListResponse], error) {
	<-ctx.Done()
	return nil, fault.New(fault.CodeNoLeader, "no leader")
}

func (silentCircuits) Get(ctx context.Context, _ *connect.Request[rppv1.GetCircuitRequest]) (*connect.Response[rppv1.GetCircuitResponse], error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestSlowRegistrationOutlastsALongerOutage(t *testing.T) {
	file, statement, traces := shapetest.Recursion{LogRows: 5, Queries: 1}.Files(t)
	bare, values, err := decode.Parts(file)
	if err != nil {
		t.Fatal(err)
	}
	s, err := decode.Body(bare)
	if err != nil {
		t.Fatal(err)
	}
	body, err := largecircuit.Commit(s, values)
	if err != nil {
		t.Fatal(err)
	}
	to := &caller.Caller{Client: &api.Client{Jobs: silentJobs{}, Circuits: silentCircuits{}}}
	for size, want := range map[int]time.Duration{1: silentPatience, 1 << 20: outagePatience} {
		circuit, err := caller.CircuitWith(body, make([]byte, size))
		if err != nil {
			t.Fatal(err)
		}
		r := caller.CircuitRequest{Tenant: "t", Circuit: circuit, Statement: statement, Traces: traces, Seed: new([32]byte), Delivery: caller.Stored}
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			_, err := new(call).hand(t.Context(), to, r, func() {})
			if waited := time.Since(began); !isDown(err) || waited != checkPause+want {
				t.Errorf("%d bytes of values: %v after %v", size, err, waited)
			}
		})
	}
}
