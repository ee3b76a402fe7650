package main

import (
	"io"
	"maps"
	"math"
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

// A slowed process with timers needs as long for some work as a process at full speed, divided by the share.
func TestIdleLoadDoesNotLengthenSlowedWork(t *testing.T) {
	const share, idle = 0.05, 0.01
	p := throttled{idle: idle}
	atFullSpeed, slowed := 1/(1-idle), 1/(p.allowance(share)-idle)
	if math.Abs(slowed*share/atFullSpeed-1) > 1e-9 || p.allowance(fullSpeed) != fullSpeed {
		t.Errorf("the work takes %g, and %g when slowed", atFullSpeed, slowed)
	}
}

func TestIdleLoadOmitsWork(t *testing.T) {
	const timers, working = 1, 2
	for workEnds, idle := range map[time.Duration]bool{5 * time.Second: true, time.Hour: false} {
		var now time.Duration
		cpuTime := func(pid int) (time.Duration, error) {
			if pid == working {
				return min(now, workEnds) + now/500, nil
			}
			return now / 250, nil
		}
		loads, err := measureIdleLoads([]int{timers, working}, cpuTime, func(d time.Duration) { now += d })
		if idle != (err == nil) || idle && !maps.Equal(loads, idleLoads{timers: 0.004, working: 0.002}) {
			t.Errorf("with work for %v: got %v, %v", workEnds, loads, err)
		}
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
