package feed

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/zeebo/blake3"
	"go.uber.org/goleak"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// noise returns bytes that do not compress.
func noise(n int) []byte {
	b := make([]byte, n)
	must(rand.NewChaCha8([32]byte{1}).Read(b))
	return b
}

func witnessOf(b []byte) Witness { return Witness{int64(len(b)), blake3.Sum256(b)} }

// serve is a worker's end of a feed.
func serve(c net.Conn, want Witness) ([]byte, error) {
	defer c.Close()
	r, err := ReadRequest(c)
	if err != nil {
		return nil, err
	}
	var got bytes.Buffer
	err = Receive(c, r, want, &got, DefaultPace)
	Answer(c, err)
	return got.Bytes(), err
}

// serveScript lets script write to a worker after an accepted request.
func serveScript(want Witness, script func(c net.Conn)) ([]byte, error) {
	sender, worker := net.Pipe()
	go func() {
		defer sender.Close()
		if ask(sender, Request{Size: want.Size}) == nil {
			go io.Copy(io.Discard, sender)
			script(sender)
		}
	}()
	return serve(worker, want)
}

func chunk(body []byte, flags uint32) []byte {
	return append(binary.LittleEndian.AppendUint32(nil, uint32(len(body))|flags), body...)
}

// written returns what a function writes to a connection.
func written(write func(net.Conn)) []byte {
	a, b := net.Pipe()
	go func() { write(a); a.Close() }()
	return must(io.ReadAll(b))
}

func TestGolden(t *testing.T) {
	golden := map[string][]byte{}
	for line := range strings.Lines(string(must(os.ReadFile("testdata/feed_v1.txt")))) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		golden[name] = must(hex.DecodeString(value))
	}
	blob := append(make([]byte, chunkBytes), "the end"...)
	job, fence := [32]byte{1, 2, 3}, Fence{4, 5}
	last := must(newChunker(Blob{Pieces: [][]byte{[]byte("the "), nil, []byte("end")}}))
	next := func() []byte { b, _ := last.next(); return slices.Clone(b) }
	answer := func(err error) []byte { return written(func(c net.Conn) { Answer(c, err) }) }
	for name, got := range map[string][]byte{
		"request": written(func(c net.Conn) { write(c, Request{job, fence, int64(len(blob))}) }),
		"call":    written(func(c net.Conn) { write(c, call{identity.NodeID{6}, job, fence}) }),
		"offer":   written(func(c net.Conn) { writeOffer(c, Terms{job, fence, []identity.NodeID{{7}, {8}}}) }),
		"chunk":   next(), "end": next(),
		"answers": slices.Concat(answer(nil), answer(ErrNotWaiting), answer(ErrRejected), answer(ErrStalled), []byte{answerBusy}),
	} {
		if !bytes.Equal(got, golden[name]) {
			t.Errorf("%s is %x, want %x", name, got, golden[name])
		}
	}
	got, err := serveScript(witnessOf(blob), func(c net.Conn) { c.Write(slices.Concat(golden["compressed"], golden["chunk"], golden["end"])) })
	if err != nil || !bytes.Equal(got, blob) {
		t.Errorf("the golden feed gave %d bytes and %v", len(got), err)
	}
}

func TestOnlyChunksThatShrinkAreCompressed(t *testing.T) {
	kinds := func(b Blob) (list string) {
		for c := must(newChunker(b)); ; {
			c.bottleneck = bottleneck{link: verySlowWrite}
			encoded, size := c.next()
			if size == 0 {
				return list
			}
			list += map[bool]string{true: "z", false: "r"}[len(encoded) < size]
		}
	}
	n, z := noise(chunkBytes), make([]byte, chunkBytes)
	// The second failure in a row skips two chunks, which would have compressed.
	pieces := [][]byte{z, n, n, n, z, z, z}
	if got := kinds(Blob{Pieces: pieces, Compress: true}); got != "zrrrrrz" {
		t.Errorf("the chunks are %s", got)
	}
	if got := kinds(Blob{Pieces: pieces}); got != "rrrrrrr" {
		t.Errorf("the chunks of a hiding job are %s", got)
	}
}

