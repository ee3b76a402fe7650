package transport_test

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/network/transport"
)

// What makes proofs cheap to carry: each way, one frame and few writes to the network.
// Here the last record of TLS is full, as it is by chance. That must not make it wait: in
// a bubble any wait shows on the clock.
func TestProofIsFewWritesAndNeverWaits(t *testing.T) {
	const (
		record = 5 + 16<<10 + 1 + 16
		count  = 21
		size   = count*16<<10 - 9 // and the header of the frame
	)
	synctest.Test(t, func(t *testing.T) {
		n := newMemNet()
		turn := make(chan struct{})
		p := openOn(t, n, transport.Limits{}, func(w http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body)
			if r.Method == http.MethodGet {
				w.(http.Flusher).Flush()
				<-turn // the headers have gone, and the frame begins a write
				w.Write(make([]byte, size))
				w.(http.Flusher).Flush()
				<-turn // the end of the answer would push the last record out
			}
		})
		var conn *memConn
		dial := func(ctx context.Context, address string) (net.Conn, error) {
			c, err := n.dial(ctx, address)
			conn = c.(*memConn)
			return c, err
		}
		client := transport.NewDialer(transport.DialerConfig{Base: dial, Verifier: p.verifier(), Credentials: credential(t, p.root, 3, worker)}).HTTPClient(nil)
		defer client.CloseIdleConnections()
		began := time.Now()
		for i := range 2 {
			for _, method := range []string{http.MethodPost, http.MethodGet} {
				var body io.Reader
				if method == http.MethodPost {
					body = bytes.NewReader(make([]byte, size))
				}
				req := must(http.NewRequestWithContext(t.Context(), method, "https://node-1:7400", body))(t)
				resp := must(client.Do(req))(t)
				sizes := conn.out.taken()
				if method == http.MethodGet {
					conn.in.taken()
					turn <- struct{}{}
					must(io.ReadFull(resp.Body, make([]byte, size)))(t)
					sizes = conn.in.taken()
					turn <- struct{}{}
				}
				resp.Body.Close()
				synctest.Wait()
				conn.out.taken() // leave to send more
				if i == 0 {      // the first records of a connection are small, its settings are to come
					continue
				}
				full := 0
				for _, n := range sizes {
					if n%record == 0 {
						full += n / record
					}
				}
				if full != count || len(sizes) > 8 {
					t.Errorf("%s: %d full records sent, want %d, in writes of %v", method, full, count, sizes)
				}
			}
		}
		if d := time.Since(began); d != 0 {
			t.Errorf("it took %s", d)
		}
	})
}
