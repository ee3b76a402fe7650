package profiles

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"connectrpc.com/connect/v2"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/profiling"
	"rpp-node/cluster/node/internal/self"
)

// silentDevices never answer.
type silentDevices struct{}

func (d silentDevices) ProfileSource(string) (profiling.Source, error) { return d, nil }

func (silentDevices) Profile(ctx context.Context, _ string, _ time.Duration) ([]byte, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestCallsAreBoundedInNumberAndTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &Profiler{Self: &self.Self{}, Devices: silentDevices{}}
		p.Self.Name = "a"
		call := func(want fault.Code) {
			if _, err := p.Profile(t.Context(), api.Caller{}, &rppv1.ProfileRequest{Target: "a/0", Kind: profiling.Heap}); !fault.Is(err, want) {
				t.Errorf("got %v, want %s", err, want)
			}
		}
		for range maxCalls {
			go call(fault.CodeNoDevice)
		}
		synctest.Wait()
		call(fault.CodeOverload)
		time.Sleep(deviceTimeout)
		synctest.Wait()
		call(fault.CodeNoDevice)
	})
}

func TestUnreachableNodeIsNamed(t *testing.T) {
	err := explain(connect.NewError(connect.CodeUnavailable, "refused"), "w1")
	if !fault.Is(err, fault.CodeUnreachable) || !strings.Contains(err.Error(), "w1 cannot be reached") || errors.Unwrap(err) != nil {
		t.Error(err)
	}
}
