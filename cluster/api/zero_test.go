package api

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wait"
)

func TestClientWithOnlyAnAddress(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c := NewClient(ClientConfig{Addresses: []string{server.URL}})
	if !wait.Sleep(ctx, c.jitter(0)) {
		t.Error("the client cannot wait for a retry")
	}
	if _, err := c.Watch(ctx, [32]byte{}, nil); !fault.Is(err, fault.CodeField) {
		t.Errorf("%v, want %s", err, fault.CodeField)
	}
}
