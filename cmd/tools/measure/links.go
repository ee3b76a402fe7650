package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

const (
	// linkChunk is the number of bytes that a connection passes on before it pays for them.
	linkChunk = 128 << 10
	// linkBurst is the idle time that a link can make up for, because sleeps are no finer.
	linkBurst = 4 * time.Millisecond
)

// A network gives each process one full-duplex link, which all its connections share. A node advertises the address of a
// proxy, which delays the bytes for the links of both ends. The links have no latency, and gossip does not use them.
type network struct {
	running sync.WaitGroup

	mu        sync.Mutex // guards the remaining fields, and the links
	rate      float64    // of every link, in bytes per second
	links     map[int]*link
	listeners []net.Listener
}

// A link has the times at which its two directions become free.
type link struct{ out, in time.Time }

func newNetwork(rate float64) *network { return &network{rate: rate, links: map[int]*link{}} }

func (n *network) setRate(rate float64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.rate = rate
}

// attach gives a process a link.
func (n *network) attach(pid int, l *link) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.links[pid] = l
}

// proxy returns the address of a new proxy for a node that listens at the target.
func (n *network) proxy(target string, to *link) (string, error) {
	listener, err := net.Listen("tcp", address(0))
	if err != nil {
		return "", err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners = append(n.listeners, listener)
	n.running.Go(func() {
		for {
			caller, err := listener.Accept()
			if err != nil {
				return
			}
			n.running.Go(func() { n.connect(caller.(*net.TCPConn), target, to) })
		}
	})
	return listener.Addr().String(), nil
}

// close waits for the connections, so the processes must have ended.
func (n *network) close() {
	n.mu.Lock()
	for _, listener := range n.listeners {
		listener.Close()
	}
	n.mu.Unlock()
	n.running.Wait()
}

func (n *network) connect(caller *net.TCPConn, target string, to *link) {
	defer caller.Close()
	conn, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer conn.Close()
	node := conn.(*net.TCPConn)
	// The search is slow, so only connections that carry much data make it.
	from := sync.OnceValue(func() *link { return n.linkOf(caller) })
	var directions sync.WaitGroup
	directions.Go(func() { pass(node, caller, func() { n.pay(from(), to) }) })
	directions.Go(func() { pass(caller, node, func() { n.pay(to, from()) }) })
	directions.Wait()
}

// pass copies one direction of a connection. Bytes go on as they arrive, also before a chunk is complete.
func pass(to, from *net.TCPConn, pay func()) {
	for {
		switch _, err := io.CopyN(to, from, linkChunk); err {
		case nil:
			pay()
		case io.EOF:
			_ = to.CloseWrite() // It fails only if the connection has ended.
			return
		default:
			to.Close()
			from.Close()
			return
		}
	}
}

func (n *network) pay(from, to *link) { time.Sleep(time.Until(n.reserve(from, to, time.Now()))) }

// reserve returns the time at which a chunk has passed both links.
func (n *network) reserve(from, to *link, now time.Time) (passed time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, free := range []*time.Time{&from.out, &to.in} {
		if earliest := now.Add(-linkBurst); free.Before(earliest) {
			*free = earliest
		}
		*free = free.Add(time.Duration(linkChunk / n.rate * float64(time.Second)))
		if free.After(passed) {
			passed = *free
		}
	}
	return passed
}

// linkOf returns the link of the process that has made a connection. The connection of any other process gets a link of its own.
func (n *network) linkOf(accepted net.Conn) *link {
	socket := socketName(accepted.RemoteAddr().(*net.TCPAddr).Port, accepted.LocalAddr().(*net.TCPAddr).Port)
	n.mu.Lock()
	defer n.mu.Unlock()
	for pid, l := range n.links {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid)) // The pattern is valid.
		for _, file := range files {
			if name, err := os.Readlink(file); err == nil && name == socket {
				return l
			}
		}
	}
	return &link{}
}

// socketName returns the name that Linux gives to the open file of the socket between two ports, or "".
func socketName(localPort, remotePort int) string {
	const localField, remoteField, inodeField = 1, 2, 9
	local, remote := fmt.Sprintf(":%04X", localPort), fmt.Sprintf(":%04X", remotePort)
	table, _ := os.ReadFile("/proc/net/tcp") // Without the table, no socket is found.
	for entry := range strings.Lines(string(table)) {
		fields := strings.Fields(entry)
		if len(fields) > inodeField && strings.HasSuffix(fields[localField], local) && strings.HasSuffix(fields[remoteField], remote) {
			return "socket:[" + fields[inodeField] + "]"
		}
	}
	return ""
}
