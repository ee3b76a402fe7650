package feed

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
)

// samplePieces has one piece of each kind.
func samplePieces() []*internalv1.Piece {
	return []*internalv1.Piece{
		{Seat: &internalv1.Fence{Term: 4, Sequence: 5}, Offset: 6, PanelOffset: 7},
		{},
		{Data: []byte("rows")},
		{Data: []byte("two runs"), Extent: &internalv1.Extent{Offset: 8, Run: 4, Stride: 16}},
		{Last: true},
	}
}

func framesOf(pieces ...*internalv1.Piece) (stream []byte) {
	for _, m := range pieces {
		first, rest, _ := encodeFrame(m)
		stream = slices.Concat(stream, first, rest)
	}
	return stream
}

// recorded is a connection that delivers fixed bytes, and then breaks.
type recorded struct {
	net.Conn
	in *bytes.Reader
}

func (r recorded) Read(b []byte) (int, error)     { return r.in.Read(b) }
func (recorded) SetReadDeadline(time.Time) error  { return nil }
func (recorded) SetWriteDeadline(time.Time) error { return nil }
func (recorded) Write(b []byte) (int, error)      { return len(b), nil }
func (recorded) Close() error                     { return nil }

// receiveAll returns the pieces of a stream, and the error that ends it.
func receiveAll(stream []byte, bufferBytes int) (pieces []*internalv1.Piece, err error) {
	l := NewLink(recorded{in: bytes.NewReader(stream)})
	defer l.abort()
	for {
		m, err := l.Receive(make([]byte, bufferBytes))
		if err != nil {
			return pieces, err
		}
		pieces = append(pieces, m)
	}
}

func equalPieces(a, b []*internalv1.Piece) bool {
	return slices.EqualFunc(a, b, func(a, b *internalv1.Piece) bool { return proto.Equal(a, b) })
}

func TestLinkGolden(t *testing.T) {
	signals := []*internalv1.Piece{{Signal: internalv1.Signal_SIGNAL_PING}, {Signal: internalv1.Signal_SIGNAL_END}}
	got := ""
	for _, m := range append(samplePieces(), signals...) {
		got += fmt.Sprintln(hex.EncodeToString(framesOf(m)))
	}
	want := must(os.ReadFile("testdata/link_v1.txt"))
	if got != string(want) {
		t.Errorf("the frames are\n%swant\n%s", got, want)
	}
	stream := must(hex.DecodeString(string(bytes.ReplaceAll(want, []byte("\n"), nil))))
	if pieces, err := receiveAll(stream, 64); err != io.EOF || !equalPieces(pieces, samplePieces()) {
		t.Errorf("the golden stream gives %v and %v", pieces, err)
	}
}

func TestTruncatedLinkGivesOnlyWholePiecesAndNoEnd(t *testing.T) {
	stream := framesOf(append(samplePieces(), &internalv1.Piece{Signal: internalv1.Signal_SIGNAL_END})...)
	for length := range len(stream) {
		pieces, err := receiveAll(stream[:length], 64)
		if !fault.Is(err, fault.CodeUnreachable) || errors.Is(err, io.EOF) || !equalPieces(pieces, samplePieces()[:len(pieces)]) {
			t.Errorf("the first %d bytes give %v and %v", length, pieces, err)
		}
	}
}

func TestLongPieceIsReceivedIntoTheBufferInParts(t *testing.T) {
	data := noise(MaxPieceBytes)
	l := NewLink(recorded{in: bytes.NewReader(framesOf(&internalv1.Piece{Data: data}))})
	defer l.abort()
	got := make([]byte, len(data))
	for part := range slices.Chunk(got, 300<<10) {
		if m, err := l.Receive(part); err != nil || len(m.Data) != len(part) {
			t.Fatalf("a part gives %v", err)
		}
	}
	if !bytes.Equal(got, data) {
		t.Error("the buffer lacks the data")
	}
	if err := l.Send(&internalv1.Piece{Data: append(data, 0)}); err == nil {
		t.Error("a piece above the limit was sent")
	}
}

func TestInvalidFramesEndALink(t *testing.T) {
	for name, stream := range map[string][]byte{
		"too much data":        {1, 0, 0x10, 0},
		"fields that are junk": {0, 0, 0, 2, 0xff, 0xff},
		"data that is not due": framesOf(&internalv1.Piece{Data: []byte{1}}),
	} {
		if pieces, err := receiveAll(stream, 0); len(pieces) > 0 || !errors.Is(err, errBadFrame) {
			t.Errorf("%s: %v and %v", name, pieces, err)
		}
	}
}

