package feed

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// limbs returns a trace of bits, bytes and 16-bit limbs in Montgomery form. It compresses to about half.
func limbs(size int) []byte {
	const modulus = 0x7f000001
	random := rand.New(rand.NewPCG(1, 2))
	trace := make([]byte, size)
	for i := range size / 4 {
		cell := random.Uint64N([]uint64{2, 2, 256, 65536}[i%64/16])
		binary.LittleEndian.PutUint32(trace[4*i:], uint32(cell<<32%modulus))
	}
	return trace
}

// transferTime is how long a link takes for so many bytes.
func transferTime(bytes int, bitRate float64) time.Duration {
	return time.Duration(8 * float64(bytes) / bitRate * float64(time.Second))
}

// limitedLink is a connection that writes at a fixed rate.
type limitedLink struct {
	net.Conn
	bitRate float64
	written int
}

func (l *limitedLink) Write(b []byte) (int, error) {
	time.Sleep(transferTime(len(b), l.bitRate))
	l.written += len(b)
	return l.Conn.Write(b)
}

func TestOnlySlowLinksGetCompression(t *testing.T) {
	trace := limbs(12 * chunkBytes)
	for _, c := range []struct {
		bitRate             float64
		allowed, compressed bool
	}{{10e9, true, false}, {100e6, true, true}, {100e6, false, false}} {
		synctest.Test(t, func(t *testing.T) {
			sender, worker := net.Pipe()
			go serve(worker, witnessOf(trace))
			link := &limitedLink{Conn: sender, bitRate: c.bitRate}
			b := Blob{Pieces: [][]byte{trace}, Compress: c.allowed}
			if err := send(link, Request{Size: b.size()}, b); err != nil {
				t.Fatal(err)
			}
			if share := float64(link.written) / float64(len(trace)); c.compressed && share > 0.75 || !c.compressed && share < 1 {
				t.Errorf("%+v: the link carried %.2f of the trace's size", c, share)
			}
		})
	}
}

// The model has a socket's buffer, which the link empties while the sender compresses.
func TestFeedIsAlmostAsFastAsTheBetterChoice(t *testing.T) {
	const chunks, bufferBytes = 20_000, 4 << 20
	for name, rateAt := range map[string]func(chunk int) float64{
		"10 Mbit/s":  func(int) float64 { return 10e6 },
		"100 Mbit/s": func(int) float64 { return 100e6 },
		"500 Mbit/s": func(int) float64 { return 500e6 },
		"1 Gbit/s":   func(int) float64 { return 1e9 },
		"25 Gbit/s":  func(int) float64 { return 25e9 },
		"slow, fast": func(chunk int) float64 { return []float64{100e6, 10e9}[min(chunk/100, 1)] },
		"fast, slow": func(chunk int) float64 { return []float64{10e9, 100e6}[2*chunk/chunks] },
	} {
		for _, cost := range []time.Duration{4 * time.Millisecond, 15 * time.Millisecond} {
			for _, packedBytes := range []int{chunkBytes / 8, chunkBytes / 2} {
				var b bottleneck
				var now, emptyAt, best time.Duration
				for chunk := range chunks {
					rate := rateAt(chunk)
					size := chunkBytes
					if b.isLink() {
						b.compressed(cost)
						now += cost
						size = packedBytes
					}
					emptyAt = max(emptyAt, now) + transferTime(size, rate)
					wait := max(emptyAt-transferTime(bufferBytes, rate)-now, 0)
					if size == chunkBytes {
						b.wrote(wait)
					}
					now += wait
					best += min(transferTime(chunkBytes, rate), max(cost, transferTime(packedBytes, rate)))
				}
				if emptyAt > best*13/10 {
					t.Errorf("%s, %v for a chunk that shrinks to %d bytes: %v, but %v is possible", name, cost, packedBytes, emptyAt, best)
				}
			}
		}
	}
}

func TestPausesOfAFastLinkCauseNoCompression(t *testing.T) {
	var b bottleneck
	for range 100 {
		for _, ms := range []time.Duration{1, 1, 1, 3000, 50} {
			b.wrote(ms * time.Millisecond)
			if b.isLink() {
				t.Fatalf("the link counts as slow: %+v", b)
			}
		}
	}
}

// slowStore takes a second for each write, and then fails if err is set.
type slowStore struct {
	stored []byte
	err    error
}

func (s *slowStore) Write(b []byte) (int, error) {
	time.Sleep(time.Second)
	s.stored = append(s.stored, b...)
	return len(b), s.err
}

// feedInto sends a trace at one chunk a second, and returns the receiver's result.
func feedInto(store io.Writer, trace []byte) error {
	sender, worker := net.Pipe()
	defer worker.Close()
	go send(sender, Request{Size: int64(len(trace))}, Blob{Pieces: [][]byte{trace}})
	return Receive(slowReader{worker}, must(ReadRequest(worker)), witnessOf(trace), store, DefaultPace)
}

// slowReader takes a second to read a chunk.
type slowReader struct{ net.Conn }

func (r slowReader) Read(b []byte) (int, error) {
	time.Sleep(time.Duration(len(b)/chunkBytes) * time.Second)
	return r.Conn.Read(b)
}

func TestChunksAreStoredWhileTheNextArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const chunks = 5
		trace := noise(chunks * chunkBytes)
		var store slowStore
		began := time.Now()
		if err := feedInto(&store, trace); err != nil || !bytes.Equal(store.stored, trace) {
			t.Errorf("the trace was not stored: %v", err)
		}
		if took := time.Since(began); took != (chunks+1)*time.Second {
			t.Errorf("%d chunks took %v", chunks, took)
		}
	})
}

func TestErrorOfTheStoreEndsAFeed(t *testing.T) {
	for _, chunks := range []int{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			store := &slowStore{err: io.ErrShortWrite}
			if err := feedInto(store, noise(chunks*chunkBytes)); !errors.Is(err, store.err) || len(store.stored) != chunkBytes {
				t.Errorf("%d chunks: %v after %d bytes", chunks, err, len(store.stored))
			}
		})
	}
}
