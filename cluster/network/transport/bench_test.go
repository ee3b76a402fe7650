package transport_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"sync"
	"syscall"
	"testing"

	"rpp-node/cluster/network/transport"
)

// proofBytes is about what a proof of profile production takes.
const proofBytes = 340 << 10

// BenchmarkProof is what nodes pay, both sides together, to carry a proof: as a worker
// hands one in, and as a node fetches one. The figure to look at is the CPU's: the wall
// clock does not show what other connections could have used.
func BenchmarkProof(b *testing.B) {
	// Bodies are read as connect does, into buffers that it keeps.
	buffers := sync.Pool{New: func() any { return new(bytes.Buffer) }}
	read := func(body io.Reader) error {
		buf := buffers.Get().(*bytes.Buffer)
		defer buffers.Put(buf)
		buf.Reset()
		if _, err := buf.ReadFrom(body); err != nil {
			return err
		}
		if buf.Len() != proofBytes && buf.Len() != 0 {
			return fmt.Errorf("%d bytes came", buf.Len())
		}
		return nil
	}
	proof := make([]byte, proofBytes)
	p := open(b, transport.Limits{}, func(w http.ResponseWriter, r *http.Request) {
		if err := read(r.Body); err != nil {
			b.Error(err)
		}
		if r.Method == http.MethodGet {
			w.Write(proof)
		}
	})
	for name, method := range map[string]string{"handed in": http.MethodPost, "fetched": http.MethodGet} {
		b.Run(name, func(b *testing.B) {
			client := p.client(b, credential(b, p.root, 3, worker))
			call := func() error {
				var body io.Reader
				if method == http.MethodPost {
					body = bytes.NewReader(proof)
				}
				req := must(http.NewRequestWithContext(b.Context(), method, "https://"+p.address, body))(b)
				resp, err := client.Do(req)
				if err != nil {
					return err
				}
				defer resp.Body.Close()
				return read(resp.Body)
			}
			if err := call(); err != nil { // connects
				b.Fatal(err)
			}
			b.ReportAllocs()
			before := cpu(b)
			for b.Loop() {
				if err := call(); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(cpu(b)-before)/float64(b.N), "cpu-ns/op")
		})
	}
}

// cpu is the time that this process has spent, in nanoseconds.
func cpu(b *testing.B) int64 {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return u.Utime.Nano() + u.Stime.Nano()
}
