package api

import (
	"context"
	"time"

	"connectrpc.com/connect/v2"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/base/wait"
	"rpp-node/cluster/network/identity"
)

// This file implements the standard service grpc.health.v1.Health. Its messages have other names here (see
// health.proto), so its handlers and its client are not generated.

// Health is the backend of gRPC's health checks.
type Health interface {
	// Serving reports whether the node is ready to serve a service, or all services if the name is empty. If the node
	// has no such service, it returns a *connect.Error with the code NotFound.
	Serving(service string) (bool, error)
}

// healthWatchInterval is how often a watch of the node's health looks for a change.
const healthWatchInterval = time.Second

var (
	healthCheckSpec = connect.Spec{Procedure: string(identity.HealthCheck), StreamType: connect.StreamTypeUnary}
	healthWatchSpec = connect.Spec{Procedure: string(identity.HealthWatch), StreamType: connect.StreamTypeServer}
)

func registerHealth(server *connect.Server, backend Health) {
	h := healthService{backend}
	server.Register(connect.Method{Spec: healthCheckSpec, Handler: h.serve}, connect.Method{Spec: healthWatchSpec, Handler: h.serve})
}

type healthService struct{ backend Health }

// serve sends the present status. For Watch, it then sends each change until the call ends.
func (h healthService) serve(ctx context.Context, spec connect.Spec, stream connect.ServerStream) error {
	var req internalv1.HealthCheckRequest
	if err := stream.Receive(&req); err != nil {
		return err
	}
	for sent := internalv1.HealthCheckResponse_SERVING_STATUS_UNSPECIFIED; ; {
		status := internalv1.HealthCheckResponse_SERVING_STATUS_NOT_SERVING
		switch serving, err := h.backend.Serving(req.Service); {
		case connect.CodeOf(err) == connect.CodeNotFound && spec.StreamType != connect.StreamTypeUnary:
			status = internalv1.HealthCheckResponse_SERVING_STATUS_SERVICE_UNKNOWN
		case err != nil:
			return err
		case serving:
			status = internalv1.HealthCheckResponse_SERVING_STATUS_SERVING
		}
		if status != sent {
			if err := stream.Send(&internalv1.HealthCheckResponse{Status: status}); err != nil {
				return err
			}
			sent = status
		}
		if spec.StreamType == connect.StreamTypeUnary || !wait.Sleep(ctx, healthWatchInterval) {
			return nil
		}
	}
}

// HealthClient makes gRPC's health checks.
type HealthClient struct{ calls *connect.Client }

// Check returns whether the node is ready.
func (h HealthClient) Check(ctx context.Context, req *internalv1.HealthCheckRequest) (*internalv1.HealthCheckResponse, error) {
	res := new(internalv1.HealthCheckResponse)
	if err := h.calls.CallUnary(ctx, healthCheckSpec, req, res); err != nil {
		return nil, err
	}
	return res, nil
}
