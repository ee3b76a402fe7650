package transport

import (
	"maps"
	"net"
	"slices"
	"sync"
	"time"
)

// dialed are the connections that a Dialer has open, by when the certificate of the other
// side ends.
type dialed struct {
	mu   sync.Mutex
	open map[*outgoing]time.Time // under mu
}

// outgoing lies below TLS, where net/http closes what it gives up.
type outgoing struct {
	net.Conn
	of *dialed
}

func (o *outgoing) Close() error {
	o.of.mu.Lock()
	delete(o.of.open, o)
	o.of.mu.Unlock()
	return o.Conn.Close()
}

// add takes a connection up after its handshake.
func (d *dialed) add(o *outgoing, end time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.open == nil {
		d.open = map[*outgoing]time.Time{}
	}
	d.open[o] = end
}

func (d *dialed) ended(now time.Time) (list []*outgoing) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for o, end := range d.open {
		if now.After(end) {
			list = append(list, o)
		}
	}
	return list
}

// CloseEnded closes the connections to nodes whose certificates have ended, and says how
// many there were. Calls that began later go over others long before: see generations.
func (d *Dialer) CloseEnded(now time.Time) int {
	list := d.open.ended(now)
	for _, o := range list {
		o.Close()
	}
	return len(list)
}

// CloseAll closes every open connection, even if a call uses it.
func (d *Dialer) CloseAll() {
	d.open.mu.Lock()
	list := slices.Collect(maps.Keys(d.open.open))
	d.open.mu.Unlock()
	for _, o := range list {
		o.Close()
	}
}
