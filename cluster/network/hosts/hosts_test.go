package hosts

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"

	"rpp-node/prover/platform/testenv"
)

func TestHost(t *testing.T) {
	for text, want := range map[string]string{
		"a.example.net": "a.example.net", " A-1.example.net.\n": "A-1.example.net.", "127.0.0.1": "127.0.0.1",
		"::1": "::1", "[::1]": "::1", "rpp_node_1": "rpp_node_1", "localhost\r\n": "localhost",
	} {
		if got, err := Host(text); got != want || err != nil {
			t.Errorf("%q: %q, %v, want %q", text, got, err, want)
		}
	}
	for _, text := range []string{
		"", " ", "my host", "höst", "a..b", "-a", "a-", "1.2.3", "300.1.1.1", "a/b", "https://a", "a,b", "[a]", strings.Repeat("a", 64), strings.Repeat("a.", 127) + "a",
	} {
		if got, err := Host(text); err == nil {
			t.Errorf("%q is taken for host %q", text, got)
		}
	}
	for _, text := range []string{"127.0.0.1:7400", "a:7400", "[::1]:7400", "a:"} {
		if _, err := Host(text); !errors.Is(err, ErrPort) {
			t.Errorf("%q: %v, want that a port is too much", text, err)
		}
	}
}

func TestAddress(t *testing.T) {
	for text, want := range map[string]string{
		"a:7400": "a:7400", " 127.0.0.1:7400\r\n": "127.0.0.1:7400", "[::1]:7400": "[::1]:7400",
	} {
		if got, err := Address(text, false); got != want || err != nil {
			t.Errorf("%q: %q, %v, want %q", text, got, err, want)
		}
	}
	for _, text := range []string{"", "a", "localhost", "a:", ":7400", "a:0", "a:65536", "a:http", "https://a:7400", "a b:7400", "::1", "[127.0.0.1:1]:1", "a:7400 b:7400", "a:+1"} {
		if got, err := Address(text, false); err == nil {
			t.Errorf("%q is taken for address %q", text, got)
		}
	}
	for _, text := range []string{":7400", "0.0.0.0:0"} {
		if got, err := Address(text, true); got != text || err != nil {
			t.Errorf("%q: %q, %v: it can be listened on", text, got, err)
		}
	}
}

// Whatever localhost resolves to is loopback, can be dialled, and nothing else listens.
func TestListenOnLocalhost(t *testing.T) {
	l, err := Listen("localhost:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			c.Close()
		}
	}()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	ips, err := Own(context.Background(), "localhost")
	if err != nil {
		t.Fatal(err)
	}
	for _, ip := range ips {
		if !ip.IsLoopback() {
			t.Errorf("localhost is %s", ip)
		}
		c, err := net.Dial("tcp", net.JoinHostPort(ip.String(), port))
		if err != nil {
			t.Errorf("%s is not listened on: %v", ip, err)
			continue
		}
		c.Close()
	}
	t.Run("other addresses", func(t *testing.T) {
		testenv.NeedLinux(t, "the address 127.0.0.9")
		all, err := net.Listen("tcp", "127.0.0.9:"+port)
		if err != nil {
			t.Fatalf("more than localhost is listened on: %v", err)
		}
		all.Close()
	})
}

func TestJoinedListeners(t *testing.T) {
	var both []net.Listener
	for range 2 {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		both = append(both, l)
	}
	j := newJoined(both)
	for _, l := range both {
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		got, err := j.Accept()
		if err != nil || got.LocalAddr().String() != l.Addr().String() {
			t.Errorf("accepted at %v, %v, want %s", got.LocalAddr(), err, l.Addr())
		}
		got.Close()
		c.Close()
	}
	if err := j.Close(); err != nil {
		t.Error(err)
	}
	if _, err := j.Accept(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("after Close: %v", err)
	}
}
