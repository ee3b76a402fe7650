package caller

import (
	"errors"
	"math/rand"
	"net/http"
	"sync"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// onlyVoters is the transport for users' calls. It sends their tokens and witnesses only to voters, whatever
// address was given. If the address is a worker's, the worker is asked for the leader in an empty request. The
// caller receives the worker's redirect and then calls the leader.
type onlyVoters struct {
	http.RoundTripper
	any *http.Client

	mu   sync.Mutex
	rand *rand.Rand // guarded by mu
}

func votersOnly(d *transport.Dialer, random *rand.Rand) *http.Client {
	c := d.HTTPClient(transport.WantRole(identity.Voter))
	c.Transport = &onlyVoters{RoundTripper: c.Transport, any: d.HTTPClient(nil), rand: random}
	return c
}

// RoundTrip sends a request to a voter. If the node is not a voter, the error names the leader if possible.
func (o *onlyVoters) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := o.RoundTripper.RoundTrip(r)
	if !errors.Is(err, transport.ErrRole) {
		return resp, err
	}
	o.mu.Lock()
	random := rand.New(rand.NewSource(o.rand.Int63()))
	o.mu.Unlock()
	c := api.NewClient(api.ClientConfig{HTTP: o.any, Addresses: []string{r.URL.Host}, Rand: random, Once: true})
	// Every role may make this call, and only the leader answers it. Other nodes redirect.
	_, advice := c.Keys.Coverage(r.Context(), &rppv1.CoverageRequest{})
	if api.LeaderIn(advice) != "" {
		return nil, advice
	}
	return nil, err
}

// CloseIdleConnections forwards the call of http.Client to both transports.
func (o *onlyVoters) CloseIdleConnections() {
	o.any.CloseIdleConnections()
	if c, ok := o.RoundTripper.(interface{ CloseIdleConnections() }); ok {
		c.CloseIdleConnections()
	}
}
