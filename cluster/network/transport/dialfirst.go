package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"time"

	"rpp-node/cluster/fault"
)

// headStart is how long an address may take before the next one is tried beside it.
const headStart = 150 * time.Millisecond

// DialFirst connects to the first address at which the node that is wanted answers, and says
// which. They are tried in order, each soon after the one before, or at once when that has
// failed: a host that is gone costs a moment, not a timeout.
func (d *Dialer) DialFirst(ctx context.Context, addresses []string, protocol string, want Want) (net.Conn, string, error) {
	t, i, failures := race(ctx, len(addresses), headStart, func(ctx context.Context, i int) (*tls.Conn, error) {
		return d.dial(ctx, addresses[i], protocol, want)
	})
	switch {
	case t != nil:
		return t, addresses[i], nil
	case len(failures) == 0:
		return nil, "", fault.New(fault.CodeUnreachable, "no address is known")
	case len(failures) == 1:
		return nil, "", failures[0]
	}
	return nil, "", errors.Join(failures...)
}

// race starts count attempts in order, each after a pause or when an earlier attempt has
// failed. It returns the first connection and its index, or else the error of each attempt.
func race(ctx context.Context, count int, pause time.Duration, attempt func(context.Context, int) (*tls.Conn, error)) (*tls.Conn, int, []error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type try struct {
		conn  *tls.Conn
		index int
		err   error
	}
	tries := make(chan try, count)
	failures := make([]error, count)
	started, ended := 0, 0
	next := time.NewTimer(0)
	defer next.Stop()
	defer func() { // connections that are completed later are closed
		if rest := started - ended; rest > 0 {
			go func() {
				for range rest {
					if t := <-tries; t.conn != nil {
						t.conn.Close()
					}
				}
			}()
		}
	}()
	for ended < count {
		select {
		case <-next.C:
			if started < count {
				index := started
				started++
				go func() {
					c, err := attempt(ctx, index)
					tries <- try{c, index, err}
				}()
				next.Reset(pause)
			}
		case t := <-tries:
			ended++
			if t.err == nil {
				return t.conn, t.index, nil
			}
			failures[t.index] = t.err
			next.Reset(0)
		}
	}
	return nil, 0, failures
}
