package clusterjobs

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/largecircuit"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/shapetest"
)

// silentNode is the transport to a cluster that never answers.
type silentNode struct{}

func (silentNode) RoundTrip(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, r.Context().Err()
}

func TestSlowRegistrationOutlastsALongerOutage(t *testing.T) {
	file, statement, traces := shapetest.Recursion{LogRows: 5, Queries: 1}.Files(t)
	bare, values, err := usercircuit.Parts(file)
	if err != nil {
		t.Fatal(err)
	}
	s, err := usercircuit.Body(bare)
	if err != nil {
		t.Fatal(err)
	}
	body, err := largecircuit.Commit(s, values)
	if err != nil {
		t.Fatal(err)
	}
	silent := api.ClientConfig{HTTP: &http.Client{Transport: silentNode{}}, Addresses: []string{"a:1"}}
	to := &caller.Caller{Client: api.NewClient(silent)}
	for size, want := range map[int]time.Duration{1: silentTimeout, 1 << 20: OutageTimeout} {
		circuit, err := caller.CircuitWith(body, make([]byte, size))
		if err != nil {
			t.Fatal(err)
		}
		r := caller.CircuitRequest{Tenant: "t", Circuit: circuit, Statement: statement, Traces: traces, Seed: new([32]byte), Delivery: caller.Stored}
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			_, err := new(Cluster).hand(t.Context(), to, r, true, func() {})
			if waited := time.Since(began); !isDown(err) || waited != checkPause+want {
				t.Errorf("%d bytes of values: %v after %v", size, err, waited)
			}
		})
	}
}