func FuzzLink(f *testing.F) {
	f.Add(framesOf(samplePieces()...), uint8(3))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff}, uint8(0))
	f.Fuzz(func(t *testing.T, stream []byte, bufferBytes uint8) {
		pieces, err := receiveAll(stream, int(bufferBytes))
		received := 0
		for _, m := range pieces {
			received += len(m.Data)
		}
		if err == nil || received > len(stream) {
			t.Errorf("%d bytes give %d bytes of data and %v", len(stream), received, err)
		}
	})
}

// linked runs a test in virtual time, with a caller's link to a worker that serves it.
func linked(t *testing.T, serve func(*Link) error, test func(t *testing.T, caller *Link, served <-chan struct{})) {
	synctest.Test(t, func(t *testing.T) {
		here, there := net.Pipe()
		served := make(chan struct{})
		go func() {
			defer close(served)
			ServeLink(context.Background(), there, serve)
		}()
		caller := NewLink(here)
		test(t, caller, served)
		caller.Close()
		time.Sleep(linger)
		<-served
	})
}

func TestCallerLearnsThatTheWorkerHasNoGrant(t *testing.T) {
	refuse := func(*Link) error { return fault.New(fault.CodeNoLease, "no grant") }
	linked(t, refuse, func(t *testing.T, caller *Link, _ <-chan struct{}) {
		if _, err := caller.Receive(nil); !fault.Is(err, fault.CodeNoLease) {
			t.Errorf("the caller gets %v", err)
		}
	})
}

func TestIdleLinkStays(t *testing.T) {
	echo := func(l *Link) error {
		m, err := l.Receive(make([]byte, 1))
		if err != nil {
			return err
		}
		return l.Send(m)
	}
	linked(t, echo, func(t *testing.T, caller *Link, _ <-chan struct{}) {
		time.AfterFunc(time.Hour, func() { caller.Send(&internalv1.Piece{Data: []byte{7}}) })
		if m, err := caller.Receive(make([]byte, 1)); err != nil || m.Data[0] != 7 {
			t.Errorf("after an hour, the caller gets %v and %v", m, err)
		}
		if _, err := caller.Receive(nil); err != io.EOF {
			t.Errorf("the link ends with %v", err)
		}
	})
}

// A download's sender never receives, so only the missing pings can end its blocked Send.
func TestSilentCallerEndsADownload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		here, there := net.Pipe()
		defer here.Close()
		go here.Write(framesOf(&internalv1.Piece{Cargo: internalv1.Cargo_CARGO_TRACES}))
		began := time.Now()
		ServeLink(t.Context(), there, func(l *Link) error {
			must(l.Receive(nil))
			if err := l.Send(&internalv1.Piece{Data: []byte{1}}); err == nil {
				t.Error("a piece was sent that nobody has read")
			}
			return nil
		})
		if took := time.Since(began); took < silenceTimeout+silenceGrace || took > 10*(silenceTimeout+silenceGrace) {
			t.Errorf("the download has ended after %v", took)
		}
	})
}

func TestSlowCallerGetsTheEndOfALink(t *testing.T) {
	linked(t, func(*Link) error { return nil }, func(t *testing.T, caller *Link, served <-chan struct{}) {
		select {
		case <-served:
			t.Error("the worker has closed the connection before the caller has read it")
		case <-time.After(time.Hour):
		}
		if _, err := caller.Receive(nil); err != io.EOF {
			t.Errorf("the link ends with %v", err)
		}
	})
}

// memoryStore is a Memory that notes whether any bytes were not received in place.
type memoryStore struct {
	memory []byte
	filled int
	copied bool
}

func (s *memoryStore) Window(n int) []byte { return s.memory[s.filled:min(s.filled+n, len(s.memory))] }

func (s *memoryStore) Write(b []byte) (int, error) {
	s.copied = s.copied || &b[0] != &s.memory[s.filled]
	s.filled += len(b)
	return len(b), nil
}

func TestFeedArrivesInTheMemoryOfItsStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		trace := noise(2*chunkBytes + 5)
		store := &memoryStore{memory: make([]byte, len(trace))}
		if err := feedInto(store, trace); err != nil || store.copied || !bytes.Equal(store.memory, trace) {
			t.Errorf("the feed gives %v, and copied=%t", err, store.copied)
		}
	})
}
