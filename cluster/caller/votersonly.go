package caller

import (
	"errors"
	"math/rand"
	"net/http"
	"sync"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
)

// onlyVoters carries people's calls: their tokens and witnesses go to voters and to nobody
// else, whatever address somebody has named. A worker that was named is asked who leads, in a
// call that holds nothing, and the answer is what the caller gets: it then calls that node.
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

func (o *onlyVoters) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := o.RoundTripper.RoundTrip(r)
	if !errors.Is(err, transport.ErrRole) {
		return resp, err
	}
	o.mu.Lock()
	random := rand.New(rand.NewSource(o.rand.Int63()))
	o.mu.Unlock()
	c := api.NewClient(api.ClientConfig{HTTP: o.any, Addresses: []string{r.URL.Host}, Rand: random, Once: true})
	// Everybody may ask for this, and only the leader answers it.
	_, advice := c.Keys.Coverage(r.Context(), connect.NewRequest(&rppv1.CoverageRequest{}))
	if api.LeaderIn(advice) != "" {
		return nil, advice
	}
	return nil, err
}

// CloseIdleConnections is what http.Client calls.
func (o *onlyVoters) CloseIdleConnections() {
	o.any.CloseIdleConnections()
	if c, ok := o.RoundTripper.(interface{ CloseIdleConnections() }); ok {
		c.CloseIdleConnections()
	}
}
