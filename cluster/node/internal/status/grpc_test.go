package status

import (
	"testing"

	"connectrpc.com/connect/v2"
)

func TestServedServices(t *testing.T) {
	for _, s := range []string{"", "rpp.v1.JobService", "rpp.v1.ClusterService", "grpc.health.v1.Health"} {
		if err := served(s); err != nil {
			t.Errorf("%q: %v", s, err)
		}
	}
	for _, s := range []string{"rpp.v1", "rpp.v1.JobService/Submit", "rpp.v1.JobServic", "nothing", "/"} {
		if connect.CodeOf(served(s)) != connect.CodeNotFound {
			t.Errorf("%q: %v, want not found", s, served(s))
		}
	}
}
