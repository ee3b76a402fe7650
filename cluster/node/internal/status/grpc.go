package status

import (
	"strings"

	"connectrpc.com/connect/v2"

	"rpp-node/cluster/api"
)

// Serving answers the gRPC health check. It reports whether the node is ready.
func (loc *Local) Serving(service string) (bool, error) {
	if err := served(service); err != nil {
		return false, err
	}
	return len(loc.Ready()) == 0, nil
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
	return connect.Errorf(connect.CodeNotFound, "unknown service %q", service)
}
