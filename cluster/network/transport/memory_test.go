//go:build !race

// The race detector enlarges the stacks that this file measures.

package transport_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/test/memorytable"
	"rpp-node/cluster/test/poll"
)

// abandonedConn stays open when its client closes it, so that only the server's end takes memory.
type abandonedConn struct {
	net.Conn
	abandoned, closed *atomic.Bool
}

func (c abandonedConn) Write(b []byte) (int, error) {
	if c.abandoned.Load() {
		return 0, net.ErrClosed
	}
	return c.Conn.Write(b)
}

func (c abandonedConn) Close() error {
	c.closed.Store(true)
	return c.Conn.SetReadDeadline(time.Now())
}

// Each connection of a worker has carried a large message in both directions, and keeps a stream open.
func TestMemoryOfAllConnections(t *testing.T) {
	const withLargeFrames, further = 32, 64
	message := make([]byte, 600<<10)
	p := open(t, transport.Limits{}, func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		frameBytes := 32 << 10 // as in package api
		if transport.HasLargeFrames(r.Context()) {
			frameBytes = 512 << 10
		}
		for frame := range slices.Chunk(message, frameBytes) {
			w.Write(frame)
		}
		if r.URL.Path == "/stream" {
			<-r.Context().Done()
		}
	})
	connect := func(c *identity.Credential) {
		var abandoned, closed atomic.Bool
		var base net.Conn
		dial := func(ctx context.Context, _, address string) (net.Conn, error) {
			var err error
			base, err = transport.TCP(ctx, address)
			return abandonedConn{base, &abandoned, &closed}, err
		}
		// Unlike the product's client, this one has no timers that would keep its buffers reachable.
		client := &http.Client{Transport: &http.Transport{
			DialContext: dial, ForceAttemptHTTP2: true, HTTP2: &http.HTTP2Config{MaxReadFrameSize: 512 << 10},
			TLSClientConfig: &tls.Config{Certificates: []tls.Certificate{*c.Certificate()}, InsecureSkipVerify: true},
		}}
		must(get(client, p.address))(t) // The client learns the size of the frames.
		answer := must(client.Post("https://"+p.address+"/stream", "", bytes.NewReader(message)))(t)
		must(io.CopyN(io.Discard, answer.Body, int64(len(message))))(t)
		abandoned.Store(true)
		base.SetReadDeadline(time.Now())
		poll.True(t, "the end of the client", closed.Load)
		answer.Body.Close()
		t.Cleanup(func() { base.Close() })
	}
	bytesEach := func(seed byte, count int64) int64 {
		c, before := credential(t, p.root, seed, worker), memorytable.LiveBytes()
		for range count {
			connect(c)
		}
		return (memorytable.LiveBytes() - before) / count
	}
	large := bytesEach(3, withLargeFrames)
	small := bytesEach(4, further)
	t.Logf("a connection takes %d KiB with large frames, and otherwise %d KiB", large>>10, small>>10)
	if open := p.Stats().Open; open != withLargeFrames+further {
		t.Fatalf("%d connections are open", open)
	}
	const usersAndVoters = 16 + 8 // They have large frames too.
	bytesOf := func(count int64) int64 {
		return (withLargeFrames+usersAndVoters)*(large-small) + count*small
	}
	memorytable.Check(t, "connections", bytesOf(int64(transport.DefaultLimits.Connections)), bytesOf(1280))
}
