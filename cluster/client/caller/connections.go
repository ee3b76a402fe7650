package caller

import (
	"net/http"

	"rpp-node/cluster/network/identity"
)

// connectionsPerVoter bounds the connections that a burst of calls opens, of which all but a few would be closed again.
const connectionsPerVoter = 4

// connections is the transport of a Caller. It holds a request back while the certificate is being replaced after its
// expiry. Renewals and health checks have connections of their own, so that they never wait behind a transfer.
type connections struct {
	calls, upkeep *http.Client
	renewal       *renewal
}

// RoundTrip sends a request.
func (c *connections) RoundTrip(r *http.Request) (*http.Response, error) {
	if action := identity.Action(r.URL.Path); action == identity.PeerRenew || action == identity.HealthCheck {
		return c.upkeep.Transport.RoundTrip(r)
	}
	if err := c.renewal.await(r.Context()); err != nil {
		if r.Body != nil {
			r.Body.Close()
		}
		return nil, err
	}
	resp, err := c.calls.Transport.RoundTrip(r)
	if err == nil {
		c.renewal.answered.Store(true)
	}
	return resp, err
}

// CloseIdleConnections forwards the call of http.Client to both transports.
func (c *connections) CloseIdleConnections() {
	c.calls.CloseIdleConnections()
	c.upkeep.CloseIdleConnections()
}
