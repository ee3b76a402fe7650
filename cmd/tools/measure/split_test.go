package main

import (
	"io"
	"net"
	"os"
	"runtime"
	"testing"
	"time"
)

func TestBudgetGivesItsShareAndSavesNoCredit(t *testing.T) {
	const share, ticks = 20, 10_000
	var b budget
	var used time.Duration
	for range ticks { // The process waits.
		b.update(throttleTick/share, used)
	}
	for range ticks {
		if !b.update(throttleTick/share, used) {
			used += throttleTick
		}
	}
	if earned := ticks * throttleTick / share; used < earned || used > earned+2*throttleTick {
		t.Errorf("the process has earned %v, and used %v", earned, used)
	}
}

func TestConnectionsShareEachDirectionOfALink(t *testing.T) {
	const chunksPerSecond = 10
	n, now := newNetwork(chunksPerSecond*linkChunk), time.Unix(1, 0)
	var hub link
	var sent, received time.Time
	for range chunksPerSecond {
		sent, received = n.reserve(&hub, &link{}, now), n.reserve(&link{}, &hub, now)
	}
	if want := now.Add(time.Second - linkBurst); !sent.Equal(want) || !received.Equal(want) {
		t.Errorf("the last chunks have passed after %v and %v", sent.Sub(now), received.Sub(now))
	}
}

func TestProxyChargesTheLinksOfBothEnds(t *testing.T) {
	if runtime.GOOS != "linux" {
		return // The caller's link is found through /proc.
	}
	server, err := net.Listen("tcp", address(0))
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	n := newNetwork(1e9)
	var caller, callee link
	n.attach(os.Getpid(), &caller)
	proxy, err := n.proxy(server.Addr().String(), &callee)
	if err != nil {
		t.Fatal(err)
	}
	const size = 3*linkChunk + 1
	go func() {
		if conn, err := net.Dial("tcp", proxy); err == nil {
			_, _ = conn.Write(make([]byte, size)) // The receiver counts the bytes.
			_, _ = conn.Read(make([]byte, 1))     // The socket stays open until the receiver closes it.
			conn.Close()
		}
	}()
	conn, err := server.Accept()
	if err != nil {
		t.Fatal(err)
	}
	_, err = io.ReadFull(conn, make([]byte, size))
	conn.Close()
	n.close()
	if err != nil || caller.out.IsZero() || callee.in.IsZero() || !caller.in.IsZero() || !callee.out.IsZero() {
		t.Errorf("the caller's link is %+v, and the callee's link is %+v (error: %v)", caller, callee, err)
	}
}

func TestTimelineGivesThePredictionAndTheDroppedHelpers(t *testing.T) {
	var run splitRun
	err := run.readTimeline([]byte(`{"job": {"attempts": 2, "workers": 3}, "timeline": {"spans": [
		{"kind": "lease", "name": "prove", "outcome": "crashed", "reason": "registered"},
		{"kind": "lease", "name": "conduct", "outcome": "proved", "reason": "split over 4 devices: predicted 15s instead of 1m0s alone; 16 shards"},
		{"kind": "lease", "name": "help", "outcome": "helped"},
		{"kind": "lease", "name": "help", "outcome": "revoked: the job has ended"},
		{"kind": "lease", "name": "help", "outcome": "orphaned"},
		{"kind": "step", "name": "fetch"},
		{"kind": "step", "name": "open", "reason": "inherited", "shards": [4, 5]},
		{"kind": "step", "name": "query", "reason": "inherited", "shards": [5]}]}}`))
	if want := (splitRun{Attempts: 2, Workers: 3, Predicted: 0.25, Dropped: 1, Inherited: 2}); err != nil || run != want {
		t.Errorf("got %+v, %v", run, err)
	}
}