func TestSenderLearnsTheResult(t *testing.T) {
	blob := append(noise(chunkBytes+5), make([]byte, 2*chunkBytes)...)
	for name, c := range map[string]struct {
		want Witness
		err  error
	}{
		"the job's traces": {witnessOf(blob), nil},
		"another digest":   {Witness{Size: int64(len(blob))}, ErrRejected},
		"another size":     {witnessOf(blob[1:]), ErrRejected},
	} {
		sender, worker := net.Pipe()
		go serve(worker, c.want)
		var sent int64
		b := Blob{Pieces: [][]byte{blob[:3], blob[3:]}, Compress: true, Progress: func(n int64) { sent = n }}
		if err := send(sender, Request{Size: b.size()}, b); !errors.Is(err, c.err) || err == nil && sent != b.size() {
			t.Errorf("%s: %v after %d bytes, want %v", name, err, sent, c.err)
		}
		sender.Close()
	}
}

func TestBadFeedsAreRejected(t *testing.T) {
	blob := make([]byte, 4096)
	encoder := must(zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(chunkBytes)))
	zeros := func(n int) []byte { return chunk(encoder.EncodeAll(make([]byte, n), nil), compressedBit) }
	for name, stream := range map[string][]byte{
		"a wrong digest":             slices.Concat(chunk(noise(len(blob)), 0), chunk(nil, 0)),
		"a chunk too many":           slices.Concat(chunk(blob, 0), chunk([]byte{0}, 0)),
		"a chunk that is too long":   chunk(make([]byte, len(blob)+1), 0),
		"an early end":               chunk(nil, 0),
		"a huge length":              {0xff, 0xff, 0xff, 0xff},
		"a chunk that is not zstd":   chunk([]byte("not zstd"), compressedBit),
		"a chunk that expands far":   zeros(8 << 20),
		"a chunk that expands short": zeros(len(blob) - 1),
	} {
		got, err := serveScript(witnessOf(blob), func(c net.Conn) { c.Write(stream) })
		if !errors.Is(err, ErrRejected) || !fault.Is(err, fault.CodeBadFeed) || len(got) > len(blob) {
			t.Errorf("%s: %v after %d bytes", name, err, len(got))
		}
	}
	if _, err := serveScript(witnessOf(blob), func(c net.Conn) { c.Write(chunk(blob, 0)[:100]) }); !fault.Is(err, fault.CodeUnreachable) {
		t.Errorf("a connection that breaks: %v", err)
	}
}

func TestAdvancingFeedsFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		blob := make([]byte, 2*chunkBytes)
		caller, link := net.Pipe()
		linkEnd, worker := net.Pipe()
		var buffered bytes.Buffer
		go func() { // The link accepts the whole feed at once, and then delivers 64 kbit/s.
			defer link.Close()
			go io.Copy(link, linkEnd)
			request := make([]byte, 1<<10)
			n, _ := link.Read(request)
			linkEnd.Write(request[:n])
			io.CopyN(&buffered, link, int64(len(blob)+3*headBytes))
			for buffered.Len() > 0 {
				time.Sleep(time.Second)
				linkEnd.Write(buffered.Next(8 << 10))
			}
			time.Sleep(time.Second)
		}()
		received := make(chan error, 1)
		go func() {
			defer worker.Close()
			err := Receive(worker, must(ReadRequest(worker)), witnessOf(blob), io.Discard, DefaultPace)
			Answer(worker, err)
			received <- err
		}()
		began := time.Now()
		err := errors.Join(send(caller, Request{Size: int64(len(blob))}, Blob{Pieces: [][]byte{blob}}), <-received)
		if took := time.Since(began); err != nil || took < 4*time.Minute {
			t.Errorf("after %s: %v", took, err)
		}
		time.Sleep(time.Minute) // until the link has closed
	})
}

func TestSlowFeedsEnd(t *testing.T) {
	body := chunk(make([]byte, chunkBytes), 0)
	for name, c := range map[string]struct {
		piece int
		pause time.Duration
		ends  time.Duration
	}{
		"a byte every second": {1, time.Second, DefaultPace.Silence},
		"half a step in time": {DefaultPace.StepBytes / 2, DefaultPace.Silence + time.Second, DefaultPace.Silence},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			_, err := serveScript(Witness{Size: 1 << 30}, func(conn net.Conn) {
				for at := 0; ; at = (at + c.piece) % len(body) {
					if _, err := conn.Write(body[at : at+c.piece]); err != nil {
						return
					}
					time.Sleep(c.pause)
				}
			})
			if took := time.Since(began); !errors.Is(err, ErrStalled) || !fault.Is(err, fault.CodeFeedStalled) || took != c.ends {
				t.Errorf("%s: %v after %s, want a stall after %s", name, err, took, c.ends)
			}
			time.Sleep(time.Minute) // until the script has noticed
		})
	}
}
