package hosts

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"
	"time"
)

// Listen listens for TCP on every address of this machine that a host:port stands for:
// localhost may be 127.0.0.1 and ::1, and whoever dials the name takes either.
func Listen(address string) (net.Listener, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if _, err := netip.ParseAddr(host); err == nil || host == "" {
		return net.Listen("tcp", address)
	}
	ips, err := Own(context.Background(), host)
	if err != nil {
		return nil, err
	}
	var all []net.Listener
	for _, ip := range ips {
		l, err := net.Listen("tcp", net.JoinHostPort(ip.String(), port))
		if err != nil {
			for _, l := range all {
				l.Close()
			}
			return nil, err
		}
		_, port, _ = net.SplitHostPort(l.Addr().String()) // the first one chooses, if it is 0
		all = append(all, l)
	}
	if len(all) == 1 {
		return all[0], nil
	}
	return newJoined(all), nil
}

// acceptPause is how long one of several listeners rests after it failed, out of file
// descriptors for instance.
const acceptPause = 50 * time.Millisecond

// joined is several listeners as one. Its address is the first one's.
type joined struct {
	all   []net.Listener
	conns chan accepted
	done  chan struct{}
	once  sync.Once
	pumps sync.WaitGroup
}

type accepted struct {
	conn net.Conn
	err  error
}

func newJoined(all []net.Listener) *joined {
	j := &joined{all: all, conns: make(chan accepted), done: make(chan struct{})}
	for _, l := range all {
		j.pumps.Go(func() { j.pump(l) })
	}
	return j
}

func (j *joined) pump(l net.Listener) {
	for {
		c, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		select {
		case j.conns <- accepted{c, err}:
		case <-j.done:
			if c != nil {
				c.Close()
			}
			return
		}
		if err != nil {
			time.Sleep(acceptPause)
		}
	}
}

func (j *joined) Accept() (net.Conn, error) {
	select {
	case a := <-j.conns:
		return a.conn, a.err
	case <-j.done:
		return nil, net.ErrClosed
	}
}

func (j *joined) Addr() net.Addr { return j.all[0].Addr() }

func (j *joined) Close() (err error) {
	j.once.Do(func() {
		close(j.done)
		for _, l := range j.all {
			err = errors.Join(err, l.Close())
		}
		j.pumps.Wait()
	})
	return err
}
