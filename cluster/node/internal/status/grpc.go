package status

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"connectrpc.com/connect"
	"connectrpc.com/grpchealth"

	"rpp-node/cluster/api"
)

// Check implements the gRPC health check. The status is SERVING if the node is ready.
func (loc *Local) Check(_ context.Context, req *grpchealth.CheckRequest) (*grpchealth.CheckResponse, error) {
	if err := served(req.Service); err != nil {
		return nil, err
	}
	if len(loc.Ready()) > 0 {
		return &grpchealth.CheckResponse{Status: grpchealth.StatusNotServing}, nil
	}
	return &grpchealth.CheckResponse{Status: grpchealth.StatusServing}, nil
}

// Watch calls look every second, so that the gRPC health library checks again and sends any change to the client.
func (loc *Local) Watch(_ context.Context, req *grpchealth.CheckRequest, look func()) (stop func(), err error) {
	if err := served(req.Service); err != nil {
		return nil, err
	}
	done := make(chan struct{})
	loc.Tasks.Go(func(ctx context.Context) {
		tick := time.NewTicker(statusPause)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				look()
			case <-done:
				return
			case <-ctx.Done():
				return
			}
		}
	})
	return sync.OnceFunc(func() { close(done) }), nil
}

// served returns an error if the node does not have the named service. The empty name means the whole node.
func served(service string) error {
	if service == "" {
		return nil
	}
	for _, route := range api.Routes() { // /package.Service/Method
		if strings.HasPrefix(route, "/"+service+"/") {
			return nil
		}
	}
	return connect.NewError(connect.CodeNotFound, fmt.Errorf("unknown service %q", service))
}
