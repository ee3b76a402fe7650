package raft

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	hraft "github.com/hashicorp/raft"
)

// memoryLayer connects the library's transport to itself.
type memoryLayer struct {
	conns  chan net.Conn
	closed chan struct{}
}

func (l memoryLayer) Addr() net.Addr { return &net.TCPAddr{} }

func (l memoryLayer) Close() error {
	close(l.closed)
	return nil
}

func (l memoryLayer) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l memoryLayer) Dial(hraft.ServerAddress, time.Duration) (net.Conn, error) {
	near, far := net.Pipe()
	l.conns <- far
	return near, nil
}

// After a fault has ended the sending goroutine, only a refusal ends the library's reader of responses.
func TestClosedPipelineRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		transport := hraft.NewNetworkTransport(memoryLayer{make(chan net.Conn), make(chan struct{})}, 1, 0, io.Discard)
		defer transport.Close()
		p, err := (&contacts{Transport: transport}).AppendEntriesPipeline("follower", "follower")
		if err != nil {
			t.Fatal(err)
		}
		_ = p.Close()
		if last := <-p.Consumer(); last.Response().Success || last.Response().Term > last.Request().Term {
			t.Errorf("the last response is %+v", last.Response())
		}
	})
}

// As the library does, the test reads no response after the first refusal. A send that blocks is a deadlock of the bubble.
func TestSendsDoNotBlockAfterARefusal(t *testing.T) {
	for _, refusal := range []hraft.AppendEntriesResponse{{Term: 1}, {Term: 2, Success: true}} {
		synctest.Test(t, func(t *testing.T) {
			const accepted, sent = 2, 10
			transport := hraft.NewNetworkTransport(memoryLayer{make(chan net.Conn), make(chan struct{})}, 1, 0, io.Discard)
			defer transport.Close()
			go func() {
				for i := range sent {
					response := refusal
					if i < accepted {
						response = hraft.AppendEntriesResponse{Term: 1, Success: true}
					}
					rpc := <-transport.Consumer()
					rpc.Respond(&response, nil)
				}
			}()
			c := &contacts{Transport: transport, stall: newStall(soundDisk{})}
			p, err := c.AppendEntriesPipeline("follower", "follower")
			if err != nil {
				t.Fatal(err)
			}
			defer p.Close()
			var read []uint64
			go func() {
				for range accepted + 1 {
					read = append(read, (<-p.Consumer()).Request().PrevLogEntry)
				}
			}()
			for i := range uint64(sent) {
				request := &hraft.AppendEntriesRequest{Term: 1, PrevLogEntry: i, Entries: []*hraft.Log{{Index: i + 1}}}
				if _, err := p.AppendEntries(request, new(hraft.AppendEntriesResponse)); err != nil {
					t.Fatal(err)
				}
			}
			synctest.Wait()
			if len(read) != accepted+1 || read[accepted] != accepted {
				t.Errorf("the library has read the responses to %v", read)
			}
		})
	}
}
