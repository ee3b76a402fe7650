package webconsole

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// silentNode is the transport to a node that never answers.
type silentNode struct{}

func (silentNode) RoundTrip(r *http.Request) (*http.Response, error) {
	<-r.Context().Done()
	return nil, r.Context().Err()
}

// Without a quorum, a call waits until its limit expires. A page must show that error sooner than a command does.
func TestReadWithoutAnAnswerEndsSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := api.NewClient(api.ClientConfig{HTTP: &http.Client{Transport: silentNode{}}, Addresses: []string{"a:1"}})
		began := time.Now()
		_, err := prompt(client.Jobs.List)(t.Context(), &rppv1.ListRequest{})
		if took := time.Since(began); err == nil || took > 10*time.Second {
			t.Errorf("the call has ended after %v with %v", took, err)
		}
	})
}
